package dev.understudy.server.http;

import dev.understudy.base.memory.MemoryBudget;
import dev.understudy.base.memory.Use;
import dev.understudy.base.vlog.LongWork;
import dev.understudy.base.vlog.NumberText;
import dev.understudy.net.group.Health;
import dev.understudy.net.wire.WireLimits;
import dev.understudy.serve.health.Finding;
import dev.understudy.serve.health.HealthJudgement;
import dev.understudy.serve.role.DatabaseStatus;
import dev.understudy.serve.role.Remedy;
import dev.understudy.server.assembly.Administration;
import dev.understudy.server.assembly.Observation;
import dev.understudy.server.assembly.ObservedDatabase;
import dev.understudy.server.metrics.CopyStatus;
import dev.understudy.server.metrics.Sampler;
import dev.understudy.server.metrics.Trend;
import dev.understudy.server.session.ObservedSession;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The first page: how this server and those that it works with fare, at a glance. */
final class OverviewPage {
    private static final int SESSIONS_SHOWN = 20;

    private final Administration server;
    private final Sampler samples;
    private final String host;

    OverviewPage(Administration server, Sampler samples, String host) {
        this.server = server;
        this.samples = samples;
        this.host = host;
    }

    HttpAnswer answer(PageQuery question) {
        return PageLayout.page("Understudy on " + host, question, (asked, html) -> write(html));
    }

    private void write(Html to) {
        Map<String, DatabaseStatus> together = server.shared().stream().collect(Collectors.toMap(DatabaseStatus::database, Function.identity()));
        Map<String, CopyStatus> copies = CopyStatus.all(server).stream().collect(Collectors.toMap(CopyStatus::database, Function.identity()));
        Map<String, HealthJudgement> judgements = server.health();
        Health worst = copies.values().stream().map(CopyStatus::health).max(Comparator.naturalOrder()).orElse(Health.GOOD);
        to.add("<header id=\"top\"><h1>Understudy <small>on %s</small></h1><p class=\"verdict %s\">%s</p></header>", host, classOf(worst),
                copies.isEmpty() ? "no databases" : worst == Health.GOOD ? "healthy" : worst.word());
        List<LongWork.Progress> works = LongWork.all();
        if (!works.isEmpty()) {
            to.add("<section id=\"work\"><h2>In progress</h2>");
            works.forEach(work -> to.add("<p><progress max=\"100\" value=\"%s\"></progress> %s</p>", work.percent(), work));
            to.add("</section>");
        }
        Observation observation = server.observation();
        for (ObservedDatabase database : observation.databases()) {
            CopyStatus copy = copies.get(database.name());
            if (copy != null) {
                write(database, copy, together.get(database.name()), judgements.get(database.name()), to);
            }
        }
        writeMemory(observation.budget(), to);
        writeSessions(observation.sessions(), to);
    }

    private static String classOf(Health health) {
        return switch (health) {
            case GOOD -> "good";
            case DEGRADED -> "warn";
            case BROKEN -> "bad";
        };
    }

    private void write(ObservedDatabase database, CopyStatus copy, DatabaseStatus status, HealthJudgement judgement, Html to) {
        to.add("<section id=\"db-%s\"><h2>%s <small class=\"%s\">%s</small></h2>", database.name(), database.name(), copy.role(), copy.role());
        for (Finding finding : judgement == null ? List.<Finding>of() : judgement.findings()) {
            write(finding, to);
        }
        if (status != null) {
            GroupPicture.draw(status, copy, status.self(server.pairing().server()), database.cluster() == null ? server.group() : null, to);
        } else {
            GroupPicture.drawAlone(copy, host, to);
        }
        writeFacts(database, status, to);
        List<Trend.Point> trend = samples.trend(database.name());
        to.add("<div class=\"charts\">");
        Chart.draw("Commits per second", List.of(new Chart.Curve("one", "", trend.stream().map(Trend.Point::commits).toList())), NumberText::number, to);
        Chart.draw("Latency", List.of(new Chart.Curve("one", "p50 ", trend.stream().map(Trend.Point::medianSeconds).toList()),
                new Chart.Curve("two", "p99 ", trend.stream().map(Trend.Point::slowSeconds).toList())),
                seconds -> seconds == 0 ? "–" : NumberText.seconds(seconds), to);
        to.add("</div>");
        RoleTimeline.draw(server.roleHistory(database.name()), System.currentTimeMillis(), to);
        to.add("</section>");
    }

