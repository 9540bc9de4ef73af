package dev.understudy.pair.simulator;

import dev.understudy.serve.role.Register;

/**
 * A promotion that somebody has asked for.
 *
 * @param force whether acknowledged writes may be lost
 * @param isAppointment whether a cluster manager has asked, which needs no evidence
 * @param known what the server knew of the register then
 */
record Order(boolean force, boolean isAppointment, Register known) {}
