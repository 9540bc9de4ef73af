package dev.understudy.cli;

import dev.understudy.data.json.JsonWriter;
import dev.understudy.net.client.Dialer;
import dev.understudy.net.client.RpcConnection;
import dev.understudy.net.client.SystemError;
import dev.understudy.net.wire.JsonRpcMessage;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * Sends control commands to a daemon, ours or Open vSwitch's.
 *
 * @param target as in {@link ControlSocket#of}; it is resolved for each command, since the daemon may restart
 * @param limit for each command
 */
public record ControlClient(String target, DefaultDirectories directories, Duration limit) {
    /**
     * Returns the lines of the reply.
     *
     * @throws FatalException if the daemon refuses, or does not reply
     */
    public List<String> ask(String command, String... arguments) {
        Path socket = ControlSocket.of(target, directories);
        FutureTask<JsonRpcMessage> call = new FutureTask<>(() -> {
            JsonWriter parameters = new JsonWriter().beginArray();
            List.of(arguments).forEach(parameters::value);
            try (RpcConnection connection = Dialer.connect(socket)) {
                return connection.call(command, parameters.endArray());
            }
        });
        Thread.ofPlatform().daemon().name("control").start(call);
        try {
            JsonRpcMessage reply = call.get(limit.toMillis(), TimeUnit.MILLISECONDS);
            if (reply.kind() == JsonRpcMessage.Kind.ERROR) {
                throw new FatalException(target + ": " + command + ": " + reply.error().readString().strip());
            }
            return reply.result().readString().lines().toList();
        } catch (ExecutionException e) {
            throw new FatalException(target + ": " + command + ": no reply from the control socket ("
                    + (e.getCause() instanceof IOException io ? SystemError.text(io) : e.getCause())
                    + "); check that the server is running and that you have access", e);
        } catch (TimeoutException | InterruptedException e) {
            call.cancel(true);
            throw new FatalException(target + ": " + command + ": no reply within " + limit.toSeconds()
                    + " s; the server may still carry out the command; check its log", e);
        }
    }

    /** Sends a command whose failure is expected or harmless, and returns whether it succeeded. */
    public boolean attempt(String command, String... arguments) {
        try {
            ask(command, arguments);
            return true;
        } catch (FatalException e) {
            return false;
        }
    }
}
