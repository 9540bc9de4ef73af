/**
 * The registers of databases as a program outside keeps them, for servers whose roles are decided by other software, such as Pacemaker
 * ({@code --register-program}).
 *
 * <p>{@link dev.understudy.pair.register.ProgramRegisters} gives each database its {@link dev.understudy.pair.protocol.RegisterStore}. What is asked waits in
 * one queue, and the program is run for all that waits at once, one run at a time: {@link dev.understudy.pair.register.RegisterProgram} is one such run, {@link
 * dev.understudy.pair.register.RegisterText} what is said to the program and by it.
 *
 * <p>Invariants: nobody who asks ever waits; a run has a limit, after which it is killed with all that it has started; a program that fails, hangs or talks
 * nonsense is a register that cannot be reached, and never an answer. The package knows neither who should be active nor what the program does.
 */
package dev.understudy.pair.register;
