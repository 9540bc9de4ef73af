package dev.understudy.pair.peering;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.understudy.data.json.JsonWriter;
import dev.understudy.net.tls.TlsSettings;
import dev.understudy.net.wire.CloseReason;
import dev.understudy.net.wire.Connection;
import dev.understudy.net.wire.ConnectionHandler;
import dev.understudy.net.wire.JsonRpcMessage;
import dev.understudy.pair.protocol.Ancestry;
import dev.understudy.pair.protocol.Message;
import dev.understudy.serve.role.Epoch;
import dev.understudy.serve.role.Register;
import dev.understudy.serve.role.ServerId;
import dev.understudy.store.record.HashChain;
import dev.understudy.store.record.LogRecord;
import dev.understudy.store.record.Position;
import dev.understudy.support.Certificates;
import java.lang.reflect.RecordComponent;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Who connects to a pair says whatever servers can say to each other, under any name, and changes nothing. */
class PretendersTest {
    private static final String UNKNOWN = "x";

    @TempDir
    Path directory;

    /** A group of the servers "a" and "b", with a secret. */
    static Membership group(String secret) {
        return new Membership() {
            @Override
            public boolean isNamed(ServerId server) {
                return Set.of("a", "b").contains(server.name());
            }

            @Override
            public boolean isClosed() {
                return true;
            }

            @Override
            public String proof(String challenge, String text) {
                return secret + challenge + text;
            }

            @Override
            public boolean accepts(String proof, String challenge, String text) {
                return proof.equals(proof(challenge, text));
            }
        };
    }

    /** Somebody with a connection, who tells a name and perhaps more that is not its own. */
    private static final class Stranger implements ConnectionHandler {
        final List<String> heard = new CopyOnWriteArrayList<>();
        volatile Connection connection;

        @Override
        public void onMessage(Connection from, JsonRpcMessage message) {
            heard.add(new String(message.text(), StandardCharsets.UTF_8));
            if (PeerMethod.CHALLENGE.equals(message.method())) {
                say(PeerMethod.PROOF, "\"a guess\"");
            }
        }

        @Override
        public void onClosed(Connection from, CloseReason reason) {
            heard.add("closed");
        }

        void say(String method, String params) {
            connection.send(("{\"id\":null,\"method\":\"" + method + "\",\"params\":[" + params + "]}").getBytes(StandardCharsets.UTF_8));
        }

        boolean hasHeard(String text) {
            return heard.stream().anyMatch(one -> one.contains(text));
        }
    }

    /** Says hello as a server of that name, with everything that whoever asks can learn of the true one. */
    private static Stranger connect(Site to, Site from, Site pretended, String name, String role) {
        Stranger stranger = new Stranger();
        from.raw(to, connection -> {
            stranger.connection = connection;
            return stranger;
        });
        Site.await("connected", () -> stranger.connection != null);
        Hello truth = pretended.peers.describe(List.of(Site.DATABASE), false);
        Hello.Described there = truth.databases().get(Site.DATABASE);
        JsonWriter hello = new JsonWriter();
        new Hello(truth.protocol(), new ServerId(name), truth.instance(), "a guess", truth.fingerprint(), truth.partners(), Map.of(Site.DATABASE,
                new Hello.Described(there.position(), there.schema(), there.version(), new Epoch(99, new ServerId(name)), role, null))).write(hello);
        stranger.connection.send(("{\"id\":1,\"method\":\"understudy.hello\",\"params\":[" + new String(hello.toByteArray(), StandardCharsets.UTF_8) + "]}")
                .getBytes(StandardCharsets.UTF_8));
        Site.await("hello is answered", () -> stranger.hasHeard("\"id\":1"));
        return stranger;
    }

