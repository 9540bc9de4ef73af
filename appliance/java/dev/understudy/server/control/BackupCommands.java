package dev.understudy.server.control;

import dev.understudy.base.vlog.PlainText;
import dev.understudy.serve.timeline.BackupWatch;
import dev.understudy.server.assembly.Audits;
import dev.understudy.store.disk.IoErrors;
import java.io.IOException;
import java.util.List;
import java.util.function.Supplier;

/** The server's side of {@code understudy backup}, which copies the files itself. */
final class BackupCommands {
    private static final String USAGE = "DB good START_MS PLACE MOUNT|DB failed REASON|DB forget";
    private static final int REASON_LIMIT_CHARACTERS = 1_000;

    private BackupCommands() {
    }

    static void register(CommandTable commands, Supplier<Audits> audits) {
        commands.add(new Command("understudy/backup-plan", "[DB]", 0, 1,
                (options, arguments) -> CommandReply.lines(audits.get().backupPlan(arguments.isEmpty() ? null : arguments.getFirst()))));
        commands.add(new Command("understudy/backup-result", USAGE, 2, 5, (options, arguments) -> {
            try {
                note(audits.get().backupWatch(arguments.getFirst()), arguments.get(1), arguments.subList(2, arguments.size()));
                return CommandReply.empty();
            } catch (IOException e) {
                throw new CommandException("cannot store the result of the backup in the archive's directory: " + IoErrors.reason(e));
            }
        }));
    }

    private static void note(BackupWatch watch, String result, List<String> details) throws IOException {
        if (result.equals("good") && details.size() == 3 && details.getFirst().matches("[1-9]\\d{0,14}")) {
            watch.report(state -> state.succeeded(Long.parseLong(details.getFirst()), details.get(1), details.get(2)));
        } else if (result.equals("failed") && details.size() == 1 && !details.getFirst().isEmpty()) {
            watch.report(state -> state.failed(PlainText.line(details.getFirst(), REASON_LIMIT_CHARACTERS)));
        } else if (result.equals("forget") && details.isEmpty()) {
            watch.forget();
        } else {
            throw new CommandException("usage: understudy/backup-result " + USAGE);
        }
    }
}
