package dev.understudy.pair.host;

import dev.understudy.net.group.ActiveServer;
import dev.understudy.net.group.DatabaseReport;
import dev.understudy.net.group.Group;
import dev.understudy.net.group.GroupException;
import dev.understudy.net.group.GroupListener;
import dev.understudy.net.group.GroupView;
import dev.understudy.net.group.Member;
import dev.understudy.net.group.MemberAddress;
import dev.understudy.pair.peering.Membership;
import dev.understudy.serve.configuration.AdministrationException;
import dev.understudy.serve.configuration.FailoverSettings;
import dev.understudy.serve.role.ServerId;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.function.Supplier;

/** This server's membership in its group, if it was told of one. Any thread may call. */
final class GroupMembership implements Membership, AutoCloseable {
    /** Of a server that is in no group. */
    static final GroupMembership NONE = new GroupMembership(FailoverSettings.DEFAULT, null);

    private final FailoverSettings settings;
    private final Group group;

    private GroupMembership(FailoverSettings settings, Group group) {
        this.settings = settings;
        this.group = group;
    }

    /**
     * Joins the group, if there is one: without one nothing of it is loaded.
     *
     * @param remotes where others can follow this server, given its address in the group
     * @param reports how this server's databases stand; must not wait
     * @param follow is told where the active server of a database can be reached, best first, if it is another one; empty when it has published none
     * @throws AdministrationException when this server cannot be a member
     */
    static GroupMembership join(FailoverSettings settings, Function<MemberAddress, List<String>> remotes,
            Supplier<List<DatabaseReport>> reports, BiConsumer<String, List<String>> follow) {
        if (settings.group() == null) {
            return NONE;
        }
        try {
            Group group = Group.open(settings.group(), () -> GroupReports.publication(settings, remotes, reports.get()));
            group.listen(new ActiveRemotes(group, follow));
            return new GroupMembership(settings, group);
        } catch (GroupException e) {
            throw new AdministrationException("--group: " + e.getMessage());
        }
    }

    /** Reports the remotes that another active server has published. Until its first publication they are unknown, not missing. */
    private record ActiveRemotes(GroupView group, BiConsumer<String, List<String>> follow) implements GroupListener {
        @Override
        public void activeChanged(String database, ActiveServer active) {
            Member member = group.member(active.name());
            if (member != null && !member.isSelf() && member.publishedMs() > 0) {
                follow.accept(database, member.publication().remotes());
            }
        }

        /** A first publication without remotes leaves the {@link ActiveServer} as it was, so only this method sees it. */
        @Override
        public void changed(Member member) {
            if (member.publication().remotes().isEmpty()) {
                for (DatabaseReport report : member.publication().databases()) {
                    ActiveServer active = group.active(report.database());
                    if (active != null && active.name().equals(member.name())) {
                        activeChanged(report.database(), active);
                    }
                }
            }
        }
    }

    /** The members, or null when there is no group. */
    Group view() {
        return group;
    }

    /** A role or a state has changed: the others hear of it soon. */
    void changed() {
        if (group != null) {
            group.publish();
        }
    }

    /** As {@link Group#stir}. */
    void stir() {
        if (group != null) {
            group.stir();
        }
    }

    @Override
    public boolean isNamed(ServerId server) {
        return group != null && group.member(server.name()) != null;
    }

    @Override
    public boolean isClosed() {
        return settings.group() != null;
    }

    @Override
    public String proof(String challenge, String text) {
        return group == null ? null : group.proof(challenge, text);
    }

    @Override
    public boolean accepts(String proof, String challenge, String text) {
        return group != null && group.accepts(proof, challenge, text);
    }

    /** As {@link Group#leave}. */
    void leave() {
        if (group != null) {
            group.leave();
        }
    }

    @Override
    public void close() {
        if (group != null) {
            group.close();
        }
    }
}
