package dev.understudy.bench;

import java.util.List;
import java.util.Locale;
import java.util.function.Function;

/** Draws three costs of the manual's fleet table against the number of hypervisors, on logarithmic axes. Lengths are in pixels. */
final class FleetChart {
    private static final int PANEL_WIDTH = 290;
    private static final int LEFT = 55;
    private static final int TOP = 35;
    private static final int PLOT_WIDTH = 210;
    private static final int PLOT_HEIGHT = 180;
    private static final int LINE_HEIGHT = 20;
    private static final int BOTTOM = TOP + PLOT_HEIGHT;
    private static final List<Panel> PANELS = List.of(new Panel("new port", "CPU for a new port, ms"),
            new Panel("cond_change", "CPU for a condition change, ms"), new Panel("peak", "Peak memory, MiB"));
    private static final List<Series> SERIES = List.of(new Series(ServerKind.OURS, "Understudy", "#0072b2"),
            new Series(ServerKind.PEER, "Open vSwitch", "#d55e00"));

    private final StringBuilder svg = new StringBuilder();

    private record Panel(String figure, String title) {}

    private record Series(String server, String name, String colour) {}

    private record Point(String server, int hypervisors, double cost) {}

    private record Axis(double low, double high, int length) {
        double at(double value) {
            return length * Math.log(value / low) / Math.log(high / low);
        }
    }

    private FleetChart() {
    }

    static String svg(List<Reading> readings, Function<Reading, String> values) {
        FleetChart chart = new FleetChart();
        chart.add("<svg xmlns='http://www.w3.org/2000/svg' width='%d' height='%d' font-family='sans-serif' font-size='12' text-anchor='middle'>",
                PANELS.size() * PANEL_WIDTH, BOTTOM + 4 * LINE_HEIGHT);
        chart.add("<rect width='100%%' height='100%%' fill='white'/>");
        for (Panel panel : PANELS) {
            chart.draw(panel, readings.stream().filter(reading -> reading.figure().equals(panel.figure())).map(reading -> new Point(reading.columns(),
                    Integer.parseInt(reading.run().replaceAll("\\D", "")), Double.parseDouble(values.apply(reading).replace(",", "")))).toList());
        }
        for (Series series : SERIES) {
            chart.add("<text x='%d' y='%d' fill='%s'>&#9679; %s</text>", PANEL_WIDTH + LEFT + SERIES.indexOf(series) * PLOT_WIDTH,
                    BOTTOM + 7 * LINE_HEIGHT / 2, series.colour(), series.name());
        }
        return chart.svg + "</svg>\n";
    }

    private void draw(Panel panel, List<Point> points) {
        List<Integer> sizes = points.stream().map(Point::hypervisors).distinct().sorted().toList();
        List<Double> decades = points.stream().map(point -> Math.pow(10, Math.floor(Math.log10(point.cost())))).sorted().toList();
        Axis x = new Axis(sizes.getFirst(), sizes.getLast(), PLOT_WIDTH);
        Axis y = new Axis(decades.getFirst(), 10 * decades.getLast(), -PLOT_HEIGHT);
        add("<g transform='translate(%d %d)'>", LEFT + PANELS.indexOf(panel) * PANEL_WIDTH, BOTTOM);
        add("<text x='%d' y='%d' font-weight='bold'>%s</text>", PLOT_WIDTH / 2, -PLOT_HEIGHT - TOP / 2, panel.title());
        add("<text x='%d' y='%d'>Hypervisors</text>", PLOT_WIDTH / 2, 2 * LINE_HEIGHT);
        sizes.forEach(size -> add("<text x='%.1f' y='%d'>%,d</text>", x.at(size), LINE_HEIGHT, size));
        for (double tick = y.low(); tick <= y.high(); tick *= 10) {
            add("<path d='M0 %.1f h%d' stroke='#ccc'/>", y.at(tick), PLOT_WIDTH);
            add("<text dx='-8' y='%.1f' dy='4' text-anchor='end'>" + (tick < 1 ? "%.1g" : "%,.0f") + "</text>", y.at(tick), tick);
        }
        for (Series series : SERIES) {
            List<Point> own = points.stream().filter(point -> point.server().equals(series.server())).toList();
            List<String> path = own.stream().map(point -> String.format(Locale.ROOT, "%.1f,%.1f", x.at(point.hypervisors()), y.at(point.cost()))).toList();
            add("<polyline points='%s' fill='none' stroke='%s' stroke-width='2'/>", String.join(" ", path), series.colour());
            path.forEach(place -> add("<circle transform='translate(%s)' r='3.5' fill='%s'/>", place, series.colour()));
        }
        add("</g>");
    }

    private void add(String format, Object... values) {
        svg.append(String.format(Locale.ROOT, format, values)).append('\n');
    }
}
