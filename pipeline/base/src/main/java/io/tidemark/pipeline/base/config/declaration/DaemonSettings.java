package io.tidemark.pipeline.base.config.declaration;

import io.tidemark.pipeline.base.config.DaemonRules;
import io.tidemark.pipeline.base.config.MetricsAddress;
import io.tidemark.pipeline.base.config.declaration.Setting.Disclosure;
import java.time.Duration;
import java.util.List;

/** Declares the settings of the daemon, {@code daemon.*}. {@link Settings} includes them. */
public final class DaemonSettings {
    public static final Setting<DaemonRules.Start> START = new Setting<>(
            "daemon.start",
            new Choice<>(List.of(
                    new Choice.Word<>("auto", DaemonRules.Start.AUTO),
                    new Choice.Word<>("never", DaemonRules.Start.NEVER))),
            "auto",
            Disclosure.OPEN,
            "Whether archive-push and archive-get start a daemon in the background if none answers, so that the next segments take"
                    + " only milliseconds. `never`: they use only a"
                    + " service that you start yourself.",
            "auto");

    public static final Setting<Duration> IDLE = new Setting<>(
            "daemon.idle",
            new SettingType.Time("10s", "30d"),
            "10m",
            Disclosure.OPEN,
            "A daemon that was started in the background ends if PostgreSQL asks nothing of it for this long.",
            "10m");

    public static final Setting<MetricsAddress> METRICS = new Setting<>(
            "daemon.metrics",
            new MetricsAddressText(),
            "127.0.0.1:9797",
            Disclosure.OPEN,
            "The address where the service shows its metrics: to Prometheus at /metrics, and as a page for people at /. Everybody"
                    + " who can reach the address can read them: names of clusters, repositories and restore points, sizes and times. A"
                    + " daemon that was started in the background shows none.",
            "127.0.0.1:9797");

    static final List<Setting<?>> ALL = List.of(START, IDLE, METRICS);

    private DaemonSettings() {}
}
