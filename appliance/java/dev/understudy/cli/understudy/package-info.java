/**
 * The program {@code understudy}: the other programs under one name, {@code understudy server} for {@code ovsdb-server} and so on. Its launcher
 * starts those; what is left for this package is what belongs to none of them. {@link dev.understudy.cli.understudy.SetupCommand} makes the instances of a
 * machine and {@link dev.understudy.cli.understudy.RemoveCommand} takes them away; {@link dev.understudy.cli.understudy.ServerCommands} asks them, and
 * {@link dev.understudy.cli.understudy.ReplayCommand} does again what a server had to discard when another one had taken its place.
 *
 * <p>Invariants: a database that is served is changed only as any client may change it, by transactions. Only {@code cli.site} imports this package.
 */
package dev.understudy.cli.understudy;
