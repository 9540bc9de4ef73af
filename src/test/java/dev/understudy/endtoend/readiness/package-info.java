/** Whether {@code ok} means that a failover would work, through the procedures of a pair's life. */
package dev.understudy.endtoend.readiness;
