package io.tidemark.pipeline.base.config.declaration;

import io.tidemark.pipeline.base.config.ReceiveRules;
import io.tidemark.pipeline.base.config.declaration.Setting.Disclosure;
import java.time.Duration;
import java.util.List;

/** Declares the settings of streamed WAL, {@code cluster.<name>.receive}. */
public final class ReceiveSettings {
    public static final Setting<ReceiveRules.Runner> IN_DAEMON = new Setting<>(
            "cluster.*.receive.in-daemon",
            new Choice<>(List.of(
                    new Choice.Word<>("true", ReceiveRules.Runner.SERVICE),
                    new Choice.Word<>("false", ReceiveRules.Runner.COMMAND))),
            "false",
            Disclosure.OPEN,
            "Whether the service, `tidemark daemon`, streams the cluster's WAL as `tidemark receive` does. A daemon that a command has started in the background never does.",
            "true");

    public static final Setting<String> CONNECTION = new Setting<>(
            "cluster.*.receive.connection",
            new SettingType.ConnectionText(),
            null,
            Disclosure.OPEN,
            "Where WAL is streamed from, if that is not the cluster's connection. Name all hosts that may become the primary.",
            "host=db1,db2 user=tidemark");

    public static final Setting<String> SLOT = new Setting<>(
            "cluster.*.receive.slot",
            new Words("up to 63 lower-case letters, digits and underscores", "[a-z0-9_]{1,63}"),
            "tidemark",
            Disclosure.OPEN,
            "The replication slot, which is created if it is missing. It is also the receiver's name in synchronous_standby_names.",
            "tidemark");

    public static final Setting<ReceiveRules.Commits> SYNCHRONOUS = new Setting<>(
            "cluster.*.receive.synchronous",
            new Choice<>(List.of(
                    new Choice.Word<>("true", ReceiveRules.Commits.WAIT),
                    new Choice.Word<>("false", ReceiveRules.Commits.GO_ON))),
            "false",
            Disclosure.OPEN,
            "Whether the receiver is a synchronous standby, which stores WAL at once. `check` then fails unless commits wait for it.",
            "false");

    public static final Setting<Duration> INTERVAL = new Setting<>(
            "cluster.*.receive.interval",
            new SettingType.Time("1s", "1h"),
            "1s",
            Disclosure.OPEN,
            "How often a receiver that is not synchronous stores a piece of WAL while there are writes. The commits of about this interval can be lost.",
            "5s");

    static final List<Setting<?>> ALL = List.of(IN_DAEMON, CONNECTION, SLOT, SYNCHRONOUS, INTERVAL);

    private ReceiveSettings() {}
}
