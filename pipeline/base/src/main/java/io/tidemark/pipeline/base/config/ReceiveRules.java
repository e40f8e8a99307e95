package io.tidemark.pipeline.base.config;

import io.tidemark.pipeline.base.config.declaration.Choice;
import io.tidemark.pipeline.base.config.declaration.Setting;
import io.tidemark.pipeline.base.config.declaration.Setting.Disclosure;
import io.tidemark.pipeline.base.config.declaration.SettingType;
import io.tidemark.pipeline.base.config.declaration.SettingValues;
import io.tidemark.pipeline.base.config.declaration.Words;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * How a cluster's WAL is streamed: {@code cluster.<name>.receive}.
 *
 * @param connection null for that of the cluster
 * @param slot the name of the replication slot, and the application name of the connection
 * @param interval how long WAL may wait in memory, unless commits wait for it
 */
public record ReceiveRules(
        Runner runner, @Nullable String connection, String slot, Commits commits, Duration interval) {
    static final Setting<Runner> IN_DAEMON = new Setting<>(
            "cluster.*.receive.in-daemon",
            Choice.trueOrFalse(Runner.SERVICE, Runner.COMMAND),
            "false",
            Disclosure.OPEN,
            "Whether the service, `tidemark daemon`, streams the cluster's WAL as `tidemark receive` does. A daemon that a command has started in the background never does.",
            "true");

    static final Setting<String> CONNECTION = new Setting<>(
            "cluster.*.receive.connection",
            new SettingType.ConnectionText(),
            Disclosure.OPEN,
            "Where WAL is streamed from, if that is not the cluster's connection. Name all hosts that may become the primary.",
            "host=db1,db2 user=tidemark");

    static final Setting<String> SLOT = new Setting<>(
            "cluster.*.receive.slot",
            new Words("up to 63 lower-case letters, digits and underscores", "[a-z0-9_]{1,63}"),
            "tidemark",
            Disclosure.OPEN,
            "The replication slot, which is created if it is missing. It is also the receiver's name in synchronous_standby_names.",
            "tidemark");

    static final Setting<Commits> SYNCHRONOUS = new Setting<>(
            "cluster.*.receive.synchronous",
            Choice.trueOrFalse(Commits.WAIT, Commits.GO_ON),
            "false",
            Disclosure.OPEN,
            "Whether the receiver is a synchronous standby, which stores WAL at once. `check` then fails unless commits wait for it.",
            "false");

    static final Setting<Duration> INTERVAL = new Setting<>(
            "cluster.*.receive.interval",
            new SettingType.Time("1s", "1h"),
            "1s",
            Disclosure.OPEN,
            "How often a receiver that is not synchronous stores a piece of WAL while there are writes. The commits of about this interval can be lost.",
            "5s");

    static final List<Setting<?>> ALL = List.of(IN_DAEMON, CONNECTION, SLOT, SYNCHRONOUS, INTERVAL);

    public static final ReceiveRules STANDARD =
            new ReceiveRules(Runner.COMMAND, null, "tidemark", Commits.GO_ON, Duration.ofSeconds(1));

    /** Who streams the WAL. */
    public enum Runner {
        /** {@code tidemark receive}, if somebody runs it. */
        COMMAND,
        SERVICE
    }

    /** Whether the server's commits wait until their WAL is stored. */
    public enum Commits {
        GO_ON,
        WAIT
    }

    public ReceiveRules with(String otherSlot, Commits otherCommits) {
        return new ReceiveRules(runner, connection, otherSlot, otherCommits, interval);
    }

    static ReceiveRules read(SettingValues values, String cluster) {
        return new ReceiveRules(
                values.required(IN_DAEMON, cluster),
                values.orNull(CONNECTION, cluster),
                values.required(SLOT, cluster),
                values.required(SYNCHRONOUS, cluster),
                values.required(INTERVAL, cluster));
    }
}
