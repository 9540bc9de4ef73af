package dev.understudy.pair.peering;

import dev.understudy.pair.protocol.Participant;
import dev.understudy.serve.role.RoleStatus;
import dev.understudy.serve.role.ServerId;
import java.util.function.BooleanSupplier;

/** Something that an operator asked for, and how to see what became of it. */
sealed interface OperatorRequest {
    /**
     * What became of it, or null while that is open.
     *
     * @param said what the participant said last since it was asked; empty when nothing
     */
    RequestOutcome outcome(RoleStatus roleStatus, String said);

    /** That this server become active. */
    record Promotion() implements OperatorRequest {
        @Override
        public RequestOutcome outcome(RoleStatus roleStatus, String said) {
            return switch (roleStatus.role()) {
                case ACTIVE -> new RequestOutcome(true, "active in epoch " + roleStatus.epoch());
                case PROMOTING -> null;
                case BACKUP, REPLICA -> new RequestOutcome(false, said.isEmpty() ? "not promoted" : said);
            };
        }
    }

    /** That it stop being active. */
    record Demotion() implements OperatorRequest {
        @Override
        public RequestOutcome outcome(RoleStatus roleStatus, String said) {
            return roleStatus.isActive() || roleStatus.role() == RoleStatus.Role.PROMOTING ? null : new RequestOutcome(true, "not active");
        }
    }

    /** That it forget a partner. */
    record Parting(ServerId server) implements OperatorRequest {
        @Override
        public RequestOutcome outcome(RoleStatus roleStatus, String said) {
            boolean isRefused = said.startsWith(server + Participant.NOT_FORGOTTEN);
            if (isRefused || !roleStatus.partners().contains(server) && roleStatus.role() != RoleStatus.Role.PROMOTING) {
                return new RequestOutcome(!isRefused, isRefused ? said : "forgot " + server + "; this server is " + roleStatus.role());
            }
            return null;
        }
    }

    /**
     * That it follow again.
     *
     * @param lacksCopy whether a full copy was asked for and has not been installed
     */
    record Return(BooleanSupplier lacksCopy) implements OperatorRequest {
        @Override
        public RequestOutcome outcome(RoleStatus roleStatus, String said) {
            if (roleStatus.isActive()) {
                return new RequestOutcome(false, "this server is active: there is nothing to rejoin; to make it a backup, switch over or demote it");
            } else if (roleStatus.isBroken()) {
                return new RequestOutcome(false, roleStatus.state());
            } else if (roleStatus.isFollowing() && lacksCopy.getAsBoolean()) {
                return new RequestOutcome(false, "an attempt to promote this server has canceled the replacement; run the command again");
            }
            return roleStatus.isFollowing() ? new RequestOutcome(true, roleStatus.state()) : null;
        }
    }

    /** That it hand over to another. */
    record Switchover(ServerId target) implements OperatorRequest {
        @Override
        public RequestOutcome outcome(RoleStatus roleStatus, String said) {
            if (roleStatus.isActive()) {
                return roleStatus.condition() == RoleStatus.Condition.WAITING ? null : new RequestOutcome(false, said.isEmpty() ? "no switchover" : said);
            }
            boolean handedOver = target.equals(roleStatus.epoch().active());
            if (handedOver && !roleStatus.isFollowing()) {
                // The other one has it in the register, but does not answer as the active server yet.
                return null;
            }
            return new RequestOutcome(handedOver, handedOver ? "handed over to " + target
                    : said.isEmpty() ? "no switchover: this server is no longer active; to see which one is, run: understudy status" : said);
        }
    }
}
