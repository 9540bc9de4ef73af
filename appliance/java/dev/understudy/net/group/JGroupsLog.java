package dev.understudy.net.group;

import java.util.IllegalFormatException;
import org.jgroups.logging.CustomLogFactory;
import org.jgroups.logging.Log;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * What JGroups has to say, in our log at debug level under the module {@code jgroups}, whatever level JGroups gives it: to JGroups each attempt to
 * reach a server that is down is an error, and to our operators it is one line when that server went, which {@link Roster} writes.
 */
final class JGroupsLog implements Log {
    private final Logger log;

    private JGroupsLog(String name) {
        this.log = LoggerFactory.getLogger(name);
    }

    /** Hands out such logs. */
    static final class Factory implements CustomLogFactory {
        @Override
        public Log getLog(Class<?> type) {
            return getLog(type.getName());
        }

        @Override
        public Log getLog(String category) {
            return new JGroupsLog(category.startsWith("org.jgroups.") ? category : "org.jgroups." + category);
        }
    }

    private void say(String level, String text, Object... arguments) {
        if (log.isDebugEnabled()) {
            log.debug("{}: {}", level, formatted(text, arguments));
        }
    }

    private static String formatted(String text, Object... arguments) {
        try {
            return arguments.length == 0 ? text : String.format(text, arguments);
        } catch (IllegalFormatException mistake) {
            return text;
        }
    }

    private void sayThrown(String level, String text, Throwable thrown) {
        if (log.isDebugEnabled()) {
            log.debug("{}: {}", level, text, thrown);
        }
    }

    @Override
    public boolean isFatalEnabled() {
        return log.isDebugEnabled();
    }

    @Override
    public boolean isErrorEnabled() {
        return log.isDebugEnabled();
    }

    @Override
    public boolean isWarnEnabled() {
        return log.isDebugEnabled();
    }

    @Override
    public boolean isInfoEnabled() {
        return log.isDebugEnabled();
    }

    @Override
    public boolean isDebugEnabled() {
        return log.isDebugEnabled();
    }

    /** Each message that goes through a protocol would be two lines. */
    @Override
    public boolean isTraceEnabled() {
        return false;
    }

    @Override
    public void fatal(String text) {
        say("fatal", text);
    }

    @Override
    public void fatal(String text, Object... arguments) {
        say("fatal", text, arguments);
    }

    @Override
    public void fatal(String text, Throwable thrown) {
        sayThrown("fatal", text, thrown);
    }

    @Override
    public void error(String text) {
        say("error", text);
    }

    @Override
    public void error(String text, Object... arguments) {
        say("error", text, arguments);
    }

    @Override
    public void error(String text, Throwable thrown) {
        sayThrown("error", text, thrown);
    }

    @Override
    public void warn(String text) {
        say("warning", text);
    }

    @Override
    public void warn(String text, Object... arguments) {
        say("warning", text, arguments);
    }

    @Override
    public void warn(String text, Throwable thrown) {
        sayThrown("warning", text, thrown);
    }

    @Override
    public void info(String text) {
        say("info", text);
    }

    @Override
    public void info(String text, Object... arguments) {
        say("info", text, arguments);
    }

    @Override
    public void debug(String text) {
        say("debug", text);
    }

    @Override
    public void debug(String text, Object... arguments) {
        say("debug", text, arguments);
    }

    @Override
    public void debug(String text, Throwable thrown) {
        sayThrown("debug", text, thrown);
    }

    @Override
    public void trace(Object text) {
    }

    @Override
    public void trace(String text) {
    }

    @Override
    public void trace(String text, Object... arguments) {
    }

    @Override
    public void trace(String text, Throwable thrown) {
    }

    /** Levels are set at the module {@code jgroups}. */
    @Override
    public void setLevel(String level) {
    }

    @Override
    public String getLevel() {
        return log.isDebugEnabled() ? "debug" : "off";
    }
}
