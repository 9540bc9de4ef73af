package dev.understudy.net.group;

/** Why a server cannot be a member. The message is one line for the operator. */
public final class GroupException extends Exception {
    private static final long serialVersionUID = 1L;

    public GroupException(String message) {
        super(message);
    }
}
