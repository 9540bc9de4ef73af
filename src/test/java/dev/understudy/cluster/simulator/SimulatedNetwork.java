package dev.understudy.cluster.simulator;

import dev.understudy.net.rpc.Address;
import dev.understudy.net.rpc.Call;
import dev.understudy.net.rpc.Credentials;
import dev.understudy.net.rpc.Network;
import dev.understudy.net.rpc.RefusedCallException;
import dev.understudy.net.rpc.Responder;
import java.io.EOFException;
import java.io.IOException;
import java.net.ConnectException;
import java.net.SocketTimeoutException;
import java.nio.channels.ClosedChannelException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.regex.Pattern;

/** Carries the members' calls in memory, and applies faults to them. An address is {@code unix:DATABASE-NODE}, perhaps with a suffix. Thread-safe. */
final class SimulatedNetwork {

    /** How soon a caller notices that its request or the answer is lost. */
    private static final int LOSS_MS = 150;
    private static final int DELAY_MS = 400;
    private static final int LAG_MESSAGES = 8;

    enum Fault {
        DROP, DROP_ANSWER, DELAY, DELAY_ANSWER,
        /** The caller gives up, and the request arrives at its release. */
        HOLD,
        /** The request arrives now, and again at its release. */
        DUPLICATE
    }

    /** @param text starts with {@code SENDER>DATABASE-RECIPIENT CALL} */
    private record Message(String address, Call call, byte[] request, String text) {}

    /** @param left how many more messages it hits */
    private record Rule(Fault fault, Pattern messages, AtomicInteger left) {}

    private final Trace trace;
    private final RaftChecker checker;
    private final ExecutorService threads;
    private final Map<String, Host.Port> ports = new ConcurrentHashMap<>();
    private final Map<String, String> routes = new ConcurrentHashMap<>();
    private final List<Rule> rules = new CopyOnWriteArrayList<>();
    private final List<Message> held = new CopyOnWriteArrayList<>();
    private final List<Consumer<String>> observers = new CopyOnWriteArrayList<>();

    SimulatedNetwork(Trace trace, ExecutorService threads) {
        this.trace = trace;
        this.checker = new RaftChecker(trace);
        this.threads = threads;
    }

    /** Lets a server on an old file replicate a log that contradicts what was committed so far. */
    void forgetHistory() {
        checker.forget();
    }

    /** Lets a member that has lost its vote cast another in the same term. */
    void forgetVotes(String member) {
        checker.forgetVotes(member);
    }

    /** Applies a fault to the next messages whose line in the trace contains a pattern. */
    void inject(Fault fault, String pattern, int count) {
        trace.add("-- " + fault + " " + count + " of " + pattern);
        rules.add(new Rule(fault, Pattern.compile(pattern), new AtomicInteger(count)));
    }

    /** Applies a fault to the next entries for an address, so that its member lags although it hears from the leader. */
    void lag(Fault fault, String address) {
        inject(fault, ">" + address.substring("unix:".length()) + " APPEND.*entries", LAG_MESSAGES);
    }

    /** Drops everything between some nodes and all others. */
    void isolate(String nodes) {
        isolate(nodes, Fault.DROP);
    }

    void isolate(String nodes, Fault fault) {
        inject(fault, "^[%1$s]>.-[^%1$s]|^[^%1$s]>.-[%1$s]".formatted(nodes), Integer.MAX_VALUE);
    }

    /** New connections to an address reach another one. */
    void misroute(String address, String to) {
        routes.put(address, to);
    }

    /** Shows each answered request to an observer, before its caller gets the answer. */
    void observe(Consumer<String> observer) {
        observers.add(observer);
    }

    /** Ends all faults. Held messages stay held, and connections stay where they lead. */
    void heal() {
        rules.clear();
        routes.clear();
    }

    int heldCount() {
        return held.size();
    }

    /** Delivers a held message to the server that has its address now. */
    Future<?> release(int number) {
        Message message = held.remove(number);
        Host.Port port = ports.get(message.address);
        return port == null ? CompletableFuture.completedFuture(null) : port.deliver(message, "LATE ").exceptionally(_ -> null);
    }

    void releaseSome(Random random) {
        for (int left = random.nextInt(heldCount() / 2 + 1); left > 0; left--) {
            release(random.nextInt(heldCount()));
        }
    }

    /** Delivers the held messages, except for so many of the oldest. */
    void releaseAllBut(int kept) {
        while (heldCount() > kept) {
            release(kept);
        }
    }

