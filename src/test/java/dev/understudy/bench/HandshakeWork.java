package dev.understudy.bench;

import dev.understudy.support.Certificates;
import dev.understudy.support.Endpoint;
import dev.understudy.support.pair.Ports;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;

/** What a server meets when it takes over: clients connect by TLS, with RSA keys as OVN's are, and begin to monitor. Each round has a new server. */
record HandshakeWork(String name) implements Work {
    private static final int CLIENTS = 1_000;
    private static final int AT_ONCE = 16;
    private static final int READ_BYTES = 16 << 10;
    /** The compilers are still busy for a moment when a start ends. */
    private static final int SETTLE_MS = 3_000;
    private static final List<String> REQUESTS = List.of("'get_schema','params':['_Server']", "'monitor_cond','params':['_Server',1,{'Database':[{}]}]",
            "'monitor_cond_since','params':['Bench',2,{'Port':[{}],'Switch':[{}],'Datapath':[{}],'Flow':[{}]},'00000000-0000-0000-0000-000000000000']",
            "'set_db_change_aware','params':[true]");

    private String label() {
        return "1,000 clients connect by TLS and monitor, at a server that has just started";
    }

    private Figure time() {
        return Figure.lower(label(), "until the last has its answers", "s").goalOfPeer(1);
    }

    private Figure cpu() {
        return Figure.lower(label(), "server CPU", "s");
    }

    @Override
    public List<Figure> figures() {
        return List.of(time(), cpu());
    }

    @Override
    public double roundsLimitSeconds() {
        return 3 * ROUNDS_LIMIT_SECONDS;
    }

    @Override
    public Stand open(ServerKind kind, Path directory) throws IOException {
        SeedFile.EMPTY.write(directory.resolve("db"));
        Certificates certificates = Certificates.makeWithRsa(directory);
        // The generator warms up on a server that is not measured.
        round(kind, directory, certificates, (figure, value) -> { });
        return sample -> round(kind, directory, certificates, sample);
    }

    private void round(ServerKind kind, Path directory, Certificates certificates, Sample sample) throws IOException {
        Endpoint.Tls endpoint = new Endpoint.Tls(Ports.free(), certificates);
        List<String> options = new ArrayList<>(certificates.options("server"));
        options.add("--remote=" + endpoint.passive());
        Queue<Socket> sockets = new ConcurrentLinkedQueue<>();
        try (MeasuredServer server = MeasuredServer.start(kind, directory, options.toArray(String[]::new))) {
            Pause.millis(SETTLE_MS);
            SSLContext context = certificates.context("client");
            double cpuMicros = server.figures().cpuMicros();
            long startNs = System.nanoTime();
            all(() -> sockets.add(connect(context, endpoint.port())));
            sample.record(time(), (System.nanoTime() - startNs) / 1e9);
            sample.record(cpu(), (server.figures().cpuMicros() - cpuMicros) / 1e6);
        } finally {
            for (Socket socket : sockets) {
                socket.close();
            }
        }
    }

    private static void all(Callable<Boolean> client) throws IOException {
        try (ExecutorService threads = Executors.newFixedThreadPool(AT_ONCE)) {
            for (Future<Boolean> one : threads.invokeAll(Collections.nCopies(CLIENTS, client))) {
                one.get();
            }
        } catch (ExecutionException | InterruptedException e) {
            throw new IOException("a client was not served", e);
        }
    }

    private static Socket connect(SSLContext context, int port) throws IOException {
        SSLSocket socket = (SSLSocket) context.getSocketFactory().createSocket(InetAddress.getLoopbackAddress(), port);
        // Both servers shall calculate the same, whatever their libraries prefer.
        SSLParameters parameters = socket.getSSLParameters();
        parameters.setNamedGroups(new String[] {"x25519"});
        socket.setSSLParameters(parameters);
        socket.setTcpNoDelay(true);
        Framer framer = new Framer();
        byte[] bytes = new byte[READ_BYTES];
        for (String request : REQUESTS) {
            socket.getOutputStream().write(("{'id':1,'method':" + request + "}").replace('\'', '"').getBytes(StandardCharsets.UTF_8));
            awaitReply(socket.getInputStream(), framer, bytes);
        }
        return socket;
    }

    private static void awaitReply(InputStream input, Framer framer, byte[] bytes) throws IOException {
        for (int end = -1; end < 0; ) {
            int length = input.read(bytes);
            if (length < 0) {
                throw new IOException("the server closed the connection");
            }
            end = framer.next(bytes, 0, length);
        }
        if (framer.arrival() == Arrival.FAILURE) {
            throw new IOException("the server answered an error");
        }
    }
}