    /** All messages of one kind that can be made of some values. */
    private static List<Message> messages(Class<?> kind, List<Epoch> epochs, Position last, boolean isOnlyReplica) throws ReflectiveOperationException {
        List<Object[]> all = new ArrayList<>();
        all.add(new Object[0]);
        RecordComponent[] components = kind.getRecordComponents();
        for (RecordComponent component : components) {
            List<Object[]> longer = new ArrayList<>();
            for (Object[] before : all) {
                for (Object value : values(component, epochs, last, isOnlyReplica)) {
                    Object[] arguments = java.util.Arrays.copyOf(before, before.length + 1);
                    arguments[before.length] = value;
                    longer.add(arguments);
                }
            }
            all = longer;
        }
        Class<?>[] types = java.util.Arrays.stream(components).map(RecordComponent::getType).toArray(Class<?>[]::new);
        List<Message> messages = new ArrayList<>();
        for (Object[] arguments : all) {
            var constructor = kind.getDeclaredConstructor(types);
            messages.add((Message) constructor.newInstance(arguments));
        }
        return messages;
    }

    private static List<?> values(RecordComponent component, List<Epoch> epochs, Position last, boolean isOnlyReplica) {
        Class<?> type = component.getType();
        if (type == Epoch.class) {
            return epochs;
        } else if (type == long.class) {
            return List.of(0L, last.index() + 1);
        } else if (type == boolean.class) {
            return component.getName().equals("replica") && isOnlyReplica ? List.of(true) : List.of(true, false);
        } else if (type == Position.class) {
            return List.of(last, Site.start(1, 0), new Position(last.lineage(), last.index() + 9, last.lineage()));
        } else if (type == Register.class) {
            return epochs.stream().filter(epoch -> epoch.number() > 0)
                    .map(epoch -> new Register(99, epoch, new TreeSet<>(Set.of(epoch.active())), null)).toList();
        } else if (type == List.class && component.getGenericType().getTypeName().contains("LogEntry")) {
            byte[] text = "{\"T\":{\"forged\":1}}".getBytes(StandardCharsets.UTF_8);
            LogRecord record = new HashChain(last).next(text, 0, text.length);
            return List.of(List.of(record));
        } else if (type == List.class && component.getGenericType().getTypeName().contains("Branch")) {
            return List.of(List.of(new Ancestry.Branch(epochs.getLast(), 0, 1, Ancestry.Basis.LOSSY)));
        } else if (type == List.class) {
            return List.of(List.of(last), List.of(Site.start(1, 0)));
        } else if (type == Object.class) {
            return List.of("contents");
        }
        throw new AssertionError("give values for " + component + " here, so that strangers say that, too");
    }

    private static void say(Stranger stranger, Message message, Site a) {
        if (message instanceof Message.Contents contents) {
            String epoch = new String(MessageWriter.epoch(new JsonWriter(), contents.epoch()).toByteArray(), StandardCharsets.UTF_8);
            String at = new String(MessageWriter.position(new JsonWriter(), contents.at()).toByteArray(), StandardCharsets.UTF_8);
            String schema = new String(a.find(Site.DATABASE).schema().text(), StandardCharsets.UTF_8);
            stranger.say(PeerMethod.CONTENTS, "\"D\",1," + epoch + "," + at + "," + schema + ",0");
            stranger.say(PeerMethod.ROWS, "\"D\",1,{}");
            stranger.say(PeerMethod.CONTENTS_END, "\"D\",1,1");
            stranger.say(PeerMethod.TAKEN, "\"D\",1,1");
        } else {
            stranger.connection.send(MessageWriter.text(Site.DATABASE, message));
        }
    }

    private static void assertUnchanged(Site a, Site b, String after) {
        assertTrue(a.isActive(), after + ": " + a.participation.roleStatus());
        assertEquals("backup", b.role(), after);
        for (Site one : List.of(a, b)) {
            assertEquals(1, one.participation.roleStatus().epoch().number(), after);
            assertTrue(one.hasInSync("a") && one.hasInSync("b"), after + ": " + one.participation.roleStatus());
            assertEquals(0, one.copy.discarded + one.copy.installed, after);
        }
    }

    /** By what the two of a pair know each other, beside their addresses. */
    private enum Proof {
        KEY, SECRET, CERTIFICATE
    }

