package io.tidemark.pipeline.daemon.metrics;

import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.Tag;
import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Writes the figures in Prometheus' format. Micrometer keeps a meter for each figure and its labels. The meter of a figure that
 * is no longer known is removed, so that nobody takes an old value for a new one. One thread at a time.
 */
final class Exposition {
    private final PrometheusMeterRegistry registry = new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);
    private final Map<Row, Cell> cells = new HashMap<>();

    private record Row(Figure figure, List<String> labels) {}

    /** The value that a meter returns. */
    private static final class Cell {
        private final Meter meter;
        private double value;

        Cell(Row row, PrometheusMeterRegistry registry) {
            List<Tag> tags = new ArrayList<>();
            for (int i = 0; i < row.labels().size(); i++) {
                tags.add(Tag.of(row.figure().labels().get(i), row.labels().get(i)));
            }
            this.meter = row.figure().isCounter()
                    ? FunctionCounter.builder(row.figure().title(), this, cell -> cell.value)
                            .description(row.figure().help())
                            .tags(tags)
                            .register(registry)
                    : Gauge.builder(row.figure().title(), this, cell -> cell.value)
                            .description(row.figure().help())
                            .tags(tags)
                            .register(registry);
        }
    }

    /** @param format the requested media type, such as {@code text/plain; version=0.0.4; charset=utf-8} */
    String of(Standing standing, String format) {
        Set<Row> known = new HashSet<>();
        for (Sample sample : Sample.of(standing)) {
            Row row = new Row(sample.figure(), sample.labels());
            known.add(row);
            cells.computeIfAbsent(row, made -> new Cell(made, registry)).value = sample.value();
        }
        cells.entrySet().removeIf(entry -> {
            boolean gone = !known.contains(entry.getKey());
            if (gone) {
                registry.remove(entry.getValue().meter);
            }
            return gone;
        });
        return registry.scrape(format);
    }
}
