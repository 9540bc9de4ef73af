package dev.understudy.cli.understudy;

import dev.understudy.cli.Command;
import java.util.List;

/**
 * A command of this program.
 *
 * @param options the names of the options that say something to it; {@code --help} shows them, and others are refused
 */
record Subcommand(Command command, List<String> options) {}
