package dev.understudy.net.group;

import java.util.List;

/**
 * A group of which only the members are asked.
 *
 * @param self the name of this server
 */
public record ToldMembers(String self, List<Member> members) implements GroupView {
    /** A member that tells of one database. */
    public static Member member(String name, boolean isSelf, Presence presence, DatabaseReport report) {
        return new Member(new MemberAddress(name, name, 1), isSelf, presence, 0, new Publication(List.of(), "external", List.of(report)), 0);
    }

    @Override
    public Member member(String name) {
        return members.stream().filter(member -> member.name().equals(name)).findFirst().orElse(null);
    }

    @Override
    public ActiveServer active(String database) {
        return null;
    }

    @Override
    public void listen(GroupListener listener) {
    }
}
