/**
 * Timers that let an idle server sleep. Each wake-up of a JVM that has little compiled code costs tens of microseconds, and a server has many periodic reviews.
 *
 * <p>A review must be correct at its idle period too. Its owner reports activity only so that timeouts are met more exactly, so a report that is missing
 * costs time and nothing else. The package owns no thread and reads no clock.
 */
package dev.understudy.base.timer;
