package dev.understudy.bench;

import java.io.IOException;

/** One thing that a user can call, as {@link WidthBench} measures it. */
record WidthRow(String name, Subject subject, Setup setup) {
    /** Whose CPU time counts. Open vSwitch lacks the features whose subject begins with OWN. */
    enum Subject {
        SERVER, OWN_SERVER, COMMAND, OWN_COMMAND, OWN_COMMAND_AND_SERVER;

        boolean isCompared() {
            return this == SERVER || this == COMMAND;
        }

        boolean isCommand() {
            return this != SERVER && this != OWN_SERVER;
        }

        boolean countsServer() {
            return this != COMMAND && this != OWN_COMMAND;
        }
    }

    /** Does the work that is not measured. */
    interface Setup {
        Call prepare(WidthSite site) throws IOException;
    }

    /** The measured work. It can be repeated, and leaves the database at the same size. */
    interface Call {
        void run() throws IOException;
    }
}
