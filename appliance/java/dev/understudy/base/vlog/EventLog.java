package dev.understudy.base.vlog;

import java.nio.charset.StandardCharsets;
import java.util.Locale;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Events that programs wait for. Each is one line of the module {@code event}, whose form does not change: a word for what happened, then names and values,
 * {@code role database=D role=active}. A value that is no word is quoted. Under systemd the journal gets it too, with each value in a field of its own, such as
 * {@code UNDERSTUDY_DATABASE}. Any thread may tell.
 */
public final class EventLog {
    private static final Logger LOG = LoggerFactory.getLogger("event");
    private static final String JOURNAL = "/run/systemd/journal/socket";
    private static final String PREFIX = "UNDERSTUDY_";
    /** What systemd tells whatever it starts. */
    private static final String STARTED_BY_SYSTEMD = "INVOCATION_ID";
    private static final EventLog SYSTEM = new EventLog(System.getenv(STARTED_BY_SYSTEMD) == null ? null : JOURNAL);

    private final SyslogMethod journal;
    private final Syslog sender = new Syslog();

    /** @param journal the journal's socket, or null when there is none */
    EventLog(String journal) {
        this.journal = journal == null ? null : new SyslogMethod.UnixSocket(journal);
    }

    /** Tells of an event, with names and values in turn. */
    public static void tell(String event, String... fields) {
        SYSTEM.write(event, fields);
    }

    void write(String event, String... fields) {
        StringBuilder line = new StringBuilder(event);
        StringBuilder entry = new StringBuilder();
        for (int i = 0; i < fields.length; i += 2) {
            String value = PlainText.line(fields[i + 1].replace('\n', ' '));
            line.append(' ').append(fields[i]).append('=').append(isWord(value) ? value : '"' + value.replace("\\", "\\\\").replace("\"", "\\\"") + '"');
            entry.append(PREFIX).append(fields[i].toUpperCase(Locale.ROOT)).append('=').append(value).append('\n');
        }
        LOG.info("{}", line);
        if (journal != null) {
            String text = "MESSAGE=" + line + "\nPRIORITY=6\nSYSLOG_IDENTIFIER=understudy\n" + PREFIX + "EVENT=" + event + "\n" + entry;
            synchronized (sender) {
                sender.send(journal, text.getBytes(StandardCharsets.UTF_8));
            }
        }
    }

    private static boolean isWord(String value) {
        return !value.isEmpty() && value.chars().noneMatch(c -> c <= ' ' || c == '"' || c == '=' || c == '\\');
    }
}
