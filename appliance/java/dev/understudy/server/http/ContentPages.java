package dev.understudy.server.http;

import dev.understudy.base.vlog.NumberText;
import dev.understudy.data.engine.DatabaseSnapshot;
import dev.understudy.data.engine.Row;
import dev.understudy.data.engine.TableSnapshot;
import dev.understudy.data.schema.TableSchema;
import dev.understudy.data.value.UuidAtom;
import dev.understudy.server.assembly.Audits;
import dev.understudy.server.assembly.Observation;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** What databases hold, to be looked at: their tables, the rows of one, and one row. */
final class ContentPages {
    private static final String NO_DATABASE = "there is no such database on this server; check the name";
    private static final int PATIENCE_MS = 2_000;

    private final Observation observation;
    private final HistorySection history;

    ContentPages(Observation observation, Audits audits) {
        this.observation = observation;
        this.history = new HistorySection(audits);
    }

    Map<String, Route> routes() {
        return Map.of("/tables", new Route(true, this::tables), "/rows", new Route(true, this::rows), "/history", new Route(true, this::changes));
    }

    private HttpAnswer tables(PageQuery question) {
        String database = question.get("db");
        DatabaseSnapshot contents = contents(database);
        if (contents == null) {
            return unavailable(database);
        }
        return PageLayout.page(database, question, (asked, to) -> {
            writePath(database, "", to);
            to.add("<section id=\"tables\"><h2>%s <small>schema version %s</small></h2><ul class=\"tables\">", database, contents.schema().version());
            for (TableSnapshot table : contents.tables()) {
                to.add("<li id=\"t-%s\" class=\"%s\"><a href=\"%s\">%s</a> <b>%s</b>", table.schema().name(), table.rowCount() == 0 ? "empty" : "",
                        ValueHtml.address(database, table.schema().name()), table.schema().name(), NumberText.number(table.rowCount()));
            }
            to.add("</ul></section>");
        });
    }

    private HttpAnswer changes(PageQuery question) {
        String database = question.get("db");
        if (isUnknown(database)) {
            return HttpAnswer.text(HttpAnswer.NOT_FOUND, NO_DATABASE);
        }
        return PageLayout.page(database, question, (asked, to) -> {
            writePath(database, "", to);
            if (asked.get("id") == null) {
                history.writeTimeline(database, contents(database), asked, to);
            } else {
                history.writeTransaction(database, asked.get("id"), to);
            }
        });
    }

    private HttpAnswer rows(PageQuery question) {
        DatabaseSnapshot contents = contents(question.get("db"));
        TableSchema schema = contents == null || question.get("table") == null ? null : contents.schema().table(question.get("table"));
        if (schema == null) {
            return contents == null ? unavailable(question.get("db")) : HttpAnswer.text(HttpAnswer.NOT_FOUND, "the database has no such table; check the name");
        }
        TableSnapshot table = contents.tables().get(schema.index());
        if (question.get("row") == null) {
            return PageLayout.page(schema.name(), question, (asked, to) -> new RowsPage(contents, table, asked).write(to));
        }
        Row row = row(table, question.get("row"));
        String database = contents.schema().name();
        UuidAtom uuid = UuidAtom.parse(question.get("row"));
        if (row == null && (uuid == null || !history.hasArchive(database))) {
            return HttpAnswer.text(HttpAnswer.NOT_FOUND, "there is no such row; it may have been deleted");
        }
        return PageLayout.page(row == null ? RowNames.brief(uuid) : RowNames.of(schema, row), question, (asked, to) -> {
            if (row == null) {
                writePath(database, schema.name(), to);
                to.add("<section id=\"row\"><h2>%s <small>is not in %s now</small></h2></section>", uuid, schema.name());
            } else {
                new RowPage(contents, schema, row).write(to);
            }
            if (history.hasArchive(database)) {
                history.writeRow(database, schema.name(), uuid, to);
            }
        });
    }

    private static Row row(TableSnapshot table, String text) {
        UuidAtom uuid = UuidAtom.parse(text);
        for (int page = 0; page < table.pageCount(); page++) {
            for (Row row : table.page(page)) {
                if (row != null && row.uuid().equals(uuid)) {
                    return row;
                }
            }
        }
        return null;
    }

    /** The head of each of these pages, with links to what is above it. */
    static void writePath(String database, String table, Html to) {
        to.add("<header id=\"top\"><h1><a href=\"/\">Understudy</a> <small><a href=\"/tables?db=%s\">%s</a>", ValueHtml.encoded(database), database);
        if (!table.isEmpty()) {
            to.add(" / <a href=\"%s\">%s</a>", ValueHtml.address(database, table), table);
        }
        to.add("</small></h1></header>");
    }

    private boolean isUnknown(String database) {
        return observation.databases().stream().noneMatch(served -> served.name().equals(database));
    }

    private HttpAnswer unavailable(String database) {
        return HttpAnswer.text(HttpAnswer.NOT_FOUND, isUnknown(database) ? NO_DATABASE : "the database is busy or not available yet; try again later");
    }

    private DatabaseSnapshot contents(String database) {
        try {
            return database == null ? null : observation.contents(database).get(PATIENCE_MS, TimeUnit.MILLISECONDS);
        } catch (TimeoutException | ExecutionException e) {
            return null;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return null;
        }
    }
}
