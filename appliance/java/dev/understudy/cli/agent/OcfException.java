package dev.understudy.cli.agent;

/** An action fails with an OCF exit status. */
final class OcfException extends RuntimeException {
    private static final long serialVersionUID = 1;

    /** The statuses that tell Pacemaker how to recover. */
    enum Status {
        ARGS(2), PERM(4), INSTALLED(5), CONFIGURED(6);

        final int code;

        Status(int code) {
            this.code = code;
        }

        void unless(boolean condition, String message) {
            if (!condition) {
                throw new OcfException(this, message);
            }
        }
    }

    final Status status;

    private OcfException(Status status, String message) {
        super(message, null, false, false);
        this.status = status;
    }
}
