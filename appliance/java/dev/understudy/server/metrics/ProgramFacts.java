package dev.understudy.server.metrics;

import dev.understudy.base.vlog.CoverageRates;
import java.nio.file.Path;

/**
 * What the endpoint is told by the program around it.
 *
 * @param peerVersion of the Open vSwitch whose behaviour it has
 * @param runDirectory where its sockets are
 * @param rates how fast the counters of events grow
 */
public record ProgramFacts(String peerVersion, Path runDirectory, CoverageRates rates) {}
