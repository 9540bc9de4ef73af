package dev.understudy.serve.health;

import dev.understudy.base.memory.MemoryBudget;
import dev.understudy.data.engine.Provenance;
import dev.understudy.net.group.Health;
import dev.understudy.serve.configuration.FailoverMode;
import dev.understudy.serve.health.HealthFacts.DeafRemote;
import dev.understudy.serve.role.CommitPolicy;
import dev.understudy.serve.role.Epoch;
import dev.understudy.serve.role.FollowerStatus;
import dev.understudy.serve.role.PeerStatus;
import dev.understudy.serve.role.Remedy;
import dev.understudy.serve.role.RoleStatus;
import dev.understudy.serve.role.ServerId;
import dev.understudy.serve.verify.Check;
import dev.understudy.serve.verify.Verifier;
import dev.understudy.store.archive.Window;
import dev.understudy.store.disk.CutTail;
import dev.understudy.store.disk.FilePaths;
import dev.understudy.store.disk.Quarantine;
import dev.understudy.store.storage.KeptFiles;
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
 * @param backup null unless backups of the archive are expected
 */
public record HealthJudgement(boolean isServing, boolean isFit, long backups, List<Finding> findings, Resilience resilience, Window archive,
        BackupStatus backup) {
    public static final long UNKNOWN = -1;
    /** Of a database that has come since the judgements were made. */
    public static final HealthJudgement NOTHING_KNOWN = new HealthJudgement(false, false, UNKNOWN, List.of(), Resilience.NONE, null);
    /** For an address on which a process cannot listen. */
    public static final Remedy CHECK_PORT = Remedy.of("check that the port is free and that this host has the address", "ss", "-ltnp").thenRun("ip", "address");

    public HealthJudgement {
        findings = List.copyOf(findings);
    }

    public HealthJudgement(boolean isServing, boolean isFit, long backups, List<Finding> findings, Resilience resilience, Window archive) {
        this(isServing, isFit, backups, findings, resilience, archive, null);
    }

    /**
     * Replaces the state of the archive's backups. It can make the database degraded, but never affects service or a failover.
     *
     * @param status null for none
     */
    public HealthJudgement withBackup(BackupStatus status) {
        List<Finding> all = Stream.concat(findings.stream().filter(finding -> !finding.subject().equals(FindingCode.BACKUP_FAILED.subject(""))),
                Stream.ofNullable(status).flatMap(each -> each.finding().stream())).sorted(Comparator.comparing(Finding::health).reversed()).toList();
        return new HealthJudgement(isServing, isFit, backups, all, resilience, archive, status);
    }

    /** Of a process that serves no database. */
    public static HealthJudgement of(boolean isServing, List<Finding> findings, Resilience resilience) {
        return new HealthJudgement(isServing, false, UNKNOWN, findings.stream().sorted(Comparator.comparing(Finding::health).reversed()).toList(),
                Finding.worst(findings) == Health.GOOD ? resilience : Resilience.NONE, null);
    }

    /** The same for a server that drains. It can still take over, but wants no clients. */
    public HealthJudgement drained() {
        Finding drain = new Finding(FindingCode.DRAINED, Health.DEGRADED, "this server is drained",
                Remedy.of("to serve clients again, restart it or run", "understudy", "drain", "--cancel", "-t", "INSTANCE"));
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
            case HealthFacts.Recorder recorder -> judge.recorder(recorder);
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
            case HealthFacts.Copy _, HealthFacts.Relay _, HealthFacts.Recorder _ -> Resilience.NONE;
        };
    }

    /** Whoever is active may go on for as long as its writes succeed; nobody else is to begin where they soon would not. */
    private static boolean isFit(HealthFacts.Storage storage, HealthFacts.Disk disk, boolean isActive) {
        return storage.failure() == null && !storage.isGone() && disk.stall() == null && (isActive || storage.hasRoom() && !disk.isSlow());
    }

    /** Collects what there is to say of one database. */
    private static final class Judge {
        private static final Remedy WAIT = Remedy.of("no action is needed unless this persists; if it does, check this server's log");
        private static final Remedy CHECK_DISK = Remedy.of("check the disk", "dmesg").thenRun("iostat", "-x", "1");

        private final String database;
        private final List<Finding> findings = new ArrayList<>();
        private long backups = UNKNOWN;

        Judge(String database) {
            this.database = database;
        }

        private void add(FindingCode code, Health health, String reason, Remedy remedy) {
            add(code, "", health, reason, remedy);
        }

        private void add(FindingCode code, String name, Health health, String reason, Remedy remedy) {
            findings.add(new Finding(code, name, health, reason, remedy));
        }

        /** Advice that leads to an {@code understudy} command for this database. */
        private Remedy understudy(String advice, String... words) {
            return Remedy.of(advice, words(Stream.of("understudy"), Stream.concat(Stream.of(words), Stream.of(database))));
        }

        private static Remedy appctl(String advice, String... words) {
            return Remedy.of(advice, words(Stream.of("understudy", "appctl", "-t", "INSTANCE"), Stream.of(words)));
        }

        private Remedy compact(String advice) {
            return appctl(advice, "ovsdb-server/compact", database);
        }

        private Remedy clusterStatus(String advice) {
            return appctl(advice, "cluster/status", database);
        }

        private static Remedy checkSpace(HealthFacts.Storage storage) {
            return Remedy.of("check whether the disk is full or read-only", "df", "-h", FilePaths.directory(storage.path()).toString());
        }

        void disk(HealthFacts.Disk disk, HealthFacts.Part part) {
            if (disk.stall() != null) {
                add(FindingCode.DISK_STALLED, Health.BROKEN, disk.stall(), promotion(part).then(CHECK_DISK));
            } else if (disk.wasStalled()) {
                // Else a disk whose every sync takes seconds would look healthy at the start of each.
                add(FindingCode.DISK_STALLED, Health.DEGRADED, "the disk was stalled a moment ago", CHECK_DISK);
            }
            List<Path> lost = disk.quarantined().stream().filter(Quarantine::isLost).toList();
            if (!lost.isEmpty()) {
                add(FindingCode.WRITES_DISCARDED, Health.DEGRADED,
                        "this server had committed a log that the cluster lacks, so acknowledged writes may be lost; the log is saved in " + files(lost),
                        Remedy.of("review the writes", "understudy", "tool", "show-log", "-mm", lost.getLast().toString())
                                .then("repeat those that you need, then remove the file", "rm", lost.getLast().toString()));
            }
            if (disk.quarantined().size() > lost.size()) {
                Stream<String> files = disk.quarantined().stream().filter(file -> !lost.contains(file)).map(Path::toString);
                add(FindingCode.SELF_REPAIRED, Health.GOOD, "this server has repaired itself, and has kept its damaged files",
                        Remedy.of("find the cause in the server's log, then remove the files", words(Stream.of("rm", "-r"), files)));
            }
        }

        /** The advice to promote a backup, where only a person can do that; else empty. */
        private Remedy promotion(HealthFacts.Part part) {
            if (!(part instanceof HealthFacts.Copy copy) || copy.mode() != FailoverMode.MANUAL || !copy.status().roleStatus().isActive()) {
                return Remedy.NONE;
            }
            return copy.status().peers().stream().filter(peer -> !isOther(peer) && peer.inSync()).findFirst()
                    .map(peer -> understudy("to fail over, run on " + peer.id(), "promote")).orElse(Remedy.NONE);
        }

        // ---- a copy in a file ----

        boolean copy(HealthFacts.Copy copy) {
            storage(copy.storage(), copy.status().roleStatus().epoch().active(), promotion(copy));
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
                        Remedy.of("start " + names + " if stopped; otherwise test the connections", "understudy", "check"));
            }
            if (copy.voter() != null) {
                add(FindingCode.VOTER_FAULT, Health.DEGRADED, copy.voter().reason(), copy.voter().remedy());
            }
        }

        private void storage(HealthFacts.Storage storage, ServerId active, Remedy promotion) {
            if (storage.failure() != null) {
                add(FindingCode.FILE_UNWRITABLE, Health.BROKEN, storage.failure(), promotion.then(storage.needsRewriting()
                        ? Remedy.of("the server rewrites the file as soon as the disk works; check the disk", "dmesg") : checkSpace(storage)));
            }
            if (storage.isGone()) {
                // Not broken: nobody shall be led to end this server, which has the only copy.
                add(FindingCode.FILE_REMOVED, Health.DEGRADED,
                        storage.path() + " was removed or replaced, so this server's copy of the database will be lost if it stops",
                        compact("rewrite the file"));
            }
            List<Path> lost = storage.lost();
            if (!lost.isEmpty()) {
                add(FindingCode.WRITES_DISCARDED, Health.DEGRADED,
                        "this server discarded writes that the active server lacked and that may have been acknowledged, and saved them in " + files(lost),
                        review("review the writes", lost.getLast())
                                .then(("repeat those that you need on the active server " + active).strip() + ", then remove the file",
                                        "rm", lost.getLast().toString()));
            } else if (!storage.discarded().isEmpty()) {
                add(FindingCode.WRITES_DISCARDED, Health.GOOD,
                        "this server discarded writes that the active server lacked, and saved them in " + files(storage.discarded()),
                        review("to see them", storage.discarded().getLast()));
            }
        }

        private static String files(List<Path> oldestFirst) {
            return (oldestFirst.size() == 1 ? "" : oldestFirst.size() + " files, most recently ") + oldestFirst.getLast();
        }

        private static Remedy review(String advice, Path kept) {
            return KeptFiles.isReplayable(kept) ? Remedy.of(advice, "understudy", "replay", kept.toString())
                    : Remedy.of(advice + ", which are the last ones of that database", "understudy", "tool", "show-log", "-mm", kept.toString());
        }

        private void active(HealthFacts.Copy copy, RoleStatus roleStatus) {
            List<PeerStatus> backups = copy.status().peers().stream().filter(peer -> !isOther(peer)).toList();
            boolean isPair = copy.partner() != null || !roleStatus.partners().isEmpty() || !copy.status().peers().isEmpty();
            long ready = backups.stream().filter(Judge::isReady).count();
            long wanted = isPair ? Math.max(1, backups(roleStatus.policy())) : 0;
            this.backups = isPair ? ready : UNKNOWN;
            CutTail damage = copy.storage().damage();
            if (damage != null && !isPair) { // Otherwise the other server has these records.
                add(FindingCode.FILE_DAMAGED, Health.DEGRADED,
                        "the database file is damaged, so the transactions in its last " + damage.lengthBytes() + " bytes were not loaded: "
                                + damage.reason().getMessage(),
                        compact("if the server has an archive, recover them: find \"" + Provenance.ROLLBACK + "\" in understudy log, and pass its id to "
                                + "understudy undo; otherwise restore a backup, or accept the loss; then run")
                                .thenRun("rm", damage.copyOf(copy.storage().path()).toString()));
            }
            String missing = ready >= wanted ? "" : ready + " of " + wanted + " backups in sync: " + missing(copy, backups);
            Remedy remedy = ready >= wanted ? Remedy.NONE : remedy(copy, backups);
            Remedy catchUp = understudy("wait for the backup to catch up; if it does not, run on " + hosts(copy, backups), "status");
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
        private Remedy remedy(HealthFacts.Copy copy, List<PeerStatus> backups) {
            List<PeerStatus> late = backups.stream().filter(peer -> !isReady(peer)).toList();
            if (!late.isEmpty() && late.stream().allMatch(peer -> peer.trouble() == null && peer.address() != null)) {
                return Remedy.NONE;
            }
            // A listening remote (ptcp:, pssl:, punix:) is this server's own address.
            boolean isTestable = copy.partner() != null && !copy.partner().startsWith("p");
            PeerStatus apart = late.stream().filter(peer -> peer.trouble() != null).findFirst().orElse(null);
            return apart != null ? share(apart)
                    : isTestable && copy.obstacle() != null ? connectionTest(copy.partner()).after("start the backup if it is stopped, then ")
                    : understudy("start the backup if it is stopped, then run on " + hosts(copy, backups), "status");
        }

        /** Where the backups that are not ready run, as far as this server knows. */
        private static String hosts(HealthFacts.Copy copy, List<PeerStatus> backups) {
            String names = backups.stream().filter(peer -> !isReady(peer)).map(peer -> peer.id().name()).collect(Collectors.joining(" and "));
            return !names.isEmpty() ? names : copy.partner() == null || copy.partner().startsWith("p") ? "its host"
                    : "its host (--sync-from=" + copy.partner() + ")";
        }

        private static Remedy decider(FailoverMode mode) {
            return switch (mode) {
                case MANUAL -> Remedy.of("review this server's role changes", "understudy", "history", "-t", "INSTANCE");
                case VOTE -> Remedy.of("check that a majority of the voters is reachable", "understudy", "check");
                case EXTERNAL -> Remedy.of("check the failover register; under Pacemaker, run", "crm_mon", "-1Arf");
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
                                Remedy.of("the server retries automatically").then(checkSpace(copy.storage())));
                    } else {
                        add(FindingCode.REPLICATION_STOPPED, Health.BROKEN, reason, understudy("fix the cause; this server keeps its data, and may have the "
                                + "only copy of some writes; to see what a rejoin would discard", "rejoin", "--dry-run"));
                    }
                }
                case WORKING -> {
                    // A backup that follows row by row has neither an epoch nor a register.
                    if (isBackup && roleStatus.epoch().number() > 0 && !isInSync) {
                        add(FindingCode.CATCHING_UP, Health.DEGRADED, roleStatus.state() + ", and not in sync yet", WAIT);
                    }
                    if (source != null && source.refusal() != null) {
                        boolean isHeir = copy.mode() == FailoverMode.MANUAL && isBackup && isInSync;
                        add(FindingCode.SOURCE_REFUSES_WRITES, Health.DEGRADED, source.id() + " takes no writes: " + source.refusal(), isHeir
                                ? understudy("fix the fault on " + source.id() + ", or promote this server", "promote")
                                : understudy("for advice, run on " + source.id(), "status"));
                    }
                }
                case WAITING -> {
                    boolean hasOnlyBackup = isBackup && source != null && source.role().equals(PeerStatus.BACKUP) && copy.mode() == FailoverMode.MANUAL;
                    if (hasOnlyBackup && isKnown && roleStatus.epoch().isAfter(roleStatus.register().epoch()) && !source.id().name().equals(from)) {
                        add(FindingCode.SOURCE_UNREACHABLE, Health.DEGRADED, from + " has become active, but this server's source is the backup " + source.id(),
                                Remedy.of("set this server's --sync-from to the address of " + from + ", and restart it"));
                    } else if (hasOnlyBackup) {
                        add(FindingCode.NO_ACTIVE_SERVER, Health.DEGRADED, "no server is active: " + source.id() + " is a backup too", isInSync
                                ? understudy("promote this server", "promote")
                                : understudy("promote the most up-to-date server; if that is " + source.id() + ", run there", "promote"));
                    } else if (isBackup && copy.mode() == FailoverMode.MANUAL && roleStatus.epoch().active().equals(copy.self())) {
                        add(FindingCode.NO_ACTIVE_SERVER, Health.DEGRADED, roleStatus.state().replaceFirst("; start .*", ""),
                                understudy("start the partner; if it stays down, accept the loss of any writes that only it has", "promote", "--force"));
                    } else if (roleStatus.role() == RoleStatus.Role.REPLICA && source != null && source.role().equals(PeerStatus.BACKUP)) {
                        add(FindingCode.NO_ACTIVE_SERVER, Health.DEGRADED, roleStatus.state(), understudy("for advice, run on " + source.id(), "status"));
                    } else if (source != null || roleStatus.role() == RoleStatus.Role.PROMOTING) {
                        add(FindingCode.CATCHING_UP, Health.DEGRADED, roleStatus.state(),
                                roleStatus.role() == RoleStatus.Role.PROMOTING ? decider(copy.mode()).after("if this persists, ") : WAIT);
                    } else {
                        add(FindingCode.SOURCE_UNREACHABLE, Health.DEGRADED, roleStatus.state() + (copy.obstacle() == null ? "" : " (" + copy.obstacle() + ")")
                                + (isInSync ? "; this server had every acknowledged write at the last contact" : ""),
                                succession(copy.mode(), from, isBackup && isInSync, roleStatus.state().endsWith(RoleStatus.RESIGNED)));
                    }
                }
            }
            copy.status().peers().stream().filter(peer -> peer.trouble() != null && !roleStatus.isBroken())
                    .forEach(peer -> add(FindingCode.DATABASE_NOT_SHARED, peer.id().name(), Health.DEGRADED, why(peer), share(peer)));
        }

        private static Remedy share(PeerStatus peer) {
            return Remedy.of("before you replace either copy, compare the options and the data (ovsdb-client dump) of this server and " + peer.id());
        }

        private Remedy succession(FailoverMode mode, String active, boolean isHeir, boolean hasResigned) {
            return mode != FailoverMode.MANUAL ? decider(mode)
                    : isHeir && hasResigned ? understudy("start " + active + ", or promote this server", "promote")
                    : isHeir ? understudy("start " + active + "; if it stays down, accept the loss of any writes that only it has", "promote", "--force")
                    : understudy("start " + active + ", which may have writes that this server lacks, or repair the connection to it; then run on its host",
                            "status");
        }

        // ---- a member of a cluster ----

        boolean member(HealthFacts.Member member) {
            RoleStatus roleStatus = member.status().roleStatus();
            List<PeerStatus> peers = member.status().peers();
            List<String> silent = peers.stream().filter(peer -> peer.address() == null).map(peer -> peer.id().name()).toList();
            Remedy look = clusterStatus("start any stopped members, and check the network between the members; to list all members, run");
            switch (member.condition()) {
                case FAILED -> add(FindingCode.MEMBER_STOPPED, Health.BROKEN, "this member is out of service: " + member.failure(),
                        clusterStatus("check the server's log and its cluster state"));
                case JOINING -> add(FindingCode.MEMBER_JOINING, Health.BROKEN,
                        "this server has not finished joining the cluster of " + String.join(" ", member.remotes()),
                        clusterStatus("if this persists, check on one of those members that the cluster has a leader"));
                case LEAVING -> add(FindingCode.MEMBER_LEAVING, Health.DEGRADED,
                        "leaving the cluster" + (silent.isEmpty() ? "" : ": no response from " + String.join(", ", silent)), silent.isEmpty() ? WAIT : look);
                case DISCONNECTED -> {
                    if (!member.isAvailable() && roleStatus.source() != null && !silent.contains(roleStatus.source().name())) {
                        add(FindingCode.CATCHING_UP, Health.BROKEN,
                                "this member refuses clients until it has caught up with the leader, " + roleStatus.source(),
                                clusterStatus("watch its progress"));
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
                        clusterStatus("fix the reported cause; to see the state of the cluster, run"));
            }
            if (member.gone() != null) {
                add(FindingCode.FILE_REMOVED, Health.DEGRADED, member.gone() + " was removed or replaced, so this member cannot restart if it stops",
                        compact("move it back, or rewrite it"));
            }
            return roleStatus.isActive() || roleStatus.isFollowing();
        }

        // ---- a relay ----

        boolean relay(HealthFacts.Relay relay) {
            Remedy remedy = Remedy.of("the relay keeps retrying").then(connectionTest(relay.source()));
            String source = relay.source() + (relay.refusal() == null ? "" : " (" + relay.refusal() + ")");
            if (relay.refusal() != null && relay.refusal().endsWith(MemoryBudget.LARGER_HEAP)) {
                add(FindingCode.RELAY_DISCONNECTED, relay.isAvailable() ? Health.DEGRADED : Health.BROKEN,
                        "this relay cannot follow " + relay.source() + ": " + relay.refusal(),
                        Remedy.of("restart the relay with at least its source's heap, or delete rows at the source"));
            } else if (!relay.isAvailable()) {
                add(FindingCode.RELAY_DISCONNECTED, Health.BROKEN, "this relay has not received the database yet from " + source, remedy);
            } else if (!relay.isConnected()) {
                add(FindingCode.RELAY_DISCONNECTED, Health.DEGRADED, "not connected to " + source + ": clients may read stale data, and cannot write",
                        remedy);
            }
            return relay.isConnected();
        }

        // ---- a recorder ----

        boolean recorder(HealthFacts.Recorder recorder) {
            storage(recorder.storage(), Epoch.NONE.active(), Remedy.NONE);
            String obstacle = recorder.obstacle();
            if (obstacle != null) {
                Remedy retries = Remedy.of("the recorder keeps retrying, and records what it misses as one net change");
                add(FindingCode.NOT_RECORDING, Health.DEGRADED, "not recording " + recorder.source() + ": " + obstacle,
                        obstacle.contains("has stale data") || obstacle.contains("is not in cluster")
                                ? retries.then("if the source was rebuilt or restored on purpose, stop the recorder, and start it again after", "rm",
                                        recorder.mark().toString())
                                : obstacle.contains("may be a stale backup")
                                        ? Remedy.of("give --follow one address that moves with the active server, and restart the recorder"
                                                + "; or run an Understudy pair with --pair-model=clustered")
                                        : retries.then(connectionTest(recorder.source())));
            }
            return obstacle == null;
        }

        // ---- the archive and the comparisons ----

        void audit(HealthFacts.Audit audit, HealthFacts.Part part) {
            Verifier.Findings found = audit.findings();
            if (audit.archive() != null) {
                add(FindingCode.ARCHIVE_LAGGING, Health.DEGRADED, audit.archive(),
                        Remedy.of("writes continue, but cannot be undone until they are archived, and a long delay leaves a gap")
                                .then("check the archive's directory and disk", "df", "-h").thenRun("dmesg"));
            }
            if (!audit.damage().isEmpty()) {
                add(FindingCode.ARCHIVE_DAMAGED, Health.DEGRADED, "the archive is damaged: " + audit.damage().getLast(),
                        understudy("new transactions are still archived; copy the file from a backup, or give up the older history by moving away all "
                        + "archive files older than the first snapshot after the damage; then run", "verify"));
            }
            if (audit.window() != null && audit.window().isCramped()) {
                add(FindingCode.ARCHIVE_FULL, Health.DEGRADED, "the archive has reached --archive-max-size, and goes back only to "
                        + Instant.ofEpochMilli(audit.window().fromMs()),
                        Remedy.of("raise --archive-max-size so that undo and restore reach further back, or lower --archive-max-age to accept this"));
            }
            if (audit.window() != null && audit.window().isAhead()) {
                add(FindingCode.ARCHIVE_FUTURE_DATES, Health.GOOD,
                        "archived transactions are dated in the future, so undo and restore need ids instead of times",
                        Remedy.of("check the clock on each server", "timedatectl"));
            }
            if (found.file() != null) {
                add(FindingCode.FILE_DIFFERS, Health.DEGRADED, "the file " + found.file().text(),
                        understudy("compare with the other servers or a backup", "verify").then(compact("if the data in memory is correct, rewrite the file")));
            }
            for (Check other : found.copies()) {
                String reason = other.subject() + " " + other.text() + (found.isOutvoted() ? ", and this server has the incorrect copy" : "");
                add(FindingCode.COPY_DIFFERS, other.subject(), Health.DEGRADED, reason, switch (part) {
                    case HealthFacts.Copy _ -> understudy(
                            (found.isOutvoted() ? "on this server" : "compare those rows; on whichever of this server and " + other.subject() + " is wrong")
                            + " (switch over first if it is active), run", "rejoin", "--replace");
                    case HealthFacts.Member _ -> appctl("a member that differs from the majority repairs itself; otherwise remove the faulty member and "
                            + "join it again", "cluster/kick", database, "SERVER");
                    case HealthFacts.Recorder _ -> Remedy.of("the recorder downloads the database again automatically; if this repeats, report it as a bug");
                    case HealthFacts.Relay _ -> Remedy.of("the relay downloads the database again automatically; if this repeats, report it as a bug");
                });
            }
        }

        // ---- memory ----

        void memory(HealthFacts.Memory memory) {
            String size = "the databases take " + (memory.dataBytes() >> 20) + " MiB";
            if (MemoryBudget.isNearlyFull(memory.dataBytes(), memory.dataLimitBytes())) {
                add(FindingCode.MEMORY_LOW, Health.DEGRADED, size + " of memory, and cannot grow beyond " + (memory.dataLimitBytes() >> 20) + " MiB",
                        Remedy.of("delete rows, or restart the server with " + MemoryBudget.LARGER_HEAP));
            }
            memory.othersLimits().forEach((server, limitBytes) -> {
                if (limitBytes < memory.dataLimitBytes() && MemoryBudget.isNearlyFull(memory.dataBytes(), limitBytes)) {
                    add(FindingCode.PEER_MEMORY_LOW, server, Health.DEGRADED, size + ", and " + server + " has memory for only " + (limitBytes >> 20) + " MiB",
                            Remedy.of("restart that server with " + MemoryBudget.LARGER_HEAP));
                }
            });
            if (memory.isUnderPressure()) {
                add(FindingCode.CLIENTS_THROTTLED, Health.DEGRADED, "the memory budget is nearly exhausted, so clients are throttled",
                        Remedy.of("find the clients that use the most", "understudy", "clients", "--sort=memory", "-t", "INSTANCE"));
            }
        }

        // ---- who can connect ----

        void remotes(List<DeafRemote> deaf, boolean isReachable) {
            for (DeafRemote remote : deaf) {
                add(FindingCode.REMOTE_UNAVAILABLE, remote.remote(), isReachable ? Health.DEGRADED : Health.BROKEN,
                        "clients cannot connect to " + remote.remote() + ": " + remote.reason(), switch (remote.cause()) {
                            case ADDRESS -> CHECK_PORT;
                            case SOCKET -> Remedy.of("check that no other process listens there, and that the server's user can write to the directory",
                                    "ss", "-xlp").thenRun("ls", "-ld", place(remote.remote()));
                            case REMOVED -> appctl("restart the server or, if the remote is from a --remote option, recreate the socket",
                                    "ovsdb-server/remove-remote", remote.remote()).then(appctl("then run", "ovsdb-server/add-remote", remote.remote()));
                            case KEYS -> Remedy.of("check that --private-key, --certificate and --ca-cert name valid files, which are reread without a restart")
                                    .then("to inspect a certificate", "openssl", "x509", "-noout", "-text", "-in", "CERTIFICATE");
                            case EXPIRED -> Remedy.of("renew the certificate; the server rereads it without a restart");
                            case FULL -> Remedy.of("check the connections, the heap limit and the limit on open files", "ss", "-p")
                                    .thenRun("prlimit", "--nofile", "--pid", "PID");
                            case NAME -> Remedy.of("correct the remote in the options, configuration file or database row that sets it")
                                    .then(appctl("to remove a --remote option now", "ovsdb-server/remove-remote", remote.remote()));
                        });
            }
        }

        private static String place(String remote) {
            return FilePaths.directory(Path.of(remote.substring(remote.indexOf(':') + 1))).toString();
        }
    }

    private static Remedy connectionTest(String remote) {
        return remote.startsWith("ssl:") ? Remedy.of("test the connection", "ovsdb-client", "-p", "KEY", "-c", "CERT", "-C", "CACERT", "list-dbs", remote)
                : Remedy.of("test the connection", "ovsdb-client", "list-dbs", remote);
    }

    private static String[] words(Stream<String> first, Stream<String> rest) {
        return Stream.concat(first, rest).toArray(String[]::new);
    }
}
