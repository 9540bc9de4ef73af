package dev.understudy.server.control;

import dev.understudy.base.memory.Reservation;
import dev.understudy.base.vlog.LongWork;
import dev.understudy.serve.timeline.Archiver;
import dev.understudy.serve.timeline.Request;
import dev.understudy.serve.verify.Check;
import dev.understudy.server.assembly.Audits;
import dev.understudy.store.archive.ArchiveException;
import java.util.List;
import java.util.Objects;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** Commands about the past of a database, and the comparison of its copies. */
public final class AuditCommands {
    private AuditCommands() {
    }

    public static void register(CommandTable commands, Supplier<Audits> audits) {
        for (Request.Kind kind : Request.Kind.values()) {
            commands.add(new Command("understudy/" + kind.word(), kind.usage(), 0, Command.ANY_NUMBER, (options, arguments) -> {
                try {
                    Request request = new Request(kind, arguments);
                    return answer(audits.get().choose(request.option("db")), request, options);
                } catch (ArchiveException e) {
                    throw new CommandException(e.getMessage());
                }
            }));
        }
        commands.add(new Command("understudy/archive", "[DB]", 0, 1, (options, arguments) -> {
            Archiver archiver = audits.get().choose(arguments.isEmpty() ? null : arguments.getFirst());
            String lag = archiver.catchUpAndFlush(options::hasClientLeft);
            return CommandReply.lines(Stream.of(archiver.directory().toString(), lag).filter(Objects::nonNull).toList());
        }));
        BackupCommands.register(commands, audits);
        commands.add(new Command("understudy/verify", "[--json] [DB]", 0, 2, (options, arguments) -> verify(audits.get(), arguments)));
        commands.add(new Command("understudy/progress", "", 0, 0,
                (options, arguments) -> CommandReply.lines(LongWork.all().stream().map(LongWork.Progress::toString).toList())));
    }

    /** The answer stays reserved until the client has taken it. */
    private static CommandReply answer(Archiver archiver, Request request, ReplyOptions options) {
        Reservation memory = archiver.reserve(request);
        try {
            return new CommandReply(archiver.answer(request, options::hasClientLeft, memory), null, memory::close);
        } catch (RuntimeException e) {
            memory.close();
            throw e;
        }
    }

    private static CommandReply verify(Audits audits, List<String> arguments) {
        List<String> names = arguments.stream().filter(argument -> !argument.equals("--json")).toList();
        if (names.size() > 1) {
            throw new CommandException("name one database, or none to verify all; usage: understudy/verify [--json] [DB]");
        }
        return CommandReply.text(Check.report(audits.verify(names.isEmpty() ? null : names.getFirst()), arguments.contains("--json")));
    }
}
