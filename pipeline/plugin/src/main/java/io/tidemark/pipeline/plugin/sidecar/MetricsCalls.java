package io.tidemark.pipeline.plugin.sidecar;

import io.tidemark.pipeline.plugin.protocol.Fields;
import io.tidemark.pipeline.repository.catalog.recovery.RecoveryWindow;
import java.time.Instant;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Adds the recovery window to the metrics of the instance manager. An error would cost its other metrics, so what is not known is left out. */
record MetricsCalls(Instance instance) {
    private static final int GAUGE = 2;

    private enum Gauge {
        RECOVERABLE_FROM("the earliest moment that can be restored, without a gap up to the latest"),
        RECOVERABLE_UNTIL("the end of the recovery window: its last commit, restore point or backup"),
        BACKUP_LAST("when the newest backup ended");

        private final String help;

        Gauge(String help) {
            this.help = help;
        }

        String title() {
            return "cnpg_tidemark_" + name().toLowerCase(Locale.ROOT) + "_timestamp_seconds";
        }

        @Nullable
        Instant in(RecoveryWindow window) {
            return switch (this) {
                case RECOVERABLE_FROM -> window.from();
                case RECOVERABLE_UNTIL -> window.until();
                case BACKUP_LAST -> window.lastBackup();
            };
        }
    }

    Fields define() {
        Fields all = Fields.NONE;
        for (Gauge gauge : Gauge.values()) {
            all = all.with(
                    1,
                    Fields.NONE
                            .with(1, gauge.title())
                            .with(2, gauge.help)
                            .with(3, "repository")
                            .with(5, Fields.NONE.with(1, GAUGE)));
        }
        return all;
    }

    Fields collect() {
        Fields all = Fields.NONE;
        for (Map.Entry<String, RecoveryWindow> window : Protection.of(instance)
                .map(Protection::windows)
                .orElse(Map.of())
                .entrySet()) {
            for (Gauge gauge : Gauge.values()) {
                Instant time = gauge.in(window.getValue());
                if (time != null) {
                    all = all.with(
                            1,
                            Fields.NONE
                                    .withDouble(1, time.toEpochMilli() / 1000.0)
                                    .with(2, gauge.title())
                                    .with(3, window.getKey()));
                }
            }
        }
        return all;
    }
}
