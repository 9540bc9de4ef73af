package dev.understudy.server.control;

import dev.understudy.server.assembly.Administration;

/** Commands about remotes and the sessions that come through them. */
public final class RemoteCommands {
    private RemoteCommands() {}

    /** Adds the commands. */
    public static void register(CommandTable commands, Administration administration) {
        commands.add(new Command("ovsdb-server/list-remotes", "", 0, 0,
                (options, arguments) -> CommandReply.lines(administration.listRemotes())));
        commands.add(new Command("ovsdb-server/reconnect", "", 0, 0, (options, arguments) -> {
            administration.reconnectAll();
            return CommandReply.empty();
        }));
        commands.add(new Command("ovsdb-server/disable-monitor-cond", "", 0, 0, (options, arguments) -> {
            administration.disableMonitorCond();
            return CommandReply.empty();
        }));
    }
}
