package dev.understudy.net.group;

import dev.understudy.net.rpc.Address;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * A member as the list of members names it.
 *
 * @param name the name of the server
 * @param host a name or an address, an IPv6 address without brackets
 * @param port the TCP port that it listens on for other members
 */
public record MemberAddress(String name, String host, int port) {
    /** More members than this are a mistake: every one speaks to every other. */
    public static final int MEMBERS_LIMIT = 16;
    /** No name is longer, counted in UTF-8. */
    public static final int NAME_LIMIT_BYTES = 64;

    private static final int PORT_MAX = 65_535;
    private static final String RESERVED = "group";

    /**
     * Reads {@code NAME=HOST:PORT[,NAME=HOST:PORT...]}.
     *
     * @throws GroupException when it is something else; the message names the part
     */
    public static List<MemberAddress> parse(String text) throws GroupException {
        Map<String, MemberAddress> members = new LinkedHashMap<>();
        Map<String, String> places = new LinkedHashMap<>();
        for (String part : text.split(",", -1)) {
            MemberAddress member = parseOne(part.strip());
            if (members.putIfAbsent(member.name(), member) != null) {
                throw new GroupException("member " + member.name() + " is listed twice");
            }
            String other = places.putIfAbsent(member.place(), member.name());
            if (other != null) {
                throw new GroupException("members " + other + " and " + member.name() + " have the same address " + member.place());
            }
        }
        if (members.size() > MEMBERS_LIMIT) {
            throw new GroupException("the group has " + members.size() + " members, but the limit is " + MEMBERS_LIMIT);
        }
        return new ArrayList<>(members.values());
    }

    private static MemberAddress parseOne(String part) throws GroupException {
        int equals = part.indexOf('=');
        int colon = part.lastIndexOf(':');
        if (equals < 1 || colon < equals + 2) {
            throw new GroupException("\"" + part + "\" is not NAME=HOST:PORT");
        }
        String name = part.substring(0, equals);
        String host = part.substring(equals + 1, colon);
        if (host.startsWith("[") && host.endsWith("]")) {
            host = host.substring(1, host.length() - 1);
        } else if (host.matches("p?(tcp|ssl):.*")) {
            throw new GroupException("\"" + part + "\" is not NAME=HOST:PORT; leave out \"" + host.substring(0, host.indexOf(':') + 1) + "\"");
        } else if (host.indexOf(':') >= 0) {
            throw new GroupException("\"" + part + "\": an IPv6 address must be in brackets, as in NAME=[ADDRESS]:PORT");
        }
        if (name.equals(RESERVED)) {
            throw new GroupException("\"" + name + "\" cannot be a member's name: it is a reserved word in --sync-from");
        }
        checkName(name);
        return new MemberAddress(name, host, port(part, part.substring(colon + 1)));
    }

    private static int port(String part, String digits) throws GroupException {
        try {
            int port = Integer.parseInt(digits);
            if (port >= 1 && port <= PORT_MAX) {
                return port;
            }
        } catch (NumberFormatException noNumber) {
            // Said below.
        }
        throw new GroupException("\"" + part + "\": \"" + digits + "\" is not a port");
    }

    /** Whether a member can have this name. Names go into logs, tables and file names. */
    public static boolean isName(String name) {
        return !name.isEmpty() && name.length() <= NAME_LIMIT_BYTES && name.chars().allMatch(MemberAddress::isNameCharacter);
    }

    private static void checkName(String name) throws GroupException {
        if (!isName(name)) {
            throw new GroupException("\"" + name + "\" cannot be a member's name: use at most " + NAME_LIMIT_BYTES
                    + " letters, digits, dots, hyphens and underscores");
        }
    }

    private static boolean isNameCharacter(int c) {
        return c >= 'a' && c <= 'z' || c >= 'A' && c <= 'Z' || c >= '0' && c <= '9' || c == '.' || c == '-' || c == '_';
    }

    Address address() {
        return new Address("tcp:" + place());
    }

    /** HOST:PORT. */
    public String place() {
        return place(port);
    }

    /** HOST:PORT for another port there. */
    public String place(int port) {
        return (host.indexOf(':') >= 0 ? "[" + host + "]" : host) + ":" + port;
    }

    @Override
    public String toString() {
        return name + "=" + place();
    }
}
