package dev.understudy.endtoend.pacemaker;

import dev.understudy.support.pair.Waiting;
import java.io.IOException;
import java.util.List;
import java.util.stream.Stream;

/** What befalls a cluster while clients write. */
public enum Incident {
    /** The active server's process is killed with SIGKILL. */
    KILL {
        @Override
        public void happen(Cluster cluster, String active) throws IOException {
            cluster.lab().run("kill-process", active, cluster.agent().pidfile());
        }
    },
    /** The active server's node loses its power. */
    POWER_CUT {
        @Override
        public void happen(Cluster cluster, String active) throws IOException {
            cluster.lab().run("crash", active);
        }

        @Override
        public void mend(Cluster cluster, String active) throws IOException {
            cluster.lab().run("boot", active);
        }
    },
    /** An operator has the active role moved to another node. */
    MOVE {
        @Override
        public void happen(Cluster cluster, String active) throws IOException {
            cluster.lab().on(active, "crm_resource", "--resource", "servers", "--move", "--promoted");
        }

        @Override
        public void mend(Cluster cluster, String active) throws IOException {
            cluster.lab().on(active, "crm_resource", "--resource", "servers", "--clear");
        }
    },
    /** An operator puts the active server's node on standby, and later takes it back. */
    STANDBY {
        @Override
        public void happen(Cluster cluster, String active) throws IOException {
            cluster.lab().run("standby", active);
        }

        @Override
        public void mend(Cluster cluster, String active) throws IOException {
            cluster.lab().run("online", active);
        }
    },
    /** The active server's process hangs: SIGSTOP. It goes on later, if it is still there. */
    HANG {
        @Override
        public void happen(Cluster cluster, String active) throws IOException {
            cluster.lab().run("kill-process", active, cluster.agent().pidfile(), "STOP");
        }

        @Override
        public void mend(Cluster cluster, String active) throws IOException {
            cluster.lab().run("resume", active);
        }
    },
    /** The active server's syncs do not return. The disk recovers when another server is active. Only for our servers. */
    HUNG_DISK {
        @Override
        void prepare(Cluster cluster) throws IOException {
            // The servers load the library of the disk when they start.
            cluster.nodes().forEach(cluster.lab()::disk);
            cluster.lab().on(cluster.promoted(), "crm_resource", "--resource", "servers", "--restart");
        }

        @Override
        public void happen(Cluster cluster, String active) {
            cluster.lab().disk(active).hang();
        }

        @Override
        public void mend(Cluster cluster, String active) {
            cluster.lab().disk(active).heal();
        }
    },
    /** The cable of the active server's node is pulled, and put back when another is active. Some clients are on the node itself. */
    UNPLUG {
        @Override
        public void happen(Cluster cluster, String active) throws IOException {
            cluster.lab().run("partition", active);
        }

        @Override
        public void mend(Cluster cluster, String active) throws IOException {
            cluster.lab().run("heal", active);
        }

        @Override
        boolean hasClientsOnNode() {
            return true;
        }
    },
    /** The cables of all backups are pulled; when they are put back after 1.5 seconds, the active server's node loses its power. */
    LAG {
        @Override
        public void happen(Cluster cluster, String active) throws IOException {
            List<String> backups = cluster.nodes().stream().filter(node -> !node.equals(active)).toList();
            cluster.lab().run(with("partition", backups));
            Waiting.pause(LAG_MS);
            cluster.lab().run("crash", active);
            cluster.lab().run(with("heal", backups));
        }

        @Override
        public void mend(Cluster cluster, String active) throws IOException {
            POWER_CUT.mend(cluster, active);
        }
    };

    private static final long LAG_MS = 1_500;

    private static String[] with(String command, List<String> nodes) {
        return Stream.concat(Stream.of(command), nodes.stream()).toArray(String[]::new);
    }

    /** Sets up what the incident needs, before the writers start. */
    void prepare(Cluster cluster) throws IOException {
        // Most need nothing.
    }

    /** Does it, and returns when it is done. */
    public abstract void happen(Cluster cluster, String active) throws IOException;

    /** Puts right what does not come right by itself. */
    public void mend(Cluster cluster, String active) throws IOException {
        // Pacemaker does it.
    }

    /** Whether some of the writers run on the active server's node, which they reach whatever becomes of its cable. */
    boolean hasClientsOnNode() {
        return false;
    }
}
