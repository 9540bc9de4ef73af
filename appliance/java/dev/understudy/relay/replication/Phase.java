package dev.understudy.relay.replication;

/** Where the conversation with the source stands. */
enum Phase {
    /** Nobody is there, or it has been given up and the connection is about to end. */
    APART,
    /** It was asked who it is, by a backup. */
    IDENTITY_REQUESTED,
    /** It was asked for the names of its databases, by a backup. */
    NAMES_REQUESTED,
    /** Its "_Server" was asked for. */
    SERVER_REQUESTED,
    /** It was asked for the schema: what "_Server" says of that is not to be relied on, as Open vSwitch 3.1 leaves it as it was at a conversion. */
    SCHEMA_REQUESTED,
    /** It was asked for the contents. */
    CONTENTS_REQUESTED,
    /** Its contents are being installed. */
    INSTALLING,
    /** Its changes are applied as they come. */
    FOLLOWING
}
