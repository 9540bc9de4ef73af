package dev.understudy.store.archive;

import java.util.regex.Pattern;

/** Where a backup is: a directory, or {@code REMOTE:PATH} of rclone. As in rclone, a colon before the first slash makes it a remote. */
public record BackupPlace(String text) {
    private static final Pattern REMOTE = Pattern.compile("[^/]*:.*", Pattern.DOTALL);
    /** With other characters rclone takes the text for a local path, or for parameters that may hold secrets. */
    private static final Pattern NAMED_REMOTE = Pattern.compile("\\w[\\w.-]*:\\P{Cntrl}*");

    public boolean isRemote() {
        return REMOTE.matcher(text).matches();
    }

    /** Whether it is a remote from rclone's configuration. */
    public boolean isNamedRemote() {
        return NAMED_REMOTE.matcher(text).matches();
    }

    public BackupPlace resolve(String child) {
        return new BackupPlace(text + (text.endsWith("/") || isRemote() && text.endsWith(":") ? "" : "/") + child);
    }

    @Override
    public String toString() {
        return text;
    }
}
