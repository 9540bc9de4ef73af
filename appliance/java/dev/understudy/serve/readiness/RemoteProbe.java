package dev.understudy.serve.readiness;

import dev.understudy.data.json.JsonException;
import dev.understudy.data.json.JsonReader;
import dev.understudy.data.json.JsonToken;
import dev.understudy.net.socket.HostNames;
import dev.understudy.net.socket.Remote;
import dev.understudy.net.socket.TcpOptions;
import dev.understudy.net.tls.Tls;
import dev.understudy.net.tls.TlsChannel;
import dev.understudy.net.tls.TlsEngines;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetSocketAddress;
import java.net.SocketTimeoutException;
import java.nio.channels.ByteChannel;
import java.nio.channels.Channels;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** Connects to another server's remote as a backup would, and requests its profile. */
public final class RemoteProbe {
    /** The request. Its result is a {@link Profile}, as a string. */
    public static final String METHOD = "understudy.profile";

    private static final int CONNECT_LIMIT_MS = 3_000;
    /** A slow server is reported long before this, but its handshake continues: another would be no faster. */
    private static final int ANSWER_LIMIT_MS = 30_000;
    private static final int REPLY_LIMIT_BYTES = 64 << 10;

    private RemoteProbe() {}

    /** Returns null for a UNIX socket, which is not probed. Blocks. */
    public static Profile inquire(String peer, String target, Tls tls) throws IOException {
        Remote remote = Remote.parse(target, Path.of("/"));
        if (!(remote.place() instanceof Remote.PortPlace place)) {
            return null;
        }
        try (SocketChannel plain = SocketChannel.open()) {
            TcpOptions.apply(plain);
            plain.socket().connect(new InetSocketAddress(HostNames.resolve(place.host()), place.port()), CONNECT_LIMIT_MS);
            CompletableFuture.delayedExecutor(ANSWER_LIMIT_MS, TimeUnit.MILLISECONDS).execute(() -> abort(plain));
            if (remote.transport() != Remote.Transport.TLS) {
                return request(plain);
            }
            TlsEngines engines = Optional.ofNullable(tls.engines()).orElseThrow(() -> new IOException(tls.obstacle()));
            try (TlsChannel secured = new TlsChannel(plain, engines.connect(place.host()))) {
                secured.handshake();
                return request(secured);
            }
        } catch (IOException e) {
            throw Probe.unreachable(peer, target, e instanceof ClosedChannelException ? new SocketTimeoutException("Read timed out") : e);
        }
    }

    private static void abort(SocketChannel channel) {
        try {
            channel.close();
        } catch (IOException gone) {
            // The probe reports its own failure.
        }
    }

    private static Profile request(ByteChannel channel) throws IOException {
        channel.write(StandardCharsets.UTF_8.encode("{\"id\":0,\"method\":\"" + METHOD + "\",\"params\":[]}"));
        return read(Channels.newInputStream(channel));
    }

    private static Profile read(InputStream in) throws IOException {
        byte[] text = new byte[REPLY_LIMIT_BYTES];
        int length = 0;
        for (int count = in.read(text); count > 0; count = in.read(text, length, text.length - length)) {
            length += count;
            try {
                return parse(new JsonReader(Arrays.copyOf(text, length)));
            } catch (JsonException incomplete) {
                // The rest of the reply is still to come.
            }
        }
        throw new EOFException();
    }

    private static Profile parse(JsonReader reply) throws IOException {
        Map<String, String> members = new HashMap<>();
        for (reply.beginObject(); reply.nextMember(); ) {
            String name = reply.name();
            if (reply.peek() == JsonToken.STRING) {
                members.put(name, reply.readString());
            } else {
                reply.skipValue();
            }
        }
        if (members.containsKey("error") && !members.get("error").equals("unknown method")) {
            throw new IOException(members.get("error"));
        }
        return Profile.decode(members.getOrDefault("result", ""));
    }
}
