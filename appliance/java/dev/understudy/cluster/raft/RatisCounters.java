package dev.understudy.cluster.raft;

import java.util.Collection;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.apache.ratis.metrics.LongCounter;
import org.apache.ratis.metrics.MetricRegistries;
import org.apache.ratis.metrics.MetricRegistryInfo;
import org.apache.ratis.metrics.RatisMetricRegistry;
import org.apache.ratis.metrics.Timekeeper;
import org.apache.ratis.util.TimeDuration;

/**
 * The metrics of Ratis, which finds this class as a service. It keeps the counters, of which {@link ElectionHistory} reads one. Nobody would read the times,
 * and Ratis' own registry would sort a dozen of them into histograms for each entry.
 */
public final class RatisCounters extends MetricRegistries {
    private static final Timekeeper NO_TIMES = () -> () -> 0;

    private final Map<MetricRegistryInfo, RatisMetricRegistry> registries = new ConcurrentHashMap<>();

    @Override
    public RatisMetricRegistry create(MetricRegistryInfo info) {
        return registries.computeIfAbsent(info, key -> new Registry(key, new ConcurrentHashMap<>()));
    }

    @Override
    public Optional<RatisMetricRegistry> get(MetricRegistryInfo info) {
        return Optional.ofNullable(registries.get(info));
    }

    @Override
    public boolean remove(MetricRegistryInfo info) {
        return registries.remove(info) != null;
    }

    @Override
    public void clear() {
        registries.clear();
    }

    @Override
    public Set<MetricRegistryInfo> getMetricRegistryInfos() {
        return registries.keySet();
    }

    @Override
    public Collection<RatisMetricRegistry> getMetricRegistries() {
        return registries.values();
    }

    @Override
    public void addReporterRegistration(Consumer<RatisMetricRegistry> start, Consumer<RatisMetricRegistry> stop) {
        throw new UnsupportedOperationException("internal error: Ratis metric reporters are not supported");
    }

    @Override
    public void enableJmxReporter() {
        throw new UnsupportedOperationException("internal error: Ratis metric reporters are not supported");
    }

    @Override
    public void enableConsoleReporter(TimeDuration period) {
        throw new UnsupportedOperationException("internal error: Ratis metric reporters are not supported");
    }

    private record Registry(MetricRegistryInfo info, Map<String, LongCounter> counters) implements RatisMetricRegistry {
        @Override
        public MetricRegistryInfo getMetricRegistryInfo() {
            return info;
        }

        @Override
        public LongCounter counter(String name) {
            return counters.computeIfAbsent(name, key -> new Counter(new AtomicLong()));
        }

        @Override
        public Timekeeper timer(String name) {
            return NO_TIMES;
        }

        @Override
        public <T> void gauge(String name, Supplier<Supplier<T>> value) {
            // MemberStatus asks the member itself.
        }

        @Override
        public boolean remove(String name) {
            return counters.remove(name) != null;
        }
    }

    private record Counter(AtomicLong count) implements LongCounter {
        @Override
        public void inc(long by) {
            count.addAndGet(by);
        }

        @Override
        public void dec(long by) {
            count.addAndGet(-by);
        }

        @Override
        public long getCount() {
            return count.get();
        }
    }
}
