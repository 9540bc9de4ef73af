package dev.understudy.bench;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.IntStream;

/** All values of a run, and their table in Markdown. */
final class Table {
    /** The value of a time or a size that could not be measured because the server exited or stalled. */
    static final double FAILED = Double.POSITIVE_INFINITY;

    private final Map<Figure, Map<String, List<Double>>> values = new LinkedHashMap<>();

    /** Adds a row to the table, so that it shows even if nothing comes of it. */
    void expect(Figure figure) {
        values.computeIfAbsent(figure, _ -> new LinkedHashMap<>());
    }

    void record(Figure figure, String server, double value) {
        expect(figure);
        values.get(figure).computeIfAbsent(server, _ -> new ArrayList<>()).add(value);
    }

    /** The table: medians, in brackets the least and the most of the rounds. */
    String markdown() {
        StringBuilder text = new StringBuilder();
        text.append("| work | figure | peer | ours | ours / peer | goal | reached |\n|---|---|---|---|---|---|---|\n");
        values.forEach((figure, byServer) -> {
            double peer = summary(figure, byServer.get(ServerKind.PEER));
            double ours = summary(figure, byServer.get(ServerKind.OURS));
            double goal = figure.goalGiven(peer);
            text.append("| ").append(figure.work()).append(" | ").append(figure.what()).append(", ").append(figure.unit())
                    .append(" | ").append(cell(figure, byServer.get(ServerKind.PEER))).append(" | ").append(cell(figure, byServer.get(ServerKind.OURS)))
                    .append(" | ").append(Double.isFinite(peer) && Double.isFinite(ours / peer) ? number(ours / peer) : "")
                    .append(spread(figure, byServer.get(ServerKind.OURS), byServer.get(ServerKind.PEER)))
                    .append(" | ").append(Double.isFinite(goal) ? number(goal) : "")
                    .append(" | ").append(verdict(figure, ours, goal)).append(" |\n");
        });
        return text.toString();
    }

    /** The least and the most ratio of two rounds that ran one after the other. */
    private static String spread(Figure figure, List<Double> ours, List<Double> peer) {
        int rounds = ours == null || peer == null || figure.summary() != Figure.Summary.MEDIAN ? 0 : Math.min(ours.size(), peer.size());
        double[] ratios = IntStream.range(0, rounds).mapToDouble(round -> ours.get(round) / peer.get(round)).filter(Double::isFinite).sorted().toArray();
        return ratios.length < 2 ? "" : " [" + number(ratios[0]) + "-" + number(ratios[ratios.length - 1]) + "]";
    }

    private static String verdict(Figure figure, double ours, double goal) {
        if (Double.isNaN(ours) || Double.isNaN(goal)) {
            return "";
        }
        return ours != FAILED && figure.reaches(ours, goal) ? "yes" : "no";
    }

    private static double summary(Figure figure, List<Double> rounds) {
        return rounds == null ? Double.NaN : switch (figure.summary()) {
            case MEDIAN -> median(rounds);
            case TOTAL -> rounds.stream().mapToDouble(Double::doubleValue).sum();
            case WORST -> rounds.stream().mapToDouble(Double::doubleValue).max().orElse(Double.NaN);
        };
    }

    private static String cell(Figure figure, List<Double> rounds) {
        if (rounds == null) {
            return "";
        }
        double[] sorted = sorted(rounds);
        String median = number(summary(figure, rounds));
        boolean isOne = sorted.length == 1 || figure.summary() != Figure.Summary.MEDIAN;
        return isOne ? median : median + " [" + number(sorted[0]) + "-" + number(sorted[sorted.length - 1]) + "]";
    }

    private static double median(List<Double> rounds) {
        double[] sorted = sorted(rounds);
        int middle = sorted.length / 2;
        return sorted.length % 2 == 1 ? sorted[middle] : (sorted[middle - 1] + sorted[middle]) / 2;
    }

    private static double[] sorted(List<Double> rounds) {
        double[] sorted = rounds.stream().mapToDouble(Double::doubleValue).toArray();
        Arrays.sort(sorted);
        return sorted;
    }

    /** Three significant digits. */
    private static String number(double value) {
        if (Double.isNaN(value) || Double.isInfinite(value)) {
            return value == FAILED ? "failed" : "";
        }
        if (value == 0) {
            return "0";
        }
        if (value >= 1000) {
            double scale = Math.pow(10, Math.floor(Math.log10(value)) - 2);
            return String.format(Locale.ROOT, "%,.0f", Math.round(value / scale) * scale);
        }
        return String.format(Locale.ROOT, value >= 100 ? "%.0f" : value >= 10 ? "%.1f" : value >= 1 ? "%.2f" : "%.3f", value);
    }
}
