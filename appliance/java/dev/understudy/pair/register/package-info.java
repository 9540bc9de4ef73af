/**
 * The registers of servers whose roles another program decides ({@code --register-program}).
 *
 * <p>{@link dev.understudy.pair.register.ProgramRegisters} gives each database its {@link dev.understudy.pair.protocol.RegisterStore}, and sends all queued
 * questions to a backend in one request. The backend is Pacemaker's CIB ({@link dev.understudy.pair.register.PacemakerRegisters}) or a user's program
 * ({@link dev.understudy.pair.register.RegisterProgram}).
 *
 * <p>Invariants: only a readiness check waits. Each request has a time limit, at which its processes are killed. A backend that fails, hangs or returns
 * nonsense counts as unreachable, never as an answer. The package does not decide which server should be active.
 */
package dev.understudy.pair.register;
