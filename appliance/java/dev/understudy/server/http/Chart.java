package dev.understudy.server.http;

import java.util.List;
import java.util.Locale;
import java.util.function.DoubleFunction;

/** Curves over the last minutes, as a picture. */
final class Chart {
    private static final int WIDTH = 600;
    private static final int HEIGHT = 120;
    private static final int MINUTE_SECONDS = 60;

    /**
     * A curve.
     *
     * @param style of the line
     * @param name what it shows
     * @param values one for each second, the latest last
     */
    record Curve(String style, String name, List<Double> values) {}

    private Chart() {
    }

    /** Draws curves on one scale from 0, with the latest values in figures. */
    static void draw(String title, List<Curve> curves, DoubleFunction<String> unit, Html to) {
        int minutes = Math.max(1, Math.ceilDiv(curves.getFirst().values().size(), MINUTE_SECONDS));
        double highest = curves.stream().flatMap(curve -> curve.values().stream()).mapToDouble(Double::doubleValue).max().orElse(0);
        to.add("<figure class=\"chart\"><figcaption>%s", title);
        for (Curve curve : curves) {
            double latest = curve.values().isEmpty() ? 0 : curve.values().getLast();
            to.add(" <span class=\"%s\">%s<b>%s</b></span>", curve.style(), curve.name(), unit.apply(latest));
        }
        to.add("</figcaption><svg viewBox=\"0 0 %s %s\" preserveAspectRatio=\"none\" role=\"img\" aria-label=\"%s\">", WIDTH, HEIGHT, title);
        for (Curve curve : curves) {
            if (highest > 0) {
                to.add("<polyline class=\"%s\" points=\"%s\"/>", curve.style(), points(curve.values(), highest, minutes * MINUTE_SECONDS));
            }
        }
        to.add("</svg><div class=\"axis\"><span>%s min ago</span><span>highest %s</span><span>now</span></div></figure>", minutes,
                unit.apply(highest));
    }

    private static String points(List<Double> values, double highest, int seconds) {
        StringBuilder points = new StringBuilder();
        int first = seconds - values.size();
        for (int i = 0; i < values.size(); i++) {
            double x = (first + i + 1.0) * WIDTH / seconds;
            points.append(String.format(Locale.ROOT, "%.1f,%.1f ", x, HEIGHT - 2 - values.get(i) / highest * (HEIGHT - 8)));
        }
        return points.toString();
    }
}
