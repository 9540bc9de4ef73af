package dev.understudy.endtoend.packages;

import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The command that the timer runs, with a real server, real mounts and rclone. */
class ScheduledBackupTest {
    /** Open vSwitch's tools do the asking, because each of our commands starts a JVM. */
    private static final String FUNCTIONS = """
            export UNDERSTUDY_CONFDIR=$PWD/etc TMPDIR=$PWD/tmp HOME=$PWD
            mkdir -p etc/rclone tmp
            status() { /usr/bin/ovs-appctl -t ovsdb-server understudy/status --check | tee /dev/stderr | grep -q "$1"; }
            serve() {
                ovsdb-server db --pidfile --detach --log-file --remote=punix:sock --server-name=nb1 --archive "$@"
                await status 'archive: restorable'
            }
            stop() { /usr/bin/ovs-appctl -t ovsdb-server exit; await test ! -e ovsdb-server.pid; }
            write() { /usr/bin/ovsdb-client transact unix:sock '["D",{"op":"insert","table":"T","row":{"name":"'"$1"'"}}]'; }
            refused() { text=$1; shift; if "$@" 2> refusal; then false; fi; tee /dev/stderr < refusal | grep -q "$text"; }
            echo '{"name":"D","tables":{"T":{"columns":{"name":{"type":"string"}}}}}' > schema
            /usr/bin/ovsdb-tool create db schema
            """;

    /** Backs up through encryption to the remote {@code storage}, loses the server, and rebuilds it. */
    private static final String REBUILD = """
            printf '%s\\n' '[offsite]' 'type = crypt' 'remote = storage:bucket' "password = $(rclone obscure secret)" >> etc/rclone/rclone.conf
            serve --backup-to=offsite:ovn
            status 'note: the archive has not been backed up'
            write first
            understudy backup --prune
            write precious
            understudy backup --prune
            status 'last good backup: .* ago, .* in offsite:ovn/nb1/D$'
            if grep -r precious objects; then false; fi
            stop
            rm -r db db.*

            understudy restore --archive=offsite:ovn/nb1/D --to=now --output=db
            serve --backup-to=offsite:ovn --http=9641
            /usr/bin/ovsdb-client dump unix:sock | grep precious
            refused 'holds another archive' understudy backup --prune
            status 'degraded: the last backup of the archive failed: .* holds another archive'
            container.sh probe readyz
            understudy verify --archive=offsite:ovn/nb1/D | grep 'restores 2 rows'
            rmdir tmp
            """;

    @TempDir
    Path directory;

    @Test
    @Tag("long")
    void aServerIsRebuiltFromAnEncryptedRemote() throws IOException {
        Sandbox.run(directory, FUNCTIONS + """
                mkdir objects
                rclone serve webdav --addr=127.0.0.1:8080 objects > storage.log 2>&1 &
                printf '%s\\n' '[storage]' 'type = webdav' 'url = http://127.0.0.1:8080' > etc/rclone/rclone.conf
                await rclone --config=etc/rclone/rclone.conf mkdir storage:bucket
                """ + REBUILD);
    }

    /** The server is S3Proxy, which the release check downloads. */
    @Test
    @Tag("release")
    void aServerIsRebuiltFromS3() throws IOException {
        Sandbox.run(directory, FUNCTIONS + """
                unset AWS_CA_BUNDLE # With it, rclone 1.60 cannot use S3 at all.
                mkdir -p objects/bucket
                printf '%s\\n' s3proxy.endpoint=http://127.0.0.1:8080 s3proxy.authorization=aws-v2-or-v4 s3proxy.identity=key s3proxy.credential=secret \\
                    jclouds.provider=filesystem-nio2 jclouds.filesystem.basedir=$PWD/objects > storage.conf
                jar=$(ls /run/checkout/target/s3-server/*.jar)
                "$(find-java)" -jar "$jar" --properties storage.conf > storage.log 2>&1 &
                printf '%s\\n' '[storage]' 'type = s3' 'provider = Other' 'endpoint = http://127.0.0.1:8080' 'access_key_id = key' \\
                    'secret_access_key = secret' > etc/rclone/rclone.conf
                await rclone --config=etc/rclone/rclone.conf lsf storage:bucket
                """ + REBUILD);
    }

    @Test
    @Tag("long")
    void theTimerStaysOffTheOwnDiskAndIsMissedWhenItStops() throws IOException {
        Sandbox.run(directory, FUNCTIONS + """
                timer() { UNDERSTUDY_TIMER_DIRECTORY=$PWD/mnt/nb understudy backup --prune "$@"; }
                mkdir mnt
                serve
                refused "on this host's own disk" timer
                status 'degraded: the last backup of the archive failed'
                mount -t tmpfs temporary /dev/shm
                refused "on this host's own disk" env UNDERSTUDY_TIMER_DIRECTORY=/dev/shm/nb understudy backup
                mount -t tmpfs storage mnt
                timer
                status '^ok$'
                umount mnt
                refused 'mnt is no longer mounted' timer "$PWD/mnt/nb"
                mount -t tmpfs storage mnt
                timer
                umount mnt
                rmdir mnt

                stop
                serve --backup-max-age=1s
                await status 'code: BACKUP_OVERDUE'
                understudy backup --forget
                status '^ok$'
                """);
    }

    @Test
    @Tag("long")
    void aMistypedRemoteIsNoLocalPath() throws IOException {
        Sandbox.run(directory, FUNCTIONS + """
                printf '%s\\n' '[typo]' 'type = crypt' 'remote = storage/bucket' "password = $(rclone obscure secret)" > etc/rclone/rclone.conf
                refused 'must be an absolute directory' ovsdb-server db --archive --backup-to=storage/bucket
                serve --backup-to=storage:bucket
                refused "didn't find section" understudy backup
                refused 'relative path storage/bucket' understudy backup typo:
                test -z "$(find . -name 'storage*')"
                """);
    }
}
