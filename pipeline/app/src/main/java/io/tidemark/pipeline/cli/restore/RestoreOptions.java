package io.tidemark.pipeline.cli.restore;

import io.tidemark.pipeline.base.failure.UsageError;
import io.tidemark.pipeline.cli.command.GroupedOptions;
import io.tidemark.pipeline.cli.text.OptionText;
import io.tidemark.pipeline.restore.config.DebianClusters;
import io.tidemark.pipeline.restore.request.ConfigChoice;
import io.tidemark.pipeline.restore.request.Destination;
import io.tidemark.pipeline.restore.request.RecoveryTarget;
import io.tidemark.pipeline.restore.request.RestoreRequest;
import io.tidemark.pipeline.restore.saved.OldHost;
import io.tidemark.pipeline.restore.time.TimeReader;
import io.tidemark.pipeline.search.before.UndoneStatement;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The options of {@code restore}. {@link #request} turns them into a request, and refuses options that do not fit together. */
final class RestoreOptions {
    static final List<GroupedOptions.Group> GROUPS = List.of(
            new GroupedOptions.Group(
                    "Common options", "to in-place time before start dry-run yes delta standby become"),
            new GroupedOptions.Group(
                    "Other targets",
                    "latest immediate name xid lsn since exclusive action at-least allow-invalid-database"),
            new GroupedOptions.Group(
                    "The backup and the WAL",
                    "backup repository timeline system-identifier branch repository-as-of database allow-incomplete-backup"),
            new GroupedOptions.Group(
                    "The restored server",
                    "same-cluster as-copy with-config config-dir tablespace-map pg-bin port log open-at-once"),
            new GroupedOptions.Group(
                    "Over an old cluster",
                    "wal-from without-old-wal assume-stopped empty-other-databases config-of-backup"),
            new GroupedOptions.Group("Instant recovery", "instant no-fill without-claim"),
            new GroupedOptions.Group("With --standby", "primary slot"),
            new GroupedOptions.Group("Disaster recovery", "take-over root trust-saved despite-notice"),
            new GroupedOptions.Group(
                    "Keys of pg_tde",
                    "principal-key create-principal-key new-internal-keys cipher plain-wal change-providers allow-missing-keys"));

    @Option(
            names = "--to",
            paramLabel = "DIR",
            description = "The new data directory: it must be absent or empty, except with --in-place and --delta.")
    @Nullable
    String to;

    @Option(
            names = "--in-place",
            description =
                    "Restore the cluster in its own location (DIR is then the configured data directory). The old directory is"
                            + " renamed, its last WAL is replayed, and the server ends up read-write and archiving.")
    boolean inPlace;

    @Mixin
    TargetOptions target = new TargetOptions();

    @Option(
            names = "--action",
            paramLabel = "A",
            description = "At the target: promote (the default), pause (read-only, to look first) or shutdown.")
    @Nullable
    String action;

    @Option(
            names = "--tablespace-map",
            paramLabel = "OLD=NEW",
            description =
                    "The new location of a tablespace or of pg_wal: /mnt/ts=/srv/ts, pg_wal=/srv/wal; may be repeated.")
    List<String> tablespaces = List.of();

    @Option(
            names = "--same-cluster",
            description =
                    "The restored cluster replaces the original one, so archiving stays on. Without this option it is a copy, with archiving off.")
    boolean sameCluster;

    @Option(names = "--as-copy", description = "Make a copy, although --to names the cluster's own data directory.")
    boolean asCopy;

    @Option(
            names = "--become",
            paramLabel = "CLUSTER",
            description =
                    "Refresh another configured cluster, such as staging: the copy replaces its data directory, and archives into its repositories on a free timeline.")
    @Nullable
    String become;

    @Option(
            names = "--database",
            paramLabel = "NAME",
            description =
                    "Restore the data of this database only; may be repeated. The others come back empty, to be dropped.")
    List<String> databases = List.of();

    @Option(
            names = "--delta",
            description = "The directory may hold a stopped copy of the same cluster: only what differs is written.")
    boolean delta;

    @Option(
            names = "--with-config",
            description =
                    "Also restore the configuration files that lie outside of the data directory. Nothing is overwritten.")
    boolean withConfig;

    @Option(
            names = "--config-dir",
            paramLabel = "DIR",
            description =
                    "With --with-config: where they go. Default: Debian's directory for this cluster, or else the data directory.")
    @Nullable
    String configDirectory;

    @Mixin
    OldClusterOptions oldCluster = new OldClusterOptions();

    @Mixin
    StandbyOptions standby = new StandbyOptions();

    @Mixin
    KeyOptions keys = new KeyOptions();

    /**
     * @param times reads points in time; a time without a zone is in the zone of this host
     * @param configured the data directory of the cluster; null if the configuration has none
     */
    RestoreRequest request(Path workingDirectory, TimeReader times, @Nullable Path configured) {
        if (target.before != null) {
            requirePromotion();
        }
        if (asCopy && (sameCluster || inPlace || standby.standby)) {
            throw new UsageError(
                    "--as-copy cannot be used with --same-cluster, --in-place or --standby", "give one of them");
        }
        RestoreRequest copy = target.request(workingDirectory, times);
        if (action != null
                && action() != Destination.Action.PROMOTE
                && copy.goal().target().kind() == RecoveryTarget.Kind.LATEST) {
            throw new UsageError(
                    "--action " + action
                            + " has no meaning without a target: PostgreSQL promotes at the end of the WAL",
                    "give a target, such as --time, --lsn or --immediate");
        }
        StandbyOptions.refuseIf(standby.standby && target.before != null, "--before", "a standby has no target");
        return standby.over(new RestoreRequest(
                copy.goal().withDatabases(databases),
                new Destination(
                        directory(workingDirectory, configured),
                        locations(workingDirectory),
                        onto(),
                        oldCluster.said(workingDirectory, onto(), databases),
                        sameCluster || inPlace ? Destination.Lineage.SAME_CLUSTER : Destination.Lineage.COPY,
                        action(),
                        null,
                        keys.choice(),
                        config(workingDirectory))));
    }

    /** Sets the options that {@code --take-over} stands for. What an interrupted run has restored is used again, unless this one is instant. */
    void takeOver(Path workingDirectory, InstantOptions instant) {
        if (to == null
                || inPlace
                || standby.standby
                || !databases.isEmpty()
                || action() != Destination.Action.PROMOTE) {
            throw new UsageError(
                    "--take-over restores the whole cluster as the primary on a new host",
                    "give --to the data directory, and leave out --in-place, --standby, --database and --action");
        }
        sameCluster = true;
        withConfig = true;
        delta |= OldHost.wasInterrupted(directory(workingDirectory, null)) && !instant.isAsked;
    }

    private ConfigChoice config(Path workingDirectory) {
        if (configDirectory != null && !withConfig) {
            throw new UsageError("--config-dir has no meaning without --with-config");
        }
        return new ConfigChoice(
                withConfig,
                configDirectory == null
                        ? null
                        : OptionText.path("--config-dir", workingDirectory, configDirectory)
                                .toAbsolutePath()
                                .normalize(),
                debian());
    }

    static Path debian() {
        return DebianClusters.ofThisHost().root();
    }

    /**
     * Returns null without {@code --before}. The caller searches the WAL for the statement, and makes the position before it
     * the target.
     */
    @Nullable
    UndoneStatement before(TimeReader times) {
        return target.before(times);
    }

    private void requirePromotion() {
        if (action() != Destination.Action.PROMOTE) {
            throw new UsageError(
                    "--action " + action
                            + " cannot be used with --before: until the server is promoted, the statement's"
                            + " transaction is open, and its locks can block all access to the table",
                    "leave --action out");
        }
    }

    private Path directory(Path workingDirectory, @Nullable Path configured) {
        if (become != null) {
            if (to != null || inPlace || delta || sameCluster || standby.standby) {
                throw new UsageError(
                        "--become restores a copy into the data-directory of cluster " + become,
                        "leave out --to, --in-place, --delta, --same-cluster, --standby and --take-over");
            }
            if (configured == null) {
                throw new UsageError(
                        "--become: cluster " + become + " has no data directory in the configuration",
                        "set cluster." + become + ".data-directory");
            }
            return configured;
        }
        if (to != null) {
            return OptionText.path("--to", workingDirectory, to);
        }
        if (!inPlace) {
            throw new UsageError(
                    "--to is missing: restore needs a directory to restore into",
                    "--to DIR for a new one; --in-place brings the cluster back where it was");
        }
        if (configured == null) {
            throw new UsageError("--in-place: the configuration has no data-directory", "choose one: --to DIR");
        }
        return configured;
    }

    private Destination.Onto onto() {
        if (inPlace && delta) {
            throw new UsageError(
                    "--in-place renames the directory that is there, and --delta writes over it",
                    "give one of them; --delta --same-cluster needs no room for two copies");
        }
        if (inPlace || become != null) {
            return Destination.Onto.RENAMED_CLUSTER;
        }
        return delta ? Destination.Onto.STOPPED_CLUSTER : Destination.Onto.NOTHING;
    }

    private Destination.Action action() {
        if (action == null) {
            return Destination.Action.PROMOTE;
        }
        for (Destination.Action known : Destination.Action.values()) {
            if (known.toString().equals(action)) {
                return known;
            }
        }
        throw new UsageError("--action '" + action + "', expected pause, promote or shutdown");
    }

    private Map<Path, Path> locations(Path workingDirectory) {
        Map<Path, Path> locations = new HashMap<>();
        for (String mapping : tablespaces) {
            int equals = mapping.indexOf('=');
            if (equals < 1 || equals == mapping.length() - 1) {
                throw new UsageError("--tablespace-map '" + mapping + "', expected OLD=NEW");
            }
            String named = mapping.substring(0, equals);
            Path old = named.equals("pg_wal")
                    ? Path.of(named)
                    : OptionText.path("--tablespace-map", workingDirectory, named);
            Path now = OptionText.path("--tablespace-map", workingDirectory, mapping.substring(equals + 1));
            if (locations.put(old, now) != null) {
                throw new UsageError("--tablespace-map names '" + old + "' twice");
            }
        }
        return locations;
    }
}
