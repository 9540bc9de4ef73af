/**
 * The nemesis overlaps operator actions with faults while clients work, and checks the recorded history.
 *
 * <p>{@code Nemesis} runs rounds. A {@code Round} starts one {@code Deployment} and a {@code Workload}, and runs steps. A {@code Step} is one {@code Action}
 * and the {@code Fault}s that overlap it, chosen by the {@code Planner}. Some actions are {@code Procedures}, which lead from one {@code Situation} to
 * another. Clients append what they see to the {@code History}, which {@code HistoryChecker} checks for safety. {@code StepRunner}, {@code Recovery} and
 * {@code StatusChecker} check the running servers. Other actions are {@code Maintenance}, in which {@code ReadinessChecker} tests whether "ok" means that a
 * failover works. {@code Check} lists all properties.
 *
 * <p>The package knows the servers only as clients and operators do: through OVSDB, control commands, signals and files. It can therefore test any build.
 */
package dev.understudy.endtoend.nemesis;
