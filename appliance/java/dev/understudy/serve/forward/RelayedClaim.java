package dev.understudy.serve.forward;

import dev.understudy.serve.transact.LockSource;

/** A claim on a relay. It gets in this server's line, and when it is the first there, the relay requests the lock from its source. */
public final class RelayedClaim implements Claim {
    private final LockSource source;
    private final LockClaim.Client client;
    private final String lock;
    private final boolean stole;
    private final LockClaim local;
    /** Null unless the claim is the first in this server's line. */
    private Request request;
    /** Identifies the grant that waits for the client's updates; null if there is none. */
    private Object pendingGrant;
    private volatile boolean isGranted;

    /** Passes the source's decisions to the client's thread. */
    private final class Request implements LockSource.Request {
        @Override
        public String lock() {
            return lock;
        }

        @Override
        public boolean isFirst() {
            return local.holds();
        }

        @Override
        public boolean isSteal() {
            return stole;
        }

        @Override
        public void granted() {
            ifCurrent(RelayedClaim.this::grantAfterUpdates);
        }

        @Override
        public void queued() {
            ifCurrent(client::overtaken);
        }

        @Override
        public void lost() {
            ifCurrent(() -> {
                revoke();
                if (stole) {
                    release();
                }
            });
        }

        private void ifCurrent(Runnable action) {
            client.execute(() -> {
                if (request == this) {
                    action.run();
                }
            });
        }
    }

    /** Hears of the claim's place in this server's line. */
    private final class LocalLine implements LockClaim.Client {
        @Override
        public void execute(Runnable action) {
            client.execute(action);
        }

        @Override
        public void afterUpdates(Runnable action) {
            client.afterUpdates(action);
        }

        /** This is repeated whenever a waiter leaves the line. A new request would release the lock at the source. */
        @Override
        public void locked() {
            if (request == null) {
                ask();
            }
        }

        @Override
        public void stolen() {
            withdraw();
            revoke();
        }

        @Override
        public void overtaken() {
            client.overtaken();
        }
    }

    public RelayedClaim(SharedLocks shared, LockSource source, LockClaim.Client client, String lock, boolean steal) {
        this.source = source;
        this.client = client;
        this.lock = lock;
        this.stole = steal;
        this.local = new LockClaim(shared, new LocalLine(), lock, steal);
        if (local.isGranted()) {
            ask();
        }
    }

    private void ask() {
        request = new Request();
        source.request(request);
    }

    private void withdraw() {
        if (request != null) {
            source.withdraw(request);
            request = null;
        }
    }

    private void grantAfterUpdates() {
        Object own = new Object();
        pendingGrant = own;
        client.afterUpdates(() -> {
            if (pendingGrant == own && !isGranted) {
                isGranted = true;
                client.locked();
            }
        });
    }

    private void revoke() {
        pendingGrant = null;
        if (isGranted) {
            isGranted = false;
            client.stolen();
        } else {
            client.overtaken();
        }
    }

    @Override
    public boolean isGranted() {
        return isGranted;
    }

    @Override
    public boolean isImminent() {
        return request != null && !isGranted;
    }

    @Override
    public boolean holds() {
        return isGranted && local.holds();
    }

    @Override
    public boolean isInLine() {
        return local.isInLine();
    }

    @Override
    public long numberIn(String database) {
        return isGranted ? local.numberIn(database) : 0;
    }

    @Override
    public void release() {
        isGranted = false;
        pendingGrant = null;
        withdraw();
        local.release();
    }
}
