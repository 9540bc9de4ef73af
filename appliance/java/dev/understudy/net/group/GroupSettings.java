package dev.understudy.net.group;

import java.nio.file.Path;
import java.util.List;

/**
 * What a server is told about its group.
 *
 * @param name this server's name, one of the members
 * @param members all members, this one too, in the order in which the operator lists them
 * @param secret the file that holds what all members know and nobody else
 */
public record GroupSettings(String name, List<MemberAddress> members, Path secret) {
    public GroupSettings {
        members = List.copyOf(members);
    }

    /**
     * Settings from the words of the options.
     *
     * @param list as in {@link MemberAddress#parse}
     * @throws GroupException when these cannot be the settings of a group
     */
    public static GroupSettings of(String name, String list, Path secret) throws GroupException {
        List<MemberAddress> members = MemberAddress.parse(list);
        if (members.stream().noneMatch(member -> member.name().equals(name))) {
            throw new GroupException("this server, " + name + ", is not among the members " + list + "; check --server-name");
        }
        if (secret == null) {
            throw new GroupException("a group needs a secret file; specify --group-secret=FILE");
        }
        return new GroupSettings(name, members, secret);
    }

    /** All members in the words of the option. */
    List<String> list() {
        return members.stream().map(MemberAddress::toString).toList();
    }

    public List<MemberAddress> others() {
        return members.stream().filter(member -> !member.name().equals(name)).toList();
    }

    /** This server's own entry. */
    public MemberAddress own() {
        return members.stream().filter(member -> member.name().equals(name)).findFirst().orElseThrow();
    }
}
