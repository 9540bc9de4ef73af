package dev.understudy.server.control;

import dev.understudy.pair.host.PromotionRanking;
import dev.understudy.serve.role.ServerId;
import java.util.List;
import java.util.Objects;
import java.util.StringJoiner;
import java.util.TreeSet;
import java.util.function.Supplier;

/**
 * Says in one line, for a shell, what this server is and who may be active with nothing lost: {@code ROLE ACTIVE [SERVER]...}, best first. Databases
 * that are asked about together are one answer: a server may be active when it may be for all of them. The words become Pacemaker's node names, so a
 * name that is not one word is left out.
 */
final class RankingCommand {
    private static final String NOBODY = "-";

    private RankingCommand() {}

    /** Adds the command. */
    static void register(CommandTable commands, Supplier<List<PromotionRanking>> rankings) {
        commands.add(new Command("understudy/ranking", "[DB]", 0, 1, (options, arguments) -> CommandReply.text(text(rankings.get().stream()
                .filter(ranking -> arguments.isEmpty() || ranking.database().equals(arguments.getFirst())).toList()))));
    }

    private static String text(List<PromotionRanking> rankings) {
        if (rankings.isEmpty()) {
            throw new CommandException("cannot rank the servers for promotion: no matching database is in a pair or group; see \"understudy status\"");
        }
        PromotionRanking first = rankings.getFirst();
        TreeSet<String> roles = new TreeSet<>();
        boolean isActiveTheSame = true;
        for (PromotionRanking ranking : rankings) {
            roles.add(ranking.role());
            isActiveTheSame &= Objects.equals(ranking.active(), first.active());
        }
        StringJoiner line = new StringJoiner(" ");
        line.add(roles.size() == 1 ? roles.getFirst() : roles.contains("broken") ? "broken" : "mixed");
        line.add(first.active() == null || !isActiveTheSame || !first.active().isWord() ? NOBODY : first.active().name());
        PromotionRanking.together(rankings).stream().filter(ServerId::isWord).forEach(candidate -> line.add(candidate.name()));
        return line.toString();
    }
}
