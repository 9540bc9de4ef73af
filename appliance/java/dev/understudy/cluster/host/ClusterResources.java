package dev.understudy.cluster.host;

import dev.understudy.net.rpc.Credentials;
import dev.understudy.net.rpc.Network;
import dev.understudy.serve.readiness.Profile;
import dev.understudy.serve.transact.Execution;
import dev.understudy.store.disk.Disk;
import dev.understudy.store.disk.FileLocks;
import java.nio.file.Path;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * What the server lends its clustered databases.
 *
 * @param locks the locks of the process on database files
 * @param runDirectory what relative names of UNIX sockets are relative to
 * @param execution what transactions of a database are executed with, given its name
 * @param credentials what this server shows other members with {@code ssl:}, given a file in which it may remember that
 * @param secret what it shows them instead, with {@code tcp:} too; or null
 * @param repairsItself whether a member with damaged files replaces itself
 * @param background where something may wait for other members or for the disk
 * @param onCompacted called after each compaction, on any thread
 * @param onLeft told the name of a database whose cluster this server is no member of any more
 * @param profile what this server tells the members that probe it, given the name of their database
 */
public record ClusterResources(FileLocks locks, Path runDirectory, Function<String, Execution.Means> execution,
        Function<Path, Credentials> credentials, Credentials secret, boolean repairsItself, boolean namesClients, Executor background,
        Runnable onCompacted, Consumer<String> onLeft,
        Network network, Disk disk, Function<String, Profile> profile) {}
