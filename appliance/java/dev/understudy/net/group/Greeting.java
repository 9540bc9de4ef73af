package dev.understudy.net.group;

import java.util.List;

/**
 * The request of each call that the group itself makes.
 *
 * @param name the caller's
 * @param run differs with each start of the caller
 * @param members the caller's {@code --group}
 * @param recipient the member that the caller expects at the address
 */
record Greeting(String name, long run, List<String> members, String recipient) {
    Greeting {
        members = List.copyOf(members);
    }
}
