package dev.understudy.serve.readiness;

import dev.understudy.data.json.JsonReader;
import dev.understudy.data.json.JsonWriter;
import dev.understudy.net.socket.Remote;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.Function;

/**
 * What a server offers to the clients of another.
 *
 * @param remotes as configured, because a floating address is bound only on the active server
 * @param databases all but the standalone ones, whose contents no other server has
 * @param authorities the CAs that it trusts
 * @param revoked equal on servers whose revocation lists name the same certificates
 * @param administrators the names of the certificates that have all rights on every TLS remote; empty if the remote decides
 */
public record Offer(List<OpenRemote> remotes, List<String> databases, List<Authority> authorities, long revoked, List<String> administrators) {
    /**
     * A remote for clients.
     *
     * @param origin the {@code db:} remote that names it; empty if it is configured directly
     * @param kind its direction and transport
     * @param place its port, without the host's own address; or else its target
     * @param role empty for none
     */
    public record OpenRemote(String target, String origin, String kind, String place, boolean isReadOnly, String role) {
        public static OpenRemote of(Remote remote, String origin, boolean isReadOnly, String role) {
            String place = remote.direction() == Remote.Direction.PASSIVE && remote.place() instanceof Remote.PortPlace port ? Integer.toString(port.port())
                    : remote.text();
            return new OpenRemote(remote.text(), origin, word(remote.direction()) + " " + word(remote.transport()), place, isReadOnly, role);
        }

        boolean uses(Remote.Transport transport) {
            return kind.endsWith(" " + word(transport));
        }

        boolean isAt(OpenRemote other) {
            return kind.equals(other.kind) && place.equals(other.place);
        }

        String rights() {
            return (isReadOnly ? "read-only" : "writable") + (role.isEmpty() ? " without a role" : " with the role " + role);
        }

        private static String word(Enum<?> constant) {
            return constant.name().toLowerCase(Locale.ROOT);
        }
    }

    /** Hashes of a CA's name and key. A renewal changes neither. */
    public record Authority(long name, long key) {}

    /** Whether a client on another host could connect. */
    public boolean hasNetworkRemote() {
        return remotes.stream().anyMatch(remote -> !remote.uses(Remote.Transport.UNIX));
    }

    /** An array. A later release may append elements to it, and to those of its remotes and authorities. */
    String encode() {
        JsonWriter out = new JsonWriter().beginArray().beginArray();
        remotes.forEach(remote -> out.beginArray().value(remote.target).value(remote.origin).value(remote.kind).value(remote.place)
                .value(remote.isReadOnly).value(remote.role).endArray());
        out.endArray().beginArray();
        databases.forEach(out::value);
        out.endArray().beginArray();
        authorities.forEach(authority -> out.beginArray().value(authority.name).value(authority.key).endArray());
        out.endArray().value(revoked).beginArray();
        administrators.forEach(out::value);
        return new String(out.endArray().endArray().toByteArray(), StandardCharsets.UTF_8);
    }

    static Offer decode(String text) {
        return tuple(new JsonReader(text.getBytes(StandardCharsets.UTF_8)), in -> new Offer(list(next(in), Offer::readRemote),
                list(next(in), JsonReader::readString), list(next(in), Offer::readAuthority), next(in).readLong(), list(next(in), JsonReader::readString)));
    }

    private static OpenRemote readRemote(JsonReader array) {
        return tuple(array, in -> new OpenRemote(next(in).readString(), next(in).readString(), next(in).readString(), next(in).readString(),
                next(in).readBoolean(), next(in).readString()));
    }

    private static Authority readAuthority(JsonReader array) {
        return tuple(array, in -> new Authority(next(in).readLong(), next(in).readLong()));
    }

    private static <T> T tuple(JsonReader in, Function<JsonReader, T> elements) {
        in.beginArray();
        T known = elements.apply(in);
        while (in.nextElement()) {
            in.skipValue();
        }
        return known;
    }

    private static <T> List<T> list(JsonReader in, Function<JsonReader, T> element) {
        List<T> list = new ArrayList<>();
        for (in.beginArray(); in.nextElement(); ) {
            list.add(element.apply(in));
        }
        return list;
    }

    private static JsonReader next(JsonReader array) {
        array.nextElement();
        return array;
    }
}
