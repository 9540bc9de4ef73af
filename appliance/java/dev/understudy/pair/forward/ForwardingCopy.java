package dev.understudy.pair.forward;

import dev.understudy.serve.forward.Endpoint;
import dev.understudy.serve.forward.SharedLocks;
import dev.understudy.serve.role.ClientService;
import dev.understudy.serve.role.RoleStatus;
import dev.understudy.serve.transact.Execution;
import dev.understudy.serve.transact.PendingTransaction;
import java.util.List;

/** One copy of a paired database, as forwarding sees it. The methods declared here are called on the database's writer. */
public interface ForwardingCopy extends Endpoint {
    /** Null before the copy takes part. It may lag behind {@link #service}. */
    RoleStatus status();

    ClientService service();

    /** The index up to which clients see the database's history. */
    long shown();

    boolean isConnected(String server);

    /** From now on writes go there. If it is null, {@link #service} decides on them. */
    void decideElsewhere(Execution.Elsewhere elsewhere);

    /** See {@link Execution#transactFirst}. */
    void transactFirst(List<PendingTransaction> transactions);

    /** See {@link SharedLocks#judge}. */
    SharedLocks.Verdict judge(String origin, long number, String lock);

    /** Called at the end of each {@link Forwarder#review}. */
    void reviewed();
}