    /** What is the matter, since when, and what to do, with each command ready for copying. */
    static void write(Finding finding, Html to) {
        to.add("<p class=\"finding %s\">%s", classOf(finding.health()), finding.reason());
        if (finding.sinceMs() != 0) {
            to.add(" <small>since %s, for %s</small>", NumberText.time(finding.sinceMs()), NumberText.age(System.currentTimeMillis() - finding.sinceMs()));
        }
        to.add(" <small>%s</small>", finding.code());
        for (Remedy.Step step : finding.remedy().steps()) {
            to.add("<span class=\"remedy\">%s", step.lead());
            if (!step.command().isEmpty()) {
                to.command(step.command());
            }
            to.add("</span>");
        }
        to.add("</p>");
    }

    private static void writeFacts(ObservedDatabase database, DatabaseStatus status, Html to) {
        to.add("<dl>");
        fact("schema version", database.version(), to);
        if (database.file() != null) {
            fact("file", NumberText.bytes(database.file().sizeBytes()) + (database.file().isCompacting() ? ", being compacted" : ""), to);
        }
        if (status != null) {
            fact(database.cluster() == null ? "epoch" : "term", Long.toString(status.roleStatus().epoch().number()), to);
            fact(database.cluster() == null ? "records" : "committed entries",
                    NumberText.number(database.cluster() == null ? status.roleStatus().last().index() : status.roleStatus().released()), to);
            if (status.knowsOthers()) {
                fact("backups in sync", Integer.toString(Math.max(0, status.roleStatus().register().inSync().size() - 1)), to);
            }
        }
        fact("distinct monitors", Integer.toString(database.monitors()), to);
        to.add("<div><dt>contents</dt><dd><a href=\"/tables?db=%s\">browse</a>, <a href=\"/history?db=%s\">changes</a></dd></div></dl>", database.name(),
                database.name());
    }

    private static void fact(String name, String value, Html to) {
        to.add("<div><dt>%s</dt><dd>%s</dd></div>", name, value);
    }

    private static void writeMemory(MemoryBudget budget, Html to) {
        to.add("<section id=\"memory\"><h2>Memory</h2><dl>");
        fact("data", NumberText.bytes(budget.bytes(Use.DATA)) + " of " + NumberText.bytes(budget.dataLimitBytes()), to);
        fact("budget", NumberText.bytes(budget.usedBytes()) + " of " + NumberText.bytes(budget.limitBytes()), to);
        Stream.of(Use.values()).filter(use -> use != Use.DATA && budget.bytes(use) > 0)
                .forEach(use -> fact(use.word(), NumberText.bytes(budget.bytes(use)), to));
        to.add("</dl></section>");
    }

    /** Shows the clients that hold much memory, such as a send backlog, and then those that take the most CPU time. */
    private static void writeSessions(List<ObservedSession> sessions, Html to) {
        to.add("<section id=\"clients\"><h2>Clients <small>%s</small></h2>", sessions.size());
        if (!sessions.isEmpty()) {
            to.add("<table class=\"cards\"><thead><tr><th>connection<th>client<th>age<th>CPU<th>sent<th>transactions<th>condition changes<th>send backlog"
                    + "<th>memory</thead><tbody>");
            Stream.concat(ClientList.top(sessions, "memory", SESSIONS_SHOWN / 2).stream().filter(one -> one.memoryBytes() > WireLimits.SEND_QUEUE_HIGH_BYTES),
                    ClientList.top(sessions, "cpu", SESSIONS_SHOWN).stream()).distinct().limit(SESSIONS_SHOWN).forEach(session -> writeSession(session, to));
            to.add("</tbody></table>");
        }
        if (sessions.size() > SESSIONS_SHOWN) {
            to.add("<p>and %s more; <code>understudy clients --limit=%s</code> lists all</p>", sessions.size() - SESSIONS_SHOWN, sessions.size());
        }
        to.add("</section>");
    }

    private static boolean isSlow(ObservedSession session) {
        return session.queuedBytes() > WireLimits.SEND_QUEUE_HIGH_BYTES;
    }

    private static void writeSession(ObservedSession session, Html to) {
        to.add("<tr><td data-column=\"connection\">%s<td data-column=\"client\">%s<td data-column=\"age\">%s<td data-column=\"CPU\">%s",
                session.name(), session.client(), NumberText.age(session.ageMs()),
                NumberText.percent(session.cpuShare()) + " %, " + ClientList.cpuTime(session));
        to.add("<td data-column=\"sent\">%s<td data-column=\"transactions\">%s<td data-column=\"condition changes\">%s"
                + "<td data-column=\"send backlog\" class=\"%s\">%s", NumberText.bytes(session.sentBytes()), session.transactions(),
                session.conditionChanges(), isSlow(session) ? "slow" : "", NumberText.bytes(session.queuedBytes()));
        to.add("<td data-column=\"memory\">%s", NumberText.bytes(session.memoryBytes()));
    }
}
