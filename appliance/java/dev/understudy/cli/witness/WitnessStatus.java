package dev.understudy.cli.witness;

import dev.understudy.base.vlog.PlainText;
import dev.understudy.data.json.JsonWriter;
import dev.understudy.net.group.DatabaseReport;
import dev.understudy.net.group.GroupView;
import dev.understudy.net.group.Health;
import dev.understudy.net.group.Member;
import dev.understudy.net.group.Presence;
import dev.understudy.pair.vote.VoteStatus;
import dev.understudy.pair.vote.Voter;
import dev.understudy.serve.configuration.CommitPolicies;
import dev.understudy.serve.configuration.FailoverMode;
import dev.understudy.serve.health.Finding;
import dev.understudy.serve.health.FindingCode;
import dev.understudy.serve.health.HealthJudgement;
import dev.understudy.serve.health.Resilience;
import dev.understudy.serve.role.Register;
import dev.understudy.serve.role.Remedy;
import dev.understudy.serve.role.ServerId;
import dev.understudy.server.control.CommandException;
import dev.understudy.server.control.CommandReply;
import dev.understudy.server.control.ReplyOptions;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** What {@code understudy/status} of a witness answers: its part in the vote, what the voters agreed on, and who is there. */
final class WitnessStatus {
    private static final int NAME_WIDTH = 16;
    private static final String CHECK = "--check";
    private static final String JSON = "--json";

    private final GroupView group;
    private final Supplier<VoteStatus> votes;
    private final Supplier<List<Finding>> readiness;

    WitnessStatus(GroupView group, Supplier<VoteStatus> votes, Supplier<List<Finding>> readiness) {
        this.readiness = readiness;
        this.group = group;
        this.votes = votes;
    }

    CommandReply reply(ReplyOptions options, List<String> arguments) {
        for (String argument : arguments) {
            if (!argument.equals(CHECK) && !argument.equals(JSON)) {
                throw new CommandException("unrecognized argument '" + argument + "'");
            }
        }
        VoteStatus vote = votes.get();
        HealthJudgement judgement = judgement(vote);
        byte[] json = json(vote, judgement);
        if (arguments.isEmpty()) {
            return new CommandReply(text(vote, judgement), json, () -> { });
        }
        String report = arguments.contains(JSON) ? new String(json, StandardCharsets.UTF_8) : text(vote, judgement);
        return CommandReply.text(arguments.contains(CHECK) ? judgement.health().word() + "\n" + report : report);
    }

    HealthJudgement judgement() {
        return judgement(votes.get());
    }

    /** For {@code understudy check}, which also fails for the faults that the servers report. */
    HealthJudgement judgementOfGroup() {
        HealthJudgement own = judgement();
        Stream<Finding> reported = present().flatMap(member -> promotable(member).filter(report -> report.health() != Health.GOOD).map(report ->
                new Finding(FindingCode.PEER_PROBE, member.name(), Health.DEGRADED, fault(member, report),
                        Remedy.of("on " + member.name() + ", run", "understudy", "check"))));
        return HealthJudgement.of(own.isServing(), Stream.concat(own.findings().stream(), reported).toList(), own.resilience());
    }

    private Stream<Member> present() {
        return group.members().stream().filter(member -> member.presence() == Presence.PRESENT);
    }

    private static Stream<DatabaseReport> promotable(Member member) {
        return member.publication().databases().stream().filter(report -> report.role() != DatabaseReport.Role.REPLICA);
    }

    private static String fault(Member member, DatabaseReport report) {
        return report.database() + " is " + report.health().word() + " on " + member.name() + ": " + report.state();
    }

    /** How well this witness does the one thing that it is for. When a voter is missing, the next that goes may leave too few. */
    private HealthJudgement judgement(VoteStatus vote) {
        return HealthJudgement.of(isVoting(vote), Stream.concat(voteFindings(vote).stream(), readiness.get().stream()).toList(), resilience(vote));
    }

    private static boolean isVoting(VoteStatus vote) {
        return vote.state() == VoteStatus.State.LEADING || vote.state() == VoteStatus.State.VOTING;
    }

    private List<Finding> voteFindings(VoteStatus vote) {
        List<Finding> findings = new ArrayList<>();
        if (!isVoting(vote)) {
            findings.add(new Finding(FindingCode.WITNESS_NOT_VOTING, vote.state() == VoteStatus.State.JOINING ? Health.DEGRADED : Health.BROKEN,
                    "vote " + words(vote), ""));
        }
        if (!missing(vote).isEmpty()) {
            findings.add(new Finding(FindingCode.VOTER_UNREACHABLE, Health.DEGRADED, "no response from " + String.join(", ", missing(vote)), ""));
        }
        if (vote.trouble() != null) {
            findings.add(new Finding(FindingCode.VOTER_FAULT, Health.DEGRADED, vote.trouble().reason(), vote.trouble().remedy()));
        }
        return findings;
    }

