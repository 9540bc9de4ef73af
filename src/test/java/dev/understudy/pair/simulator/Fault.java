package dev.understudy.pair.simulator;

import dev.understudy.pair.protocol.Event;
import dev.understudy.pair.protocol.PersistentFacts;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;

/** What can go wrong, and what people can do at the wrong moment. */
enum Fault {
    /** A process dies, and is started again. */
    PROCESS_DIES {
        @Override
        void happen(Story story, SimulatedServer server) {
            dieFor(story, server, false);
        }
    },
    /** A process is stopped, and is started again. An operator often promotes another server meanwhile, or much later. */
    PROCESS_STOPS {
        @Override
        void happen(Story story, SimulatedServer server) {
            int life = server.incarnation();
            server.handle(new Event.Stop());
            story.in(story.random().nextInt(STOP_MS), () -> {
                if (server.incarnation() == life) {
                    dieFor(story, server, false);
                }
            });
            story.in(duration(story), () -> {
                if (story.isManual() && !story.isPeace()) {
                    PROMOTE.happen(story, story.other(server));
                }
            });
        }
    },
    /** A host loses power, and comes back. */
    POWER_FAILS {
        @Override
        void happen(Story story, SimulatedServer server) {
            dieFor(story, server, true);
        }
    },
    /** All hosts lose power at once. */
    ALL_POWER_FAILS {
        @Override
        void happen(Story story, SimulatedServer server) {
            dieFor(story, server, true);
            SimulatedServer other = story.other(server);
            dieFor(story, other, true);
        }
    },
    /** Nothing gets through between two servers. */
    LINK_DEAD {
        @Override
        void happen(Story story, SimulatedServer server) {
            story.network().cut(server, story.other(server), true, duration(story));
        }
    },
    /** Nothing gets through in one direction. */
    LINK_DEAD_ONE_WAY {
        @Override
        void happen(Story story, SimulatedServer server) {
            story.network().cut(server, story.other(server), false, duration(story));
        }
    },
    /** A connection ends. */
    CONNECTION_ENDS {
        @Override
        void happen(Story story, SimulatedServer server) {
            story.network().breakConnection(server, story.other(server));
        }
    },
    /** A server is cut off from everything. */
    CUT_OFF {
        @Override
        void happen(Story story, SimulatedServer server) {
            int duration = duration(story);
            for (int i = 0; i < 3; i++) {
                story.network().cut(server, story.other(server), true, duration);
            }
            loseRegister(story, server, duration);
        }
    },
    /** A server cannot reach the register. */
    REGISTER_OUT_OF_REACH {
        @Override
        void happen(Story story, SimulatedServer server) {
            loseRegister(story, server, duration(story));
        }
    },
    /** A process stands still. */
    PAUSE {
        @Override
        void happen(Story story, SimulatedServer server) {
            server.pause(duration(story));
        }
    },
    /** A disk is full. */
    DISK_FULL {
        @Override
        void happen(Story story, SimulatedServer server) {
            server.setDiskFails(true);
            story.in(duration(story), () -> server.setDiskFails(false));
        }
    },
    /** A host dies, and comes back with an empty disk or an empty log. */
    DISK_LOST {
        @Override
        void happen(Story story, SimulatedServer server) {
            if (story.maySpare(server)) {
                dieFor(story, server, true);
                server.disk().lose(story.random());
            }
        }
    },
    /** A host dies, and comes back with an old copy of what it had, or of its log. */
    DISK_RESTORED {
        @Override
        void happen(Story story, SimulatedServer server) {
            if (story.maySpare(server)) {
                dieFor(story, server, true);
                PersistentFacts copy = server.disk().restore(story.random(), facts -> story.known(server, facts));
                if (copy != null) {
                    server.putBack(copy);
                }
            }
        }
    },
    /** The database gets another schema. */
    CONVERSION {
        @Override
        void happen(Story story, SimulatedServer server) {
            server.convert();
        }
    },
    /** A server is stopped, its file gets another schema, and it is started again, as in an upgrade. */
    CONVERSION_WHILE_DOWN {
        @Override
        void happen(Story story, SimulatedServer server) {
            if (server.isUp() && !server.isReplica()) {
                dieFor(story, server, false);
                server.convert();
            }
        }
    },
    /** The oldest records go. */
    COMPACTION {
        @Override
        void happen(Story story, SimulatedServer server) {
            server.compact(story.random().nextInt(10));
        }
    },
    /** Somebody asks for a switchover. */
    SWITCHOVER {
        @Override
        void happen(Story story, SimulatedServer server) {
            server.handle(new Event.SwitchOver(story.other(server).id()));
        }
    },
    /** An operator promotes a server. With manual failover, a link often fails while that server waits for answers. */
    PROMOTE {
        @Override
        void happen(Story story, SimulatedServer server) {
            if (!server.isReplica()) {
                server.handle(new Event.Promote(false, "operator"));
                if (story.isManual() && story.random().nextBoolean()) {
                    story.in(story.random().nextInt(PROMOTION_MS), () -> {
                        if (!story.isPeace()) {
                            LINK_DEAD_ONE_WAY.happen(story, server);
                        }
                    });
                }
            }
        }
    },
    /** A cluster manager promotes, and has not fenced anybody. */
    APPOINT {
        @Override
        void happen(Story story, SimulatedServer server) {
            if (!server.isReplica() && story.isForceUsed()) {
                server.handle(new Event.Appoint("manager"));
            }
        }
    },
    /** An operator forgets a server that later returns. */
    FORGET {
        @Override
        void happen(Story story, SimulatedServer server) {
            if (story.isManual() && story.isForceUsed()) {
                story.forget(server, story.other(server));
            }
        }
    },
    /** Somebody promotes and accepts what may be lost. */
    PROMOTE_BY_FORCE {
        @Override
        void happen(Story story, SimulatedServer server) {
            if (!server.isReplica() && story.isForceUsed()) {
                server.handle(new Event.Promote(true, "operator"));
            }
        }
    },
    /** Somebody demotes. */
    DEMOTE {
        @Override
        void happen(Story story, SimulatedServer server) {
            server.handle(new Event.Demote());
        }
    },
    /** All servers stop within moments, and boot in any order, seconds apart. */
    BOOT_ORDER(Wiring.PEERING) {
        @Override
        void happen(Story story, SimulatedServer server) {
            story.servers().forEach(one -> story.in(story.random().nextInt(300), () -> {
                if (!story.isPeace()) {
                    dieFor(story, one, story.random().nextBoolean());
                }
            }));
        }
    },
    /** A copy of a running server's disk is booted beside it. */
    DISK_CLONED(Wiring.PEERING) {
        @Override
        void happen(Story story, SimulatedServer server) {
            Clone.start(story, server);
        }
    },
    /** An operator replaces a backup's copy. The command often times out, because the server is cut off. */
    REPLACEMENT(Wiring.PEERING) {
        @Override
        void happen(Story story, SimulatedServer server) {
            if (!story.maySpare(server) || server.isActive()) {
                return;
            } else if (story.random().nextBoolean()) {
                story.servers().stream().filter(other -> other != server).forEach(other -> story.network().cut(server, other, true, CUT_OFF_FOR_COMMAND_MS));
            }
            story.replace(server);
        }
    };

