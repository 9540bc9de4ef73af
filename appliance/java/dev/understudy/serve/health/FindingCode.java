package dev.understudy.serve.health;

/**
 * The kind of a finding. Scripts match these names and alerts match the subjects, so neither may change. Each has an entry in docs/troubleshooting.md.
 * Commands print a server's codes without parsing them, because another release may send unknown codes, or none.
 */
public enum FindingCode {
    TOO_FEW_BACKUPS("backups"), WRITES_REFUSED("writes"), NO_ACTIVE_SERVER("source"), SOURCE_UNREACHABLE("source"), SOURCE_REFUSES_WRITES("source"),
    RELAY_DISCONNECTED("source"), CATCHING_UP("sync"), ROLE_CHANGING("role"), REPLICATION_IO_ERROR("role"), REPLICATION_STOPPED("role"),
    DATABASE_NOT_SHARED("trouble"), VOTER_UNREACHABLE("voters"), VOTER_FAULT("voter"), WITNESS_NOT_VOTING("role"), NOT_RECORDING("source"),

    NO_LEADER("role"), MEMBER_UNRESPONSIVE("members"), MEMBER_JOINING("role"), MEMBER_LEAVING("role"), MEMBER_STOPPED("role"), CATCH_UP_STALLED("progress"),

    DISK_STALLED("disk"), FILE_UNWRITABLE("file"), FILE_REMOVED("place"), FILE_DAMAGED("damage"), FILE_DIFFERS("file contents"), COPY_DIFFERS("contents"),
    SELF_REPAIRED("repair"), WRITES_DISCARDED("discarded"), ARCHIVE_LAGGING("archive"), ARCHIVE_DAMAGED("archive damage"), ARCHIVE_FULL("archive size"),
    ARCHIVE_FUTURE_DATES("archive dates"), BACKUP_MISSING("archive backup"), BACKUP_OVERDUE("archive backup"), BACKUP_FAILED("archive backup"),

    MEMORY_LOW("memory"), PEER_MEMORY_LOW("memory"), CLIENTS_THROTTLED("budget"), REMOTE_UNAVAILABLE("remote"), DRAINED("drain"),

    PEER_PROBE("peer"), ADDRESS_PROBE("address"), DISK_PROBE("space"), REGISTER_PROBE("register"), SECRET_PROBE("secret"), SECRET_ROTATION("rotation"),
    SETTING_DIFFERS("setting"), TLS_FILES_UNUSABLE("keys"), CERTIFICATE_CHAIN("keys chain"), CERTIFICATE_EXPIRY("expiry"),

    NOT_RUNNING("process"), PEER_NOT_RUNNING("peer"), CONFIGURATION_INVALID("configuration"), FILE_INACCESSIBLE("file"), PORT_IN_USE("port"),
    LISTEN_PROBE("listen");

    private final String subject;

    FindingCode(String subject) {
        this.subject = subject;
    }

    /** @param name the server, remote or file concerned; may be empty */
    public String subject(String name) {
        return name.isEmpty() ? subject : subject + " " + name;
    }
}