    /** What a server needs for TLS when it is told what its like have in their certificates. */
    private static TlsSettings secured(Certificates certificates, String name) {
        certificates.sign(name);
        return new TlsSettings(certificates.key(name), certificates.certificate(name), new TlsSettings.TrustFile(certificates.authority()), null, null, null,
                null, null, "a,b,c", null);
    }

    @ParameterizedTest
    @EnumSource(Proof.class)
    void nothingChangesWhateverTheySay(Proof proof) throws Exception {
        try (Site a = Site.active(directory, "a"); Site b = Site.backup(directory, "b"); Site elsewhere = Site.backup(directory, UNKNOWN)) {
            if (proof == Proof.SECRET) {
                a.membership = group("secret");
                b.membership = group("secret");
            } else if (proof == Proof.CERTIFICATE) {
                Certificates certificates = Certificates.make(directory);
                for (Site one : List.of(a, b, elsewhere)) {
                    one.secure(secured(certificates, one.name));
                }
            }
            b.dial(a);
            a.dial(b);
            Site.await("b in sync", () -> a.isActive() && a.hasInSync("b") && b.hasInSync("b") && a.peers.routes().links().size() == 2);
            a.copy.write("{\"T\":{\"1\":1}}");
            for (Site target : List.of(a, b)) {
                for (String name : List.of("a", "b", UNKNOWN)) {
                    if (!name.equals(target.name)) {
                        sayAll(target, name.equals(a.name) ? a : b, name, elsewhere, proof == Proof.KEY);
                        assertUnchanged(a, b, name + " at " + target.name);
                    }
                }
            }
            a.copy.write("{\"T\":{\"2\":2}}");
            Site.await("both go on", () -> a.copy.released == a.copy.last().index() && b.copy.last().equals(a.copy.last()));
            assertEquals(a.copy.texts(), b.copy.texts());
            assertUnchanged(a, b, "at the end");
        }
    }

    /** It was promoted while the two could not speak, and has lost the key by which it was known. */
    @Test
    void aCertificateProvesWhoSomebodyIs() throws Exception {
        Certificates certificates = Certificates.make(directory);
        try (Site a = Site.active(directory, "a").secure(secured(certificates, "a")); Site b = Site.backup(directory, "b").secure(secured(certificates, "b"));
                Site c = Site.backup(directory, "c").secure(secured(certificates, "b"))) {
            AutoCloseable connection = b.dial(a);
            Site.await("b in sync", () -> a.isActive() && a.hasInSync("b") && b.hasInSync("b"));
            connection.close();
            Site.await("a goes on without b", () -> !a.hasInSync("b"));
            c.dial(a);
            Site.await("c is told whose certificate it has", () -> c.troubles.stream().anyMatch(trouble -> trouble.contains("certificate for b")));
            Site.outcome(b.participation.promote(true, "test"));
            b.key = "another";
            b.dial(a);
            Site.await("a gives way", () -> a.role().equals("backup"));
        }
    }

    /** @param isOpen whether whoever may write may become a backup, which is then one under a name of its own and not said here */
    private static void sayAll(Site target, Site pretended, String name, Site elsewhere, boolean isOpen) throws Exception {
        List<Epoch> epochs = List.of(new Epoch(99, new ServerId(name)), new Epoch(99, new ServerId("a")), new Epoch(1, new ServerId("a")), Epoch.NONE);
        for (String role : List.of("replica", "backup", "active")) {
            for (Class<?> kind : Message.class.getPermittedSubclasses()) {
                Stranger stranger = connect(target, elsewhere, pretended, name, role);
                if (stranger.hasHeard("\"error\":\"")) {
                    break;
                }
                for (Message message : messages(kind, epochs, target.copy.last(), isOpen && name.equals(UNKNOWN))) {
                    say(stranger, message, target);
                }
                stranger.say("understudy.unheard_of", "\"D\",[99,\"" + name + "\"]");
                Site.await("all of it was read", () -> stranger.hasHeard("closed"));
            }
        }
    }
}
