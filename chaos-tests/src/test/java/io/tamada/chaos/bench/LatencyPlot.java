package io.tamada.chaos.bench;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.Comparator;
import java.util.Formatter;
import java.util.Iterator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BinaryOperator;

/// Draws the latency of writes over time as an SVG image, with a logarithmic vertical axis.
final class LatencyPlot {

    /// @param at the seconds since the failure.
    record PlottedWrite(double at, double latencySeconds) {}

    private static final List<String> COLORS = List.of("#0072b2", "#d55e00");
    private static final List<String> LATENCIES = List.of("1 ms", "10 ms", "100 ms", "1 s", "10 s");
    private static final double START = -1;

    /// One dot shows the slowest write of this many seconds.
    private static final double BUCKET = 0.04;

    private final Formatter svg = new Formatter(Locale.ROOT);
    private final double end;

    private LatencyPlot(double end) {
        this.end = end;
    }

    static void write(Map<String, List<PlottedWrite>> series, Path file) {
        var plot =
                new LatencyPlot(
                        series.values().stream()
                                .flatMap(List::stream)
                                .mapToDouble(PlottedWrite::at)
                                .max()
                                .orElseThrow());
        plot.axes();
        Iterator<String> colors = COLORS.iterator();
        series.forEach((name, writes) -> plot.dots(name, writes, colors.next()));
        try {
            Files.writeString(file, (plot.svg + "</svg>\n").replace("><", ">\n<"));
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
    }

    private void axes() {
        svg.format(
                "<svg xmlns='http://www.w3.org/2000/svg' viewBox='0 0 760 330' font-family='sans-serif' font-size='13'>");
        svg.format(
                "<rect width='760' height='330' fill='white'/><text x='10' y='18'>write latency</text>");
        for (int i = 0; i < LATENCIES.size(); i++) {
            double y = y(Math.pow(10, i - 3));
            svg.format(
                    "<path d='M70 %.0fH740' stroke='#ddd'/><text x='62' y='%.0f' text-anchor='end'>%s</text>",
                    y, y + 4, LATENCIES.get(i));
        }
        for (int second = 0; second < end; second += end > 15 ? 5 : 1) {
            svg.format("<text x='%.0f' y='300' text-anchor='middle'>%d</text>", x(second), second);
        }
        svg.format(
                "<path d='M%.0f 25V285' stroke='#888'/><text x='405' y='322' text-anchor='middle'>seconds since the primary's machine was killed</text>",
                x(0));
    }

    private void dots(String name, List<PlottedWrite> writes, String color) {
        Comparator<PlottedWrite> byLatency =
                Comparator.comparingDouble(PlottedWrite::latencySeconds);
        Map<Long, PlottedWrite> slowest = new TreeMap<>();
        writes.stream()
                .filter(it -> it.at() >= START)
                .forEach(it ->
                        slowest.merge(
                                Math.round(it.at() / BUCKET), it, BinaryOperator.maxBy(byLatency)));
        svg.format("<g fill='%s'>", color);
        slowest.values()
                .forEach(it ->
                        svg.format(
                                "<circle cx='%.0f' cy='%.0f' r='2.5'/>",
                                x(it.at()), y(it.latencySeconds())));
        PlottedWrite peak = Collections.max(slowest.values(), byLatency);
        svg.format(
                "<text x='%.0f' y='%.0f' text-anchor='%s'>%s: %.2f s</text></g>",
                x(peak.at()),
                y(peak.latencySeconds()) - 9,
                peak.at() < end / 2 ? "start" : "middle",
                name,
                peak.latencySeconds());
    }

    private double x(double seconds) {
        return 70 + 670 * (seconds - START) / (end - START);
    }

    private static double y(double seconds) {
        return Math.min(285, 110 - 50 * Math.log10(seconds));
    }
}
