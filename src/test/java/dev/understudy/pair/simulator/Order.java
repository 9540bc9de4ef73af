package dev.understudy.pair.simulator;

import dev.understudy.serve.role.Register;

/**
 * A promotion that somebody has asked for.
 *
 * @param force whether acknowledged writes may be lost
 * @param known what the server knew of the register then
 * @param bornMs since when the server had been running then
 */
record Order(boolean force, Register known, long bornMs) {}
