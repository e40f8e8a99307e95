package io.tidemark.pipeline.base.config;

import io.tidemark.pipeline.base.config.declaration.Choice;
import io.tidemark.pipeline.base.config.declaration.Setting;
import io.tidemark.pipeline.base.config.declaration.Setting.Disclosure;
import io.tidemark.pipeline.base.config.declaration.SettingType;
import io.tidemark.pipeline.base.config.declaration.SettingValues;
import java.time.Duration;
import java.util.List;

/**
 * The settings {@code daemon.*}.
 *
 * @param start whether a command starts a daemon if none answers
 * @param idle after how long without a call such a daemon ends
 * @param metrics the address where the service offers its metrics
 */
public record DaemonRules(Start start, Duration idle, MetricsAddress metrics) {
    static final Setting<Start> START = new Setting<>(
            "daemon.start",
            Choice.of(Start.AUTO, Start.NEVER),
            "auto",
            Disclosure.OPEN,
            "Whether archive-push and archive-get start a daemon in the background if none answers, so that the next segments take"
                    + " only milliseconds. `never`: they use only a"
                    + " service that you start yourself.",
            "auto");

    static final Setting<Duration> IDLE = new Setting<>(
            "daemon.idle",
            new SettingType.Time("10s", "30d"),
            "10m",
            Disclosure.OPEN,
            "A daemon that was started in the background ends if PostgreSQL asks nothing of it for this long.",
            "10m");

    static final Setting<MetricsAddress> METRICS = new Setting<>(
            "daemon.metrics",
            new MetricsAddressText(),
            "127.0.0.1:9797",
            Disclosure.OPEN,
            "The address where the service shows its metrics: to Prometheus at /metrics, and as a page for people at /. Everybody"
                    + " who can reach the address can read them: names of clusters, repositories and restore points, sizes and times. A"
                    + " daemon that was started in the background shows none.",
            "127.0.0.1:9797");

    static final List<Setting<?>> ALL = List.of(START, IDLE, METRICS);

    /** Whether commands start a daemon. */
    public enum Start {
        AUTO,
        NEVER
    }

    static DaemonRules read(SettingValues values) {
        return new DaemonRules(values.required(START), values.required(IDLE), values.required(METRICS));
    }
}
