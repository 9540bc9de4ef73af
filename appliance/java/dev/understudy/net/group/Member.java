package dev.understudy.net.group;

/**
 * A member, as this server sees it.
 *
 * @param address its entry in the list
 * @param isSelf whether it is this server
 * @param presence whether it is there
 * @param sinceMs since when that is so, in milliseconds of the UNIX epoch
 * @param publication the last that it told; {@link Publication#NONE} before the first. It stays when the member goes
 * @param publishedMs when that last changed, in milliseconds of the UNIX epoch; 0 before the first
 */
public record Member(MemberAddress address, boolean isSelf, Presence presence, long sinceMs, Publication publication, long publishedMs) {
    public String name() {
        return address.name();
    }
}
