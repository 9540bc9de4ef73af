package dev.understudy.serve.health;

import dev.understudy.base.memory.MemoryBudget;
import dev.understudy.data.schema.ErrorTag;
import dev.understudy.net.group.Health;
import dev.understudy.serve.configuration.FailoverMode;
import dev.understudy.serve.health.HealthFacts.DeafRemote;
import dev.understudy.serve.role.CommitPolicy;
import dev.understudy.serve.role.FollowerStatus;
import dev.understudy.serve.role.PeerStatus;
import dev.understudy.serve.role.RoleStatus;
import dev.understudy.serve.verify.Check;
import dev.understudy.serve.verify.Verifier;
import dev.understudy.store.archive.Window;
import dev.understudy.store.disk.CutTail;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * How a server fares with one database. This is the one place where that is decided: whoever shows it, counts it or acts on it takes it from here.
 *
 * @param isServing whether clients are served as they should be, by an active server or with what the active one commits
 * @param isFit whether this server, which has a copy in a file, is able to do what an active one does: to write, to keep what it wrote, to let clients connect.
 *        What it lacks is another matter
 * @param backups how many other servers could take the place of this one, which is active, with nothing lost; {@link #UNKNOWN} when none is expected to
 * @param findings what an operator should know, the worst first; empty when there is nothing
 * @param archive what can be restored; null without an archive
 */
public record HealthJudgement(boolean isServing, boolean isFit, long backups, List<Finding> findings, Resilience resilience, Window archive) {
    public static final long UNKNOWN = -1;
    /** Of a database that has come since the judgements were made. */
    public static final HealthJudgement NOTHING_KNOWN = new HealthJudgement(false, false, UNKNOWN, List.of(), Resilience.NONE, null);
    /** How the state of a copy begins when an I/O error has stopped it. */
    private static final String IO_FAILURE = "broken: " + ErrorTag.IO_ERROR.word();

    public HealthJudgement {
        findings = List.copyOf(findings);
    }

    /** Of a process that serves no database. */
    public static HealthJudgement of(boolean isServing, List<Finding> findings, Resilience resilience) {
        return new HealthJudgement(isServing, false, UNKNOWN, findings.stream().sorted(Comparator.comparing(Finding::health).reversed()).toList(),
                Finding.worst(findings) == Health.GOOD ? resilience : Resilience.NONE, null);
    }

    /** The same for a server that drains. It can still take over, but wants no clients. */
    public HealthJudgement drained() {
        Finding drain = new Finding("drain", Health.DEGRADED, "this server is drained", "restart it, or run: understudy drain --cancel");
        List<Finding> all = Stream.concat(findings.stream(), Stream.of(drain)).sorted(Comparator.comparing(Finding::health).reversed()).toList();
        return new HealthJudgement(false, isFit, backups, all, Resilience.NONE, archive);
    }

    public Health health() {
        return findings.isEmpty() ? Health.GOOD : findings.getFirst().health();
    }

    /** Why all is not well, with what to do about it, in one line; empty when all is. */
    public String trouble() {
        return findings.stream().filter(finding -> finding.health() != Health.GOOD).map(Finding::toString).collect(Collectors.joining("; "));
    }

    public static HealthJudgement of(HealthFacts facts) {
        Judge judge = new Judge(facts.database());
        judge.disk(facts.disk(), facts.part());
        boolean isServing = switch (facts.part()) {
            case HealthFacts.Copy copy -> judge.copy(copy);
            case HealthFacts.Member member -> judge.member(member);
            case HealthFacts.Relay relay -> judge.relay(relay);
        };
        judge.remotes(facts.deaf(), facts.isReachable());
        judge.audit(facts.audit(), facts.part());
        judge.memory(facts.memory());
        judge.findings.addAll(facts.readiness());
        judge.findings.sort(Comparator.comparing(Finding::health).reversed());
        boolean isFit = facts.part() instanceof HealthFacts.Copy copy && facts.isReachable()
                && (!facts.audit().findings().isOutvoted() || copy.status().roleStatus().isActive())
                && isFit(copy.storage(), facts.disk(), copy.status().roleStatus().isActive());
        return new HealthJudgement(isServing && judge.findings.stream().noneMatch(finding -> finding.health() == Health.BROKEN), isFit, judge.backups,
                judge.findings, Finding.worst(judge.findings) == Health.GOOD ? resilience(facts.part()) : Resilience.NONE,
                facts.audit().window());
    }

    private static Resilience resilience(HealthFacts.Part part) {
        return switch (part) {
            case HealthFacts.Copy copy when copy.status().roleStatus().role() != RoleStatus.Role.REPLICA ->
                    Resilience.ofPair(copy.mode(), copy.status().roleStatus().policy(), copy.status().roleStatus().register(), copy.voters());
            case HealthFacts.Member member -> Resilience.ofCluster(member.voters());
            case HealthFacts.Copy _, HealthFacts.Relay _ -> Resilience.NONE;
        };
    }

    /** Whoever is active may go on for as long as its writes succeed; nobody else is to begin where they soon would not. */
    private static boolean isFit(HealthFacts.Storage storage, HealthFacts.Disk disk, boolean isActive) {
        return storage.failure() == null && !storage.isGone() && disk.stall() == null && (isActive || storage.hasRoom() && !disk.isSlow());
    }

    /** Collects what there is to say of one database. */
    private static final class Judge {
        private final String database;
        private final List<Finding> findings = new ArrayList<>();
        private long backups = UNKNOWN;

        Judge(String database) {
            this.database = database;
        }

        private void add(String subject, Health health, String reason, String remedy) {
            findings.add(new Finding(subject, health, reason, remedy));
        }

        void disk(HealthFacts.Disk disk, HealthFacts.Part part) {
            if (disk.stall() != null) {
                add("disk", Health.BROKEN, disk.stall(), promotion(part) + "check the disk: dmesg; iostat -x 1");
            } else if (disk.wasStalled()) {
                // Else a disk whose every sync takes seconds would look healthy at the start of each.
                add("disk", Health.DEGRADED, "the disk was stalled a moment ago", "check the disk: dmesg; iostat -x 1");
            }
            if (!disk.quarantined().isEmpty()) {
                String files = disk.quarantined().stream().map(Path::toString).collect(Collectors.joining(" "));
                add("repair", Health.GOOD, "this server has repaired itself, and has kept its damaged files",
                        "find the cause, then remove them: rm -r " + files);
            }
        }

        /** The advice to promote a backup, where only a person can do that; else empty. */
        private String promotion(HealthFacts.Part part) {
            if (!(part instanceof HealthFacts.Copy copy) || copy.mode() != FailoverMode.MANUAL || !copy.status().roleStatus().isActive()) {
                return "";
            }
            return copy.status().peers().stream().filter(peer -> !isOther(peer) && peer.inSync()).findFirst()
                    .map(peer -> "make " + peer.id() + " the active server, there: understudy promote " + database + "; ").orElse("");
        }

        // ---- a copy in a file ----

        boolean copy(HealthFacts.Copy copy) {
            storage(copy.storage(), promotion(copy));
            RoleStatus roleStatus = copy.status().roleStatus();
            if (roleStatus.isActive()) {
                active(copy, roleStatus);
            } else {
                follower(copy, roleStatus);
            }
            voters(copy);
            return roleStatus.isActive() || roleStatus.isFollowing();
        }

        /** Writes go on without a witness, so nothing else would show that the next failure stops them. */
        private void voters(HealthFacts.Copy copy) {
            List<String> missing = copy.status().peers().stream().filter(peer -> peer.member() != null && !peer.member().isPresent())
                    .map(peer -> peer.id().name()).filter(copy.voters()::contains).toList();
            if (!missing.isEmpty()) {
                String names = String.join(", ", missing);
                add("voters", Health.DEGRADED, "no word from " + names + ", and a failover needs a majority of the voters", "start " + names);
            }
            if (copy.voter() != null) {
                add("voter", Health.DEGRADED, copy.voter().reason(), copy.voter().remedy());
            }
        }

        private void storage(HealthFacts.Storage storage, String promotion) {
            String rewrite = "write it anew: ovs-appctl ovsdb-server/compact " + database;
            if (storage.failure() != null) {
                add("file", Health.BROKEN, storage.failure(), promotion + (storage.needsRewriting()
                        ? "the server rewrites the file as soon as the disk works; check the disk: dmesg"
                        : "see whether the disk is full or read-only: df -h " + storage.path().getParent()));
            }
            if (storage.isGone()) {
                // Not broken: nobody shall be led to end this server, which has the only copy.
                add("place", Health.DEGRADED, storage.path() + " was removed or replaced, and this server's database is lost when it ends", rewrite);
            }
            if (!storage.discarded().isEmpty()) {
                Path last = storage.discarded().getLast();
                add("discarded", Health.GOOD, "what this server had to put aside is kept in " + (storage.discarded().size() == 1 ? last
                        : storage.discarded().size() + " files, the last of them " + last), "see what it is, and remove it: understudy replay " + last);
            }
        }

        private void active(HealthFacts.Copy copy, RoleStatus roleStatus) {
            List<PeerStatus> backups = copy.status().peers().stream().filter(peer -> !isOther(peer)).toList();
            boolean isPair = copy.partner() != null || roleStatus.register().version() > 0 || !backups.isEmpty();
            long ready = backups.stream().filter(Judge::isReady).count();
            long wanted = isPair ? Math.max(1, backups(roleStatus.policy())) : 0;
            this.backups = isPair ? ready : UNKNOWN;
            CutTail damage = copy.storage().damage();
            if (damage != null && !isPair) { // Otherwise the other server has these records.
                add("damage", Health.DEGRADED, "the database lacks the last " + damage.lengthBytes() + " bytes of its file: " + damage.reason().getMessage(),
                        "restore a backup, or go on without them: ovs-appctl ovsdb-server/compact " + database + "; rm "
                                + damage.copyOf(copy.storage().path()));
            }
            String missing = ready >= wanted ? "" : ready + " of " + wanted + " backups in sync: " + missing(copy, backups);
            String remedy = ready >= wanted ? "" : remedy(copy, backups);
            switch (roleStatus.condition()) {
                case WORKING -> {
                    if (ready < wanted) {
                        add("backups", Health.DEGRADED, missing, remedy);
                    }
                }
                case WAITING -> add("role", Health.DEGRADED, roleStatus.state(), "");
                case REFUSING, BROKEN -> add("writes", Health.BROKEN, roleStatus.state() + (missing.isEmpty() ? "" : "; " + missing),
                        remedy.isEmpty() ? decider(copy.mode()) : remedy);
            }
        }

        /** Whether a server has no part in who may be active next. */
        private static boolean isOther(PeerStatus peer) {
            return peer.role().equals(PeerStatus.WITNESS) || peer.following() != null && peer.following().isReplica() && !peer.role().equals(PeerStatus.PLAIN);
        }

        private static boolean isReady(PeerStatus peer) {
            FollowerStatus following = peer.following();
            return following != null && following.isStreaming() && (peer.inSync() || peer.role().equals(PeerStatus.PLAIN));
        }

        private static int backups(CommitPolicy policy) {
            return switch (policy) {
                case CommitPolicy.Async async -> 0;
                case CommitPolicy.Sync(int backups) -> backups;
                case CommitPolicy.SyncStrict(int backups) -> backups;
            };
        }

        private static String missing(HealthFacts.Copy copy, List<PeerStatus> backups) {
            String known = backups.stream().filter(peer -> !isReady(peer)).map(Judge::why).collect(Collectors.joining(", "));
            return !known.isEmpty() ? known : copy.partner() == null ? "no backup is connected"
                    : copy.partner() + " does not follow" + (copy.obstacle() == null ? "" : ", and cannot be reached: " + copy.obstacle());
        }

        private static String why(PeerStatus peer) {
            return peer.trouble() != null ? peer.id() + " does not share the database: " + peer.trouble()
                    : peer.address() == null ? peer.id() + " is not connected" : peer.id() + " has not caught up";
        }

        /** What brings the backups that are missing; those that are connected catch up by themselves. */
        private String remedy(HealthFacts.Copy copy, List<PeerStatus> backups) {
            List<PeerStatus> late = backups.stream().filter(peer -> !isReady(peer)).toList();
            if (!late.isEmpty() && late.stream().allMatch(peer -> peer.trouble() == null && peer.address() != null)) {
                return "";
            }
            return late.stream().anyMatch(peer -> peer.trouble() != null) ? "there, " + rejoin()
                    : copy.partner() != null && copy.obstacle() != null ? "start it, and see whether it answers: ovsdb-client list-dbs " + copy.partner()
                    : "start the backup, and see there how it fares: understudy status " + database;
        }

        private static String decider(FailoverMode mode) {
            return switch (mode) {
                case MANUAL -> "see what became of this server: understudy history";
                case VOTE -> "see why the voters do not decide: understudy check";
                case EXTERNAL -> "see what the cluster's manager says: crm_mon -1Arf";
            };
        }

        private void follower(HealthFacts.Copy copy, RoleStatus roleStatus) {
            boolean isInSync = roleStatus.isInSync(copy.self());
            boolean isBackup = roleStatus.role() == RoleStatus.Role.BACKUP;
            PeerStatus source = copy.status().peers().stream().filter(peer -> peer.id().equals(roleStatus.source()) && peer.address() != null).findFirst()
                    .orElse(null);
            // A server that was demoted knows of no later epoch than its own.
            boolean isKnown = roleStatus.epoch().number() > 0 && !roleStatus.epoch().active().equals(copy.self());
            String from = isKnown ? roleStatus.epoch().active().name() : copy.partner() == null ? "the active server" : copy.partner();
            switch (roleStatus.condition()) {
                case BROKEN, REFUSING -> add("role", Health.BROKEN, roleStatus.state(), roleStatus.state().startsWith(IO_FAILURE)
                        ? "the server tries again by itself; see whether the disk is full or read-only: df -h " + copy.storage().path().getParent()
                        : rejoin());
                case WORKING -> {
                    if (isBackup && roleStatus.register().version() > 0 && !isInSync) {
                        add("sync", Health.DEGRADED, roleStatus.state() + ", and not in sync yet", "");
                    }
                    if (source != null && source.refusal() != null) {
                        boolean isHeir = copy.mode() == FailoverMode.MANUAL && isBackup && isInSync;
                        add("source", Health.DEGRADED, source.id() + " takes no writes: " + source.refusal(), isHeir
                                ? "mend that there, or make this server the active one: understudy promote " + database
                                : "see there what to do: understudy status " + database);
                    }
                }
                case WAITING -> {
                    if (isBackup && source != null && source.role().equals(PeerStatus.BACKUP) && copy.mode() == FailoverMode.MANUAL) {
                        add("source", Health.DEGRADED, "no server is active: " + source.id() + " is a backup too", isInSync
                                ? "make this server the active one: understudy promote " + database
                                : "make the one active that has everything, there: understudy promote " + database);
                    } else if (source != null || roleStatus.role() == RoleStatus.Role.PROMOTING) {
                        add("sync", Health.DEGRADED, roleStatus.state(), "");
                    } else {
                        add("source", Health.DEGRADED, roleStatus.state() + (copy.obstacle() == null ? "" : " (" + copy.obstacle() + ")")
                                + (isInSync ? "; everything acknowledged is here, as far as this server heard" : ""),
                                succession(copy.mode(), from, isBackup && isInSync));
                    }
                }
            }
            copy.status().peers().stream().filter(peer -> peer.trouble() != null && !roleStatus.isBroken())
                    .forEach(peer -> add("trouble " + peer.id(), Health.DEGRADED, why(peer), rejoin()));
        }

        private String rejoin() {
            return "see what would be put aside, then leave --dry-run out: understudy rejoin --dry-run " + database;
        }

        private String succession(FailoverMode mode, String active, boolean isHeir) {
            return mode != FailoverMode.MANUAL ? decider(mode)
                    : isHeir ? "if " + active + " is dead, make this server the active one: understudy promote " + database
                    : "start " + active + ", which may have what is missing here, and see there how it fares: understudy status " + database;
        }

        // ---- a member of a cluster ----

        boolean member(HealthFacts.Member member) {
            RoleStatus roleStatus = member.status().roleStatus();
            List<PeerStatus> peers = member.status().peers();
            List<String> silent = peers.stream().filter(peer -> peer.address() == null).map(peer -> peer.id().name()).toList();
            String look = "see who answers, and start the others: ovs-appctl cluster/status " + database;
            switch (member.condition()) {
                case FAILED -> add("role", Health.BROKEN, "this server cannot go on as a member: " + member.failure(),
                        "see where it stands: ovs-appctl cluster/status " + database);
                case JOINING -> add("role", Health.BROKEN, "this server has not finished joining the cluster of " + String.join(" ", member.remotes()),
                        "if this lasts, check that one of them runs, and see there who leads: ovs-appctl cluster/status " + database);
                case LEAVING -> add("role", Health.DEGRADED, "leaving the cluster" + (silent.isEmpty() ? "" : ": no word from " + String.join(", ", silent)),
                        silent.isEmpty() ? "" : look);
                case DISCONNECTED -> add("role", Health.BROKEN, "no leader, so nothing can be written"
                        + (silent.isEmpty() ? "" : ": no word from " + String.join(", ", silent)), look);
                case MEMBER -> {
                    backups = roleStatus.isActive() ? peers.stream().filter(PeerStatus::inSync).count() : UNKNOWN;
                    List<String> late = !roleStatus.isActive() ? List.of()
                            : peers.stream().filter(peer -> !peer.inSync()).map(peer -> peer.id().name()).toList();
                    if (!member.isAvailable()) {
                        add("role", Health.BROKEN, "clients are refused until a leader has said what is committed", look);
                    } else if (roleStatus.condition() != RoleStatus.Condition.WORKING) {
                        add("role", Health.DEGRADED, roleStatus.state(), "");
                    } else if (!late.isEmpty()) {
                        add("members", Health.DEGRADED, String.join(", ", late) + (late.size() == 1 ? " does" : " do") + " not keep up, or not answer", look);
                    } else if (!roleStatus.register().inSync().contains(member.status().self(null))) {
                        add("sync", Health.DEGRADED, roleStatus.state() + ", and not up to date yet", "");
                    } else if (!silent.isEmpty()) {
                        // Of a link between two followers the leader knows nothing, and they need it when the leader fails.
                        add("members", Health.DEGRADED, "no word from " + String.join(", ", silent), look);
                    }
                }
            }
            if (member.obstacle() != null) {
                add("progress", Health.DEGRADED, member.obstacle(), "check the network and the disks of both servers: ovs-appctl cluster/status " + database);
            }
            if (member.gone() != null) {
                add("place", Health.DEGRADED, member.gone() + " was removed or replaced, and this server cannot be a member again when it ends",
                        "put it back, or have the server write it again: ovs-appctl ovsdb-server/compact " + database);
            }
            return roleStatus.isActive() || roleStatus.isFollowing();
        }

        // ---- a relay ----

        boolean relay(HealthFacts.Relay relay) {
            String remedy = "see whether it answers: ovsdb-client list-dbs " + relay.source();
            if (!relay.isAvailable()) {
                add("source", Health.BROKEN, "nothing has come yet from " + relay.source(), remedy);
            } else if (!relay.isConnected()) {
                add("source", Health.DEGRADED, "not connected to " + relay.source() + ": what clients read may be old, and they cannot write", remedy);
            }
            return relay.isConnected();
        }

        // ---- the archive and the comparisons ----

        void audit(HealthFacts.Audit audit, HealthFacts.Part part) {
            Verifier.Findings found = audit.findings();
            if (audit.archive() != null) {
                add("archive", Health.DEGRADED, audit.archive(), "writes go on; see to the directory, its permissions and its free space: df -h");
            }
            if (!audit.damage().isEmpty()) {
                add("archive damage", Health.DEGRADED, "the archive is damaged: " + audit.damage().getLast(), "a later snapshot protects new transactions; "
                        + "copy the file from a backup, or move away all files older than that snapshot, then run: understudy verify");
            }
            if (audit.window() != null && audit.window().isCramped()) {
                add("archive size", Health.DEGRADED, "the archive has reached --archive-max-size, and goes back only to "
                        + Instant.ofEpochMilli(audit.window().fromMs()), "raise --archive-max-size, or lower --archive-max-age");
            }
            if (audit.window() != null && audit.window().isAhead()) {
                add("archive dates", Health.GOOD, "archived transactions are dated in the future, so undo and restore need ids instead of times",
                        "check the clock on each server: timedatectl");
            }
            if (found.file() != null) {
                add("file contents", Health.DEGRADED, "the file " + found.file().text(), "compare with the other servers or a backup (understudy verify); "
                        + "if the memory is right, write the file again: ovs-appctl ovsdb-server/compact " + database);
            }
            for (Check other : found.copies()) {
                String reason = other.subject() + " " + other.text() + (found.isOutvoted() ? ", and this server is wrong" : "");
                add("contents " + other.subject(), Health.DEGRADED, reason, switch (part) {
                    case HealthFacts.Copy _ -> "on the server that is wrong, after a switchover if it is active: understudy rejoin --replace " + database;
                    case HealthFacts.Member _ -> "a member that a majority contradicts replaces itself; otherwise remove the wrong one and join it "
                            + "again: ovs-appctl cluster/kick " + database + " SERVER";
                    case HealthFacts.Relay _ -> "";
                });
            }
        }

        // ---- memory ----

        void memory(HealthFacts.Memory memory) {
            String raise = "a larger heap: -J-Xmx in its instance file, or -Xmx in UNDERSTUDY_JVM_OPTIONS";
            String size = "the databases take " + (memory.dataBytes() >> 20) + " MiB";
            if (MemoryBudget.isNearlyFull(memory.dataBytes(), memory.dataLimitBytes())) {
                add("memory", Health.DEGRADED, size + " of memory, and cannot grow beyond " + (memory.dataLimitBytes() >> 20) + " MiB",
                        "delete rows, or restart the server with " + raise);
            }
            memory.othersLimits().forEach((server, limitBytes) -> {
                if (limitBytes < memory.dataLimitBytes() && MemoryBudget.isNearlyFull(memory.dataBytes(), limitBytes)) {
                    add("memory " + server, Health.DEGRADED, size + ", and " + server + " has memory for only " + (limitBytes >> 20) + " MiB",
                            "restart that server with " + raise);
                }
            });
            if (memory.isUnderPressure()) {
                add("budget", Health.DEGRADED, "the memory budget is nearly exhausted, so clients are throttled",
                        "see which clients hold it: understudy clients --sort=memory");
            }
        }

        // ---- who can connect ----

        void remotes(List<DeafRemote> deaf, boolean isReachable) {
            for (DeafRemote remote : deaf) {
                add("remote " + remote.remote(), isReachable ? Health.DEGRADED : Health.BROKEN,
                        "nobody can connect to " + remote.remote() + ": " + remote.reason(), switch (remote.cause()) {
                            case ADDRESS -> "see who has the port, and which addresses there are: ss -ltnp; ip address";
                            case SOCKET -> "make the directory, or give this server the right to write there: ls -ld " + place(remote.remote());
                            case REMOVED -> "open it anew: ovs-appctl ovsdb-server/remove-remote " + remote.remote() + " && ovs-appctl ovsdb-server/add-remote "
                                    + remote.remote();
                            case KEYS -> "put the right files in place, which are read at the next connection: openssl x509 -noout -text -in CERTIFICATE";
                            case EXPIRED -> "put a new certificate in its place, without a restart: it is read at the next connection";
                            case FULL -> "see who has them, and whether the limit on open files is too low: ss -p; prlimit --nofile --pid PID";
                            case NAME -> "remove it: ovs-appctl ovsdb-server/remove-remote " + remote.remote();
                        });
            }
        }

        private static Path place(String remote) {
            Path file = Path.of(remote.substring(remote.indexOf(':') + 1));
            return file.getParent() == null ? Path.of(".") : file.getParent();
        }
    }
}
