/**
 * What a server tells of itself in numbers: the metrics in Prometheus' text format ({@link dev.understudy.server.metrics.Metrics}), under names of our own and
 * under those of OVN's exporters, and the samples that pages draw.
 *
 * <p>Nobody here waits for a database, its writer or an I/O loop. A metric that is not in the {@link dev.understudy.server.metrics.MetricCatalogue} is never
 * told, so the manual has them all.
 *
 * <p>This package must not know HTTP; it sees the server through {@link dev.understudy.server.assembly.Administration} alone.
 */
package dev.understudy.server.metrics;
