/**
 * The past of a served database. {@link dev.understudy.serve.timeline.Archiver} keeps its archive up to date, and
 * {@link dev.understudy.serve.timeline.Timeline} carries out the commands log, show, diff, undo and restore, with or without a server.
 *
 * <ul>
 *   <li>The archive gets only what clients have been shown, and no write waits for it.
 *   <li>An undo or a restore is one ordinary transaction. Its plan shows every effect, and lists what it leaves out.
 *   <li>It is planned on the leader's state, commits only with the effects that were planned, and is withdrawn when its command ends.
 *   <li>A time means one position on the surviving history, or it is refused.
 *   <li>A stretch that the archive lacks is reported as a gap. No command works across one as if nothing had happened.
 * </ul>
 *
 * <p>It must not know the service models, or how a command reaches it.
 */
package dev.understudy.serve.timeline;
