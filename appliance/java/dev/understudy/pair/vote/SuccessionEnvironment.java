package dev.understudy.pair.vote;

/** What a {@link Succession} looks at and acts on. The methods are called by one thread and must not wait. */
public interface SuccessionEnvironment {
    /** What is to be seen now; null when there is nothing yet. */
    SuccessionView look();

    /** Promotes this server's copy, which the register names as active already. */
    void promote(String reason);

    /** Lets this server's copy take the place of the active one, unless the register has changed since {@link #look}. */
    void succeed(String reason);

    /** Calls off a promotion that could not ask the register so far. */
    void giveUp();
}
