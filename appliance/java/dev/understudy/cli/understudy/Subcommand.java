package dev.understudy.cli.understudy;

import dev.understudy.cli.Command;
import java.util.List;

/**
 * A command of this program.
 *
 * @param options the names of the options that apply to it; its entry in the manual lists the same ones
 */
record Subcommand(Command command, List<String> options) {}