    private static final int CUT_OFF_FOR_COMMAND_MS = 11_000;
    private static final int STOP_MS = 60;
    private static final int PROMOTION_MS = 300;

    /** The only wiring that has this fault; null if both have it. */
    private final Wiring only;

    Fault() {
        this(null);
    }

    Fault(Wiring only) {
        this.only = only;
    }

    abstract void happen(Story story, SimulatedServer server);

    /** Some of the faults: a story with few of them goes deeper than one with all. */
    static List<Fault> some(Wiring wiring, SplittableRandom random) {
        List<Fault> some = new ArrayList<>();
        int share = 1 + random.nextInt(4);
        for (Fault fault : values()) {
            if ((fault.only == null || fault.only == wiring) && random.nextInt(4) < share) {
                some.add(fault);
            }
        }
        return some;
    }

    private static int duration(Story story) {
        return 50 + story.random().nextInt(story.random().nextBoolean() ? 500 : 5_000);
    }

    private static void dieFor(Story story, SimulatedServer server, boolean host) {
        if (server.isUp()) {
            server.stop(host);
            restartLater(story, server);
        }
    }

    static void restartLater(Story story, SimulatedServer server) {
        story.in(duration(story), () -> {
            if (!server.isUp()) {
                server.start();
            }
        });
    }

    private static void loseRegister(Story story, SimulatedServer server, int duration) {
        story.register().setReachable(server.id(), false);
        story.in(duration, () -> story.register().setReachable(server.id(), true));
    }
}
