package dev.understudy.serve.timeline;

import dev.understudy.base.memory.Reservation;
import dev.understudy.data.engine.ClientIdentity;
import dev.understudy.data.engine.Provenance;
import dev.understudy.serve.timeline.Summary.Part;
import dev.understudy.serve.timeline.Summary.Volume;
import dev.understudy.store.archive.Archive;
import dev.understudy.store.archive.ArchiveException;
import dev.understudy.store.archive.ArchivedTransaction;
import dev.understudy.store.archive.RowParser;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * One pass of the command log --summary, which adds up the selected transactions by table and by client.
 *
 * <p>All runs of a program are one client. If there are still too many clients to keep, the pass repeatedly drops the smaller half, and a second pass
 * counts only the largest. So every figure is exact, but a client whose writes are spread thinly among thousands of others may be missed.
 */
final class LogSummary implements Archive.Visitor {
    static final int KEPT_LIMIT_CLIENTS = 10_000;
    /** What a client takes without its name and tables, and what each of its tables takes. */
    private static final int CLIENT_BYTES = 300;
    private static final int TABLE_BYTES = 130;

    private final Moments moments;
    private final Request request;
    private final LogScope scope;
    /** The only clients to keep; null in the first pass. */
    private final Set<String> chosen;
    private final Reservation memory;
    private final Sums all = new Sums();
    private final Map<String, Sums> clients = new HashMap<>();
    private final LongSummaryStatistics dates = new LongSummaryStatistics();
    private final List<Report.Item> noticesNewestFirst = new ArrayList<>();
    private boolean hasDropped;

    private static final class Sums {
        private final Map<String, Volume> tables = new HashMap<>();
        private Volume total = Volume.NONE;

        void add(Map<String, Volume> transaction) {
            transaction.forEach((table, volume) -> tables.merge(table, volume.asOneWrite(), Volume::plus));
            total = total.plus(transaction.values().stream().reduce(Volume.NONE, Volume::plus).asOneWrite());
        }

        long footprintBytes(String client) {
            return tables.isEmpty() ? 0 : CLIENT_BYTES + 2L * client.length() + (long) TABLE_BYTES * tables.size();
        }
    }

    private LogSummary(Moments moments, Request request, LogScope scope, Set<String> chosen) {
        this.moments = moments;
        this.request = request;
        this.scope = scope;
        this.chosen = chosen;
        this.memory = moments.archive().memory().part();
    }

    static List<Report.Item> run(Moments moments, Request request, LogScope scope) {
        LogSummary pass = new LogSummary(moments, request, scope, null);
        scope.scan(pass);
        if (pass.hasDropped) {
            Set<String> largest = pass.largestClients().limit(request.limit()).collect(Collectors.toSet());
            pass.memory.close();
            pass = new LogSummary(moments, request, scope, largest);
            scope.scan(pass);
        }
        return pass.items();
    }

    @Override
    public boolean transaction(ArchivedTransaction transaction, RowParser parser) {
        Provenance provenance = transaction.provenance();
        Map<String, Volume> tables = new HashMap<>();
        if (request.isOfClient(provenance)) {
            transaction.forEachSize(parser, scope::includes, row -> tables.merge(row.table().name(), Volume.of(row), Volume::plus));
        }
        if (!tables.isEmpty()) {
            all.add(tables);
            add(ClientIdentity.withoutProcessId(provenance.client()), tables);
            if (provenance.isDated()) {
                dates.accept(provenance.dateMs());
            }
        }
        return true;
    }

    private void add(String client, Map<String, Volume> tables) {
        if (chosen != null && !chosen.contains(client)) {
            return;
        } else if (clients.size() == KEPT_LIMIT_CLIENTS && !clients.containsKey(client)) {
            hasDropped = true;
            largestClients().skip(KEPT_LIMIT_CLIENTS / 2).toList().forEach(small -> memory.shrink(clients.remove(small).footprintBytes(small)));
        }
        Sums sums = clients.computeIfAbsent(client, _ -> new Sums());
        long beforeBytes = sums.footprintBytes(client);
        sums.add(tables);
        if (sums.footprintBytes(client) > beforeBytes) {
            memory.grow(sums.footprintBytes(client) - beforeBytes);
        }
    }

    private Stream<String> largestClients() {
        return clients.keySet().stream().sorted(Comparator.comparing((String client) -> clients.get(client).total, request.order().largestFirst())
                .thenComparing(Comparator.naturalOrder()));
    }

    private List<Part> tables(Sums sums) {
        return sums.tables.entrySet().stream().map(table -> new Part(table.getKey(), table.getValue(), List.of()))
                .sorted(Comparator.comparing(Part::volume, request.order().largestFirst()).thenComparing(Part::name)).toList();
    }

    private List<Report.Item> items() {
        if (scope.reachesStart()) {
            boundary(0);
        }
        List<Report.Item> items = new ArrayList<>(noticesNewestFirst.reversed());
        if (chosen != null) {
            items.add(new Report.Notice("limit", "more than " + KEPT_LIMIT_CLIENTS + " clients wrote, so one with many small writes may be among the others"
                    + "; select a shorter range or a table"));
        }
        List<Part> listed = largestClients().limit(request.limit()).map(name -> new Part(name, clients.get(name).total, tables(clients.get(name)))).toList();
        items.add(new Summary(dates.getCount() == 0 ? 0 : dates.getMin(), dates.getCount() == 0 ? 0 : dates.getMax(), all.total, tables(all), listed,
                listed.stream().map(Part::volume).reduce(all.total, Volume::minus)));
        return items;
    }

    @Override
    public void boundary(int segment) {
        noticesNewestFirst.add(moments.chronology().describe(segment));
    }

    @Override
    public void damaged(ArchiveException fault) {
        noticesNewestFirst.add(new Report.Notice("gap", fault.getMessage()));
    }
}