    /** That of the weakest database, by the servers' reports. */
    private Resilience resilience(VoteStatus vote) {
        return present().flatMap(member -> promotable(member).map(report -> report.health() != Health.GOOD ? new Resilience(false, fault(member, report))
                        : Resilience.ofPair(FailoverMode.VOTE, CommitPolicies.parse(report.policy(), null),
                                vote.registers().getOrDefault(report.database(), Register.NONE), vote.voters().stream().map(Voter::name).toList())))
                .min(Comparator.comparing(Resilience::isReady)).orElse(Resilience.NONE);
    }

    private List<String> missing(VoteStatus vote) {
        return group.members().stream().filter(member -> !member.isSelf() && member.presence() != Presence.PRESENT && votes(vote, member))
                .map(Member::name).toList();
    }

    private String text(VoteStatus vote, HealthJudgement judgement) {
        StringBuilder out = new StringBuilder();
        out.append("witness: ").append(group.self()).append('\n');
        out.append("vote: ").append(words(vote)).append('\n');
        out.append("health: ").append(judgement.health().word());
        out.append(missing(vote).isEmpty() ? "" : ", without the vote of " + String.join(", ", missing(vote)));
        out.append(vote.trouble() == null ? "" : PlainText.line(": " + vote.trouble().reason() + "; " + vote.trouble().remedy())).append('\n');
        voteFindings(vote).forEach(finding -> out.append(finding.codeLine()));
        readiness.get().forEach(finding -> out.append(finding.lines()));
        out.append(judgement.resilience().line()).append("members:\n");
        for (Member member : group.members()) {
            row(out, member.name(), presence(member) + (votes(vote, member) ? ", votes" : ""));
        }
        out.append("databases:\n");
        for (Map.Entry<String, Register> entry : new TreeMap<>(vote.registers()).entrySet()) {
            Register register = entry.getValue();
            row(out, entry.getKey(), "active " + register.epoch().active() + ", epoch " + register.epoch().number() + ", in sync " + names(register));
        }
        return out.toString();
    }

    private static void row(StringBuilder out, String name, String text) {
        out.append("  ").append(name).repeat(' ', Math.max(1, NAME_WIDTH - name.length())).append(PlainText.line(text)).append('\n');
    }

    private static String words(VoteStatus vote) {
        return switch (vote.state()) {
            case LEADING -> "leads the voters, term " + vote.term();
            case VOTING -> "votes, " + vote.leader() + " leads, term " + vote.term();
            case SEEKING -> "not possible: the voters have no leader; if this lasts, start the other voters, or check the network";
            case JOINING -> "not yet: this witness is joining the other voters; if this lasts, check that they all run and are reachable";
            case FAILED -> "not possible: the voter here has stopped; check the witness's log and disk";
            case ASKING -> "none";
        };
    }

    private String presence(Member member) {
        return member.isSelf() ? "this witness" : member.presence().word();
    }

    private static boolean votes(VoteStatus vote, Member member) {
        return vote.voters().stream().anyMatch(voter -> voter.name().equals(member.name()));
    }

    private static String names(Register register) {
        return register.inSync().stream().map(ServerId::name).collect(Collectors.joining(" "));
    }

    private byte[] json(VoteStatus vote, HealthJudgement judgement) {
        JsonWriter out = new JsonWriter().beginObject();
        out.name("name").value(group.self()).name("role").value("witness").name("health").value(judgement.health().word());
        out.name("vote").value(vote.state().name().toLowerCase(Locale.ROOT)).name("leader").value(vote.leader() == null ? "" : vote.leader());
        out.name("term").value(vote.term());
        out.name("members").beginObject();
        for (Member member : group.members()) {
            out.name(member.name()).beginObject().name("presence").value(member.isSelf() ? "self" : member.presence().word());
            out.name("votes").value(votes(vote, member)).endObject();
        }
        out.endObject().name("databases").beginObject();
        for (Map.Entry<String, Register> entry : new TreeMap<>(vote.registers()).entrySet()) {
            Register register = entry.getValue();
            out.name(entry.getKey()).beginObject().name("version").value(register.version()).name("epoch").value(register.epoch().number());
            out.name("active").value(register.epoch().active().name()).name("in-sync").beginArray();
            register.inSync().forEach(server -> out.value(server.name()));
            out.endArray().endObject();
        }
        Finding.write(out.endObject(), judgement.findings());
        judgement.resilience().write(out);
        return out.endObject().toByteArray();
    }
}
