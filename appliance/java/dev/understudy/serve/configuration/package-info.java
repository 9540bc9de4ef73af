/**
 * What a server is told to do: which remotes and databases it has, how each of them is served, and what holds for all.
 *
 * <p>The command line, a configuration file and the control commands all make one value of it, a {@link dev.understudy.serve.configuration.Configuration};
 * whoever wants something else of a server makes another from that. {@link dev.understudy.serve.configuration.ConfigurationReader} and
 * {@link dev.understudy.serve.configuration.ConfigurationWriter} are the file. What cannot be changed while a server runs is in its
 * {@link dev.understudy.serve.configuration.ServerOptions}.
 *
 * <p>Invariants: these are immutable values, and nothing here does anything; what is written is read as the same; a text that means nothing is an
 * {@link dev.understudy.serve.configuration.AdministrationException}, whose message is for the operator, in the peer's words. The package must not know what
 * serves a database. Sources: ovsdb-server(1), and ovsdb-server(5) on configuration files.
 */
package dev.understudy.serve.configuration;
