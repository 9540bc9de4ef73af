package dev.understudy.serve.health;

import dev.understudy.base.memory.MemoryBudget;
import dev.understudy.data.engine.Provenance;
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
import dev.understudy.store.disk.FilePaths;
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
        Finding drain = new Finding(FindingCode.DRAINED, Health.DEGRADED, "this server is drained",
                "to serve clients again, restart it or run: understudy drain --cancel -t INSTANCE");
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
        private static final String APPCTL = "understudy appctl -t INSTANCE ";
        private static final String COMPACT = APPCTL + "ovsdb-server/compact ";
        private static final String CLUSTER_STATUS = APPCTL + "cluster/status ";
        private static final String WAIT = "no action is needed unless this persists; if it does, check this server's log";

        private final String database;
        private final List<Finding> findings = new ArrayList<>();
        private long backups = UNKNOWN;

        Judge(String database) {
            this.database = database;
        }

        private void add(FindingCode code, Health health, String reason, String remedy) {
            add(code, "", health, reason, remedy);
        }

        private void add(FindingCode code, String name, Health health, String reason, String remedy) {
            findings.add(new Finding(code, name, health, reason, remedy));
        }

        void disk(HealthFacts.Disk disk, HealthFacts.Part part) {
            if (disk.stall() != null) {
                add(FindingCode.DISK_STALLED, Health.BROKEN, disk.stall(), promotion(part) + "check the disk: dmesg; iostat -x 1");
            } else if (disk.wasStalled()) {
                // Else a disk whose every sync takes seconds would look healthy at the start of each.
                add(FindingCode.DISK_STALLED, Health.DEGRADED, "the disk was stalled a moment ago", "check the disk: dmesg; iostat -x 1");
            }
            if (!disk.quarantined().isEmpty()) {
                String files = disk.quarantined().stream().map(FilePaths::shellWord).collect(Collectors.joining(" "));
                add(FindingCode.SELF_REPAIRED, Health.GOOD, "this server has repaired itself, and has kept its damaged files",
                        "find the cause in the server's log, then remove the files: rm -r " + files);
            }
        }

        /** The advice to promote a backup, where only a person can do that; else empty. */
        private String promotion(HealthFacts.Part part) {
            if (!(part instanceof HealthFacts.Copy copy) || copy.mode() != FailoverMode.MANUAL || !copy.status().roleStatus().isActive()) {
                return "";
            }
            return copy.status().peers().stream().filter(peer -> !isOther(peer) && peer.inSync()).findFirst()
                    .map(peer -> "to fail over, run on " + peer.id() + ": understudy promote " + database + "; ").orElse("");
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
                add(FindingCode.VOTER_UNREACHABLE, Health.DEGRADED,
                        "no response from " + names + ", and a failover needs " + (copy.voters().size() / 2 + 1) + " of the "
                                + copy.voters().size() + " voters",
                        "start " + names + " if stopped; otherwise test the connections: understudy check");
            }
            if (copy.voter() != null) {
                add(FindingCode.VOTER_FAULT, Health.DEGRADED, copy.voter().reason(), copy.voter().remedy());
            }
        }

        private void storage(HealthFacts.Storage storage, String promotion) {
            String rewrite = "rewrite the file: " + COMPACT + database;
            if (storage.failure() != null) {
                add(FindingCode.FILE_UNWRITABLE, Health.BROKEN, storage.failure(), promotion + (storage.needsRewriting()
                        ? "the server rewrites the file as soon as the disk works; check the disk: dmesg"
                        : "check whether the disk is full or read-only: df -h " + FilePaths.shellWord(FilePaths.directory(storage.path()))));
            }
            if (storage.isGone()) {
                // Not broken: nobody shall be led to end this server, which has the only copy.
                add(FindingCode.FILE_REMOVED, Health.DEGRADED,
                        storage.path() + " was removed or replaced, so this server's copy of the database will be lost if it stops", rewrite);
            }
            if (!storage.discarded().isEmpty()) {
                Path last = storage.discarded().getLast();
                add(FindingCode.WRITES_DISCARDED, Health.GOOD, "this server discarded writes that the active server lacked, and saved them in "
                        + (storage.discarded().size() == 1 ? last : storage.discarded().size() + " files, most recently " + last),
                        "review the writes before you delete the file: understudy replay " + FilePaths.shellWord(last));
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
                add(FindingCode.FILE_DAMAGED, Health.DEGRADED,
                        "the database file is damaged, so the transactions in its last " + damage.lengthBytes() + " bytes were not loaded: "
                                + damage.reason().getMessage(),
                        "if the server has an archive, recover them: find \"" + Provenance.ROLLBACK + "\" in understudy log, and pass its id to "
                                + "understudy undo; otherwise restore a backup, or accept the loss; then run: " + COMPACT + database
                                + "; rm " + FilePaths.shellWord(damage.copyOf(copy.storage().path())));
            }
            String missing = ready >= wanted ? "" : ready + " of " + wanted + " backups in sync: " + missing(copy, backups);
            String remedy = ready >= wanted ? "" : remedy(copy, backups);
            String catchUp = "wait for the backup to catch up; if it does not, run on its host: understudy status " + database;
            switch (roleStatus.condition()) {
                case WORKING -> {
                    if (ready < wanted) {
                        add(FindingCode.TOO_FEW_BACKUPS, Health.DEGRADED, missing, remedy.isEmpty() ? catchUp : remedy);
                    }
                }
                case WAITING -> add(FindingCode.ROLE_CHANGING, Health.DEGRADED, roleStatus.state(), WAIT);
                case REFUSING, BROKEN -> add(FindingCode.WRITES_REFUSED, Health.BROKEN, roleStatus.state() + (missing.isEmpty() ? "" : "; " + missing),
                        !remedy.isEmpty() ? remedy : ready < wanted && roleStatus.policy() instanceof CommitPolicy.SyncStrict ? catchUp : decider(copy.mode()));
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
                    : copy.partner() + " is not replicating" + (copy.obstacle() == null ? "" : ", and cannot be reached: " + copy.obstacle());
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
            // A listening remote (ptcp:, pssl:, punix:) is this server's own address.
            boolean isTestable = copy.partner() != null && !copy.partner().startsWith("p");
            PeerStatus apart = late.stream().filter(peer -> peer.trouble() != null).findFirst().orElse(null);
            return apart != null ? share(apart)
                    : isTestable && copy.obstacle() != null ? "start the backup if it is stopped, then " + connectionTest(copy.partner())
                    : "start the backup if it is stopped, then run on its host: understudy status " + database;
        }

        private static String decider(FailoverMode mode) {
            return switch (mode) {
                case MANUAL -> "review this server's role changes: understudy history -t INSTANCE";
                case VOTE -> "check that a majority of the voters is reachable: understudy check";
                case EXTERNAL -> "check the failover register; under Pacemaker, run: crm_mon -1Arf";
            };
        }

        private void follower(HealthFacts.Copy copy, RoleStatus roleStatus) {
            boolean isInSync = roleStatus.isInSync(copy.self());
            boolean isBackup = roleStatus.role() == RoleStatus.Role.BACKUP;
            PeerStatus source = copy.status().peers().stream().filter(peer -> peer.id().equals(roleStatus.source()) && peer.address() != null).findFirst()
                    .orElse(null);
            // A server that was demoted knows of no later epoch than its own.
            boolean isKnown = roleStatus.epoch().number() > 0 && !roleStatus.epoch().active().equals(copy.self());
            String from = isKnown ? roleStatus.epoch().active().name()
                    : copy.partner() == null ? "the active server" : "the other server (--sync-from=" + copy.partner() + ")";
            switch (roleStatus.condition()) {
                case BROKEN, REFUSING -> {
                    String reason = roleStatus.state().replaceFirst("^broken: ", "replication has stopped: ");
                    if (copy.storage().awaitsRetry()) {
                        add(FindingCode.REPLICATION_IO_ERROR, Health.BROKEN, reason,
                                "the server retries automatically; check whether the disk is full or read-only: df -h "
                                        + FilePaths.shellWord(FilePaths.directory(copy.storage().path())));
                    } else {
                        add(FindingCode.REPLICATION_STOPPED, Health.BROKEN, reason, "fix the cause; this server keeps its data, and may have the only copy "
                                + "of some writes; to see what a rejoin would discard: understudy rejoin --dry-run " + database);
                    }
                }
                case WORKING -> {
                    if (isBackup && roleStatus.register().version() > 0 && !isInSync) {
                        add(FindingCode.CATCHING_UP, Health.DEGRADED, roleStatus.state() + ", and not in sync yet", WAIT);
                    }
                    if (source != null && source.refusal() != null) {
                        boolean isHeir = copy.mode() == FailoverMode.MANUAL && isBackup && isInSync;
                        add(FindingCode.SOURCE_REFUSES_WRITES, Health.DEGRADED, source.id() + " takes no writes: " + source.refusal(), isHeir
                                ? "fix the fault on that server, or promote this server: understudy promote " + database
                                : "for advice, run on that server: understudy status " + database);
                    }
                }
                case WAITING -> {
                    if (isBackup && source != null && source.role().equals(PeerStatus.BACKUP) && copy.mode() == FailoverMode.MANUAL) {
                        add(FindingCode.NO_ACTIVE_SERVER, Health.DEGRADED, "no server is active: " + source.id() + " is a backup too", isInSync
                                ? "promote this server: understudy promote " + database
                                : "promote the most up-to-date server; on its host, run: understudy promote " + database);
                    } else if (source != null || roleStatus.role() == RoleStatus.Role.PROMOTING) {
                        add(FindingCode.CATCHING_UP, Health.DEGRADED, roleStatus.state(),
                                roleStatus.role() == RoleStatus.Role.PROMOTING ? "if this persists, " + decider(copy.mode()) : WAIT);
                    } else {
                        add(FindingCode.SOURCE_UNREACHABLE, Health.DEGRADED, roleStatus.state() + (copy.obstacle() == null ? "" : " (" + copy.obstacle() + ")")
                                + (isInSync ? "; this server had every acknowledged write at the last contact" : ""),
                                succession(copy.mode(), from, isBackup && isInSync));
                    }
                }
            }
            copy.status().peers().stream().filter(peer -> peer.trouble() != null && !roleStatus.isBroken())
                    .forEach(peer -> add(FindingCode.DATABASE_NOT_SHARED, peer.id().name(), Health.DEGRADED, why(peer), share(peer)));
        }

        private static String share(PeerStatus peer) {
            return "before you replace either copy, compare the options and the data (ovsdb-client dump) of this server and " + peer.id();
        }

        private String succession(FailoverMode mode, String active, boolean isHeir) {
            return mode != FailoverMode.MANUAL ? decider(mode)
                    : isHeir ? "if " + active + " is dead, promote this server: understudy promote " + database
                    : "start " + active + ", which may have writes that this server lacks, or repair the connection to it; then run on its host: "
                            + "understudy status " + database;
        }

        // ---- a member of a cluster ----

        boolean member(HealthFacts.Member member) {
            RoleStatus roleStatus = member.status().roleStatus();
            List<PeerStatus> peers = member.status().peers();
            List<String> silent = peers.stream().filter(peer -> peer.address() == null).map(peer -> peer.id().name()).toList();
            String look = "start any stopped members, and check the network between the members; to list all members, run: " + CLUSTER_STATUS + database;
            switch (member.condition()) {
                case FAILED -> add(FindingCode.MEMBER_STOPPED, Health.BROKEN, "this member is out of service: " + member.failure(),
                        "check the server's log and its cluster state: " + CLUSTER_STATUS + database);
                case JOINING -> add(FindingCode.MEMBER_JOINING, Health.BROKEN,
                        "this server has not finished joining the cluster of " + String.join(" ", member.remotes()),
                        "if this persists, check on one of those members that the cluster has a leader: " + CLUSTER_STATUS + database);
                case LEAVING -> add(FindingCode.MEMBER_LEAVING, Health.DEGRADED,
                        "leaving the cluster" + (silent.isEmpty() ? "" : ": no response from " + String.join(", ", silent)), silent.isEmpty() ? WAIT : look);
                case DISCONNECTED -> {
                    if (!member.isAvailable() && roleStatus.source() != null && !silent.contains(roleStatus.source().name())) {
                        add(FindingCode.CATCHING_UP, Health.BROKEN,
                                "this member refuses clients until it has caught up with the leader, " + roleStatus.source(),
                                "watch its progress: " + CLUSTER_STATUS + database);
                    } else {
                        add(FindingCode.NO_LEADER, Health.BROKEN, "no leader, so nothing can be written"
                                + (silent.isEmpty() ? "" : ": no response from " + String.join(", ", silent)), look);
                    }
                }
                case MEMBER -> {
                    backups = roleStatus.isActive() ? peers.stream().filter(PeerStatus::inSync).count() : UNKNOWN;
                    List<String> late = !roleStatus.isActive() ? List.of()
                            : peers.stream().filter(peer -> !peer.inSync()).map(peer -> peer.id().name()).toList();
                    if (!member.isAvailable()) {
                        add(FindingCode.NO_LEADER, Health.BROKEN, "clients are refused until a leader confirms which transactions are committed", look);
                    } else if (roleStatus.condition() != RoleStatus.Condition.WORKING) {
                        add(FindingCode.ROLE_CHANGING, Health.DEGRADED, roleStatus.state(), WAIT);
                    } else if (!late.isEmpty()) {
                        add(FindingCode.MEMBER_UNRESPONSIVE, Health.DEGRADED,
                                String.join(", ", late) + (late.size() == 1 ? " is" : " are") + " lagging or unreachable", look);
                    } else if (!roleStatus.register().inSync().contains(member.status().self(null))) {
                        add(FindingCode.CATCHING_UP, Health.DEGRADED, roleStatus.state() + ", and not up to date yet", WAIT);
                    } else if (!silent.isEmpty()) {
                        // Of a link between two followers the leader knows nothing, and they need it when the leader fails.
                        add(FindingCode.MEMBER_UNRESPONSIVE, Health.DEGRADED, "no response from " + String.join(", ", silent), look);
                    }
                }
            }
            if (member.obstacle() != null) {
                add(FindingCode.CATCH_UP_STALLED, Health.DEGRADED, member.obstacle(),
                        "fix the reported cause; to see the state of the cluster, run: " + CLUSTER_STATUS + database);
            }
            if (member.gone() != null) {
                add(FindingCode.FILE_REMOVED, Health.DEGRADED, member.gone() + " was removed or replaced, so this member cannot restart if it stops",
                        "move it back, or rewrite it: " + COMPACT + database);
            }
            return roleStatus.isActive() || roleStatus.isFollowing();
        }

        // ---- a relay ----

        boolean relay(HealthFacts.Relay relay) {
            String remedy = "the relay keeps retrying; " + connectionTest(relay.source());
            if (!relay.isAvailable()) {
                add(FindingCode.RELAY_DISCONNECTED, Health.BROKEN, "this relay has not received the database yet from " + relay.source(), remedy);
            } else if (!relay.isConnected()) {
                add(FindingCode.RELAY_DISCONNECTED, Health.DEGRADED, "not connected to " + relay.source() + ": clients may read stale data, and cannot write",
                        remedy);
            }
            return relay.isConnected();
        }

        // ---- the archive and the comparisons ----

        void audit(HealthFacts.Audit audit, HealthFacts.Part part) {
            Verifier.Findings found = audit.findings();
            if (audit.archive() != null) {
                add(FindingCode.ARCHIVE_LAGGING, Health.DEGRADED, audit.archive(),
                        "writes continue, but cannot be undone until they are archived, and a long delay leaves a gap; "
                        + "check the archive's directory and disk: df -h; dmesg");
            }
            if (!audit.damage().isEmpty()) {
                add(FindingCode.ARCHIVE_DAMAGED, Health.DEGRADED, "the archive is damaged: " + audit.damage().getLast(),
                        "new transactions are still archived; copy the file from a backup, or give up the older history by moving away all archive files "
                        + "older than the first snapshot after the damage; then run: understudy verify " + database);
            }
            if (audit.window() != null && audit.window().isCramped()) {
                add(FindingCode.ARCHIVE_FULL, Health.DEGRADED, "the archive has reached --archive-max-size, and goes back only to "
                        + Instant.ofEpochMilli(audit.window().fromMs()),
                        "raise --archive-max-size so that undo and restore reach further back, or lower --archive-max-age to accept this");
            }
            if (audit.window() != null && audit.window().isAhead()) {
                add(FindingCode.ARCHIVE_FUTURE_DATES, Health.GOOD,
                        "archived transactions are dated in the future, so undo and restore need ids instead of times",
                        "check the clock on each server: timedatectl");
            }
            if (found.file() != null) {
                add(FindingCode.FILE_DIFFERS, Health.DEGRADED, "the file " + found.file().text(),
                        "compare with the other servers or a backup (understudy verify " + database + "); "
                        + "if the data in memory is correct, rewrite the file: " + COMPACT + database);
            }
            for (Check other : found.copies()) {
                String reason = other.subject() + " " + other.text() + (found.isOutvoted() ? ", and this server has the incorrect copy" : "");
                add(FindingCode.COPY_DIFFERS, other.subject(), Health.DEGRADED, reason, switch (part) {
                    case HealthFacts.Copy _ -> (found.isOutvoted() ? "on this server" : "compare those rows to find the incorrect copy; on its server")
                            + " (switch over first if it is active), run: understudy rejoin --replace " + database;
                    case HealthFacts.Member _ -> "a member that differs from the majority repairs itself; otherwise remove the faulty member and join it "
                            + "again: " + APPCTL + "cluster/kick " + database + " SERVER";
                    case HealthFacts.Relay _ -> "the relay downloads the database again automatically; if this repeats, report it as a bug";
                });
            }
        }

        // ---- memory ----

        void memory(HealthFacts.Memory memory) {
            String size = "the databases take " + (memory.dataBytes() >> 20) + " MiB";
            if (MemoryBudget.isNearlyFull(memory.dataBytes(), memory.dataLimitBytes())) {
                add(FindingCode.MEMORY_LOW, Health.DEGRADED, size + " of memory, and cannot grow beyond " + (memory.dataLimitBytes() >> 20) + " MiB",
                        "delete rows, or restart the server with " + MemoryBudget.LARGER_HEAP);
            }
            memory.othersLimits().forEach((server, limitBytes) -> {
                if (limitBytes < memory.dataLimitBytes() && MemoryBudget.isNearlyFull(memory.dataBytes(), limitBytes)) {
                    add(FindingCode.PEER_MEMORY_LOW, server, Health.DEGRADED, size + ", and " + server + " has memory for only " + (limitBytes >> 20) + " MiB",
                            "restart that server with " + MemoryBudget.LARGER_HEAP);
                }
            });
            if (memory.isUnderPressure()) {
                add(FindingCode.CLIENTS_THROTTLED, Health.DEGRADED, "the memory budget is nearly exhausted, so clients are throttled",
                        "find the clients that use the most: understudy clients --sort=memory -t INSTANCE");
            }
        }

        // ---- who can connect ----

        void remotes(List<DeafRemote> deaf, boolean isReachable) {
            for (DeafRemote remote : deaf) {
                add(FindingCode.REMOTE_UNAVAILABLE, remote.remote(), isReachable ? Health.DEGRADED : Health.BROKEN,
                        "clients cannot connect to " + remote.remote() + ": " + remote.reason(), switch (remote.cause()) {
                            case ADDRESS -> "check that the port is free and that this host has the address: ss -ltnp; ip address";
                            case SOCKET -> "check that no other process listens there, and that the server's user can write to the directory: ss -xlp; ls -ld "
                                    + place(remote.remote());
                            case REMOVED -> "restart the server or, if the remote is from a --remote option, recreate the socket: "
                                    + APPCTL + "ovsdb-server/remove-remote " + remote.remote() + " && " + APPCTL + "ovsdb-server/add-remote " + remote.remote();
                            case KEYS -> "check that --private-key, --certificate and --ca-cert name valid files, which are reread without a restart; "
                                    + "to inspect a certificate: openssl x509 -noout -text -in CERTIFICATE";
                            case EXPIRED -> "renew the certificate; the server rereads it without a restart";
                            case FULL -> "check the connections, the heap limit and the limit on open files: ss -p; prlimit --nofile --pid PID";
                            case NAME -> "correct the remote in the options, configuration file or database row that sets it; to remove a --remote option now: "
                                    + APPCTL + "ovsdb-server/remove-remote " + remote.remote();
                        });
            }
        }

        private static String place(String remote) {
            return FilePaths.shellWord(FilePaths.directory(Path.of(remote.substring(remote.indexOf(':') + 1))));
        }
    }

    private static String connectionTest(String remote) {
        return "test the connection: ovsdb-client " + (remote.startsWith("ssl:") ? "-p KEY -c CERT -C CACERT " : "") + "list-dbs " + remote;
    }
}
