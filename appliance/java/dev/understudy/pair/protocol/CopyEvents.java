package dev.understudy.pair.protocol;

import dev.understudy.serve.role.ClientService;
import dev.understudy.store.record.Position;

/**
 * Who is told what becomes of a {@link LocalCopy}: each call is the {@link Event} of its name. Any thread calls, the database's writer among them, and the
 * events of one thread are in their order; a call must not block. An effect may be carried out before the call returns: a release within {@link #written}
 * answers clients without another thread.
 */
public interface CopyEvents {
    /** As {@link Event.Written}: from the writer, once what it executed is written and before anybody is told of it. */
    void written(Position last);

    /** As {@link Event.Durable}. */
    void durable(Position upTo);

    /** From the writer, since it was told to serve as {@link ClientService.Draining}: nothing comes behind this position any more until it serves otherwise. */
    void drained(Position last);

    /** As {@link Event.Cut}. */
    void cut(Position end);

    /** As {@link Event.Installed}; also after a conversion to another schema, whose position no record leads to. */
    void installed(Position at);

    /** As {@link Event.Failed}. */
    void failed(String reason);
}
