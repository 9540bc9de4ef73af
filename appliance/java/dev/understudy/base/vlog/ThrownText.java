package dev.understudy.base.vlog;

/** What a line says of an exception: the cause in one line, and for what a developer must look into the stack as well. */
final class ThrownText {
    /** Causes followed at most; a chain longer than this is a loop or no help. */
    private static final int CAUSES_LIMIT = 8;

    private ThrownText() {
    }

    /** What follows the message: the exception's text, and for levels ERR, EMER and DBG its stack on lines of their own. */
    static String of(Throwable thrown, Level level, int limitCharacters) {
        StringBuilder out = new StringBuilder(" (").append(PlainText.line(thrown.toString(), limitCharacters)).append(')');
        if (level != Level.WARN && level != Level.INFO) {
            Throwable cause = thrown;
            for (int i = 0; cause != null && i < CAUSES_LIMIT; i++) {
                if (i > 0) {
                    out.append("\n    caused by ").append(PlainText.line(cause.toString(), limitCharacters));
                }
                for (StackTraceElement frame : cause.getStackTrace()) {
                    out.append("\n    at ").append(PlainText.line(frame.toString()));
                }
                cause = cause.getCause();
            }
        }
        return out.toString();
    }
}