    private Fault faultOf(Message message) {
        return rules.stream().filter(rule -> rule.left.get() > 0 && rule.messages.matcher(message.text).find() && rule.left.getAndDecrement() > 0)
                .map(Rule::fault).findFirst().orElse(null);
    }

    private static String database(String address) {
        return address.substring("unix:".length(), address.indexOf('-'));
    }

    /** The network as one process sees it. */
    final class Host implements Network {
        private final String node;
        private volatile boolean isDead;

        Host(String node) {
            this.node = node;
        }

        void kill() {
            isDead = true;
            ports.values().stream().filter(port -> port.host() == this).forEach(Port::close);
        }

        @Override
        public Listener listener(Address address, Path runDirectory, Credentials credentials, Responder responder) {
            return new Port(address.text(), responder);
        }

        @Override
        public Peer peer(Address address, Path runDirectory, Credentials credentials) {
            return new Connection(address.text());
        }

        private final class Port implements Listener {
            private final String address;
            private final Responder responder;

            Port(String address, Responder responder) {
                this.address = address;
                this.responder = responder;
            }

            Host host() {
                return Host.this;
            }

            boolean isOpen() {
                return !isDead && ports.get(address) == this;
            }

            CompletableFuture<byte[]> deliver(Message message, String remark) {
                CompletableFuture<byte[]> result = new CompletableFuture<>();
                threads.execute(() -> responder.around(message.call, () -> {
                    try {
                        byte[] answer = responder.answer(message.call, message.request).get(message.call.silenceLimitMs(), TimeUnit.MILLISECONDS);
                        if (!isOpen()) {
                            throw new ClosedChannelException();
                        }
                        String line = message.text + " => " + checker.answered(database(address), message.call, message.request, answer);
                        trace.add(remark + line);
                        observers.forEach(observer -> observer.accept(line));
                        result.complete(answer);
                    } catch (IOException | RuntimeException | ExecutionException | TimeoutException | InterruptedException e) {
                        trace.add(remark + message.text + " => " + e);
                        result.completeExceptionally(isOpen() ? new RefusedCallException(String.valueOf(e.getMessage())) : new EOFException());
                    }
                }));
                return result;
            }

            @Override
            public void open() {
                ports.compute(address, (_, present) -> isDead ? present : this);
            }

            @Override
            public void close() {
                if (ports.remove(address, this)) {
                    ports.values().forEach(other -> threads.execute(other.responder::leaderDisconnected));
                }
            }
        }

        /** Like a socket, it stays with the server that it has reached. */
        private final class Connection implements Peer {
            private final String address;
            private volatile Port connected;
            private volatile boolean isClosed;

            Connection(String address) {
                this.address = address;
            }

            @Override
            public byte[] call(Call call, byte[] request, Runnable meanwhile) throws IOException {
                Port last = connected;
                Port port = last != null && last.isOpen() ? last : resolve();
                connected = port;
                if (port == null || isClosed || isDead) {
                    throw new ConnectException("Connection refused");
                }
                String text = node + ">" + port.address.substring("unix:".length()) + " " + checker.sent(database(address), call, request);
                try {
                    return exchange(port, new Message(port.address, call, request, text), meanwhile);
                } catch (ExecutionException e) {
                    throw (IOException) e.getCause();
                } catch (InterruptedException e) {
                    Thread.currentThread().interrupt();
                    throw new IOException(e);
                }
            }

            private byte[] exchange(Port port, Message message, Runnable meanwhile) throws IOException, ExecutionException, InterruptedException {
                Fault fault = faultOf(message);
                if (fault != null) {
                    trace.add(fault + " " + message.text);
                }
                if (fault == Fault.HOLD || fault == Fault.DUPLICATE) {
                    held.add(message);
                } else if (fault == Fault.DELAY) {
                    Thread.sleep(DELAY_MS);
                }
                Future<byte[]> answer = fault == Fault.DROP || fault == Fault.HOLD || !port.isOpen() ? null : port.deliver(message, "");
                meanwhile.run();
                if (answer == null || fault == Fault.DROP_ANSWER) {
                    Thread.sleep(LOSS_MS);
                    connected = null;
                    throw new SocketTimeoutException(address + " does not answer");
                } else if (fault == Fault.DELAY_ANSWER) {
                    Thread.sleep(DELAY_MS);
                }
                return answer.get();
            }

            private Port resolve() {
                return ports.get(routes.getOrDefault(address, address));
            }

            @Override
            public boolean isRefused() {
                return resolve() == null;
            }

            @Override
            public void closeIdle() {
                connected = null;
            }

            @Override
            public void close() {
                isClosed = true;
            }
        }
    }
}
