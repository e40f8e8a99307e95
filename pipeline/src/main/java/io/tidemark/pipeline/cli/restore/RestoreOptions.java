package io.tidemark.pipeline.cli.restore;

import io.tidemark.crypto.postgres.Lsn;
import io.tidemark.pipeline.catalog.BackupLabel;
import io.tidemark.pipeline.catalog.SystemIdentifier;
import io.tidemark.pipeline.cli.text.OptionText;
import io.tidemark.pipeline.cli.text.TimelineOption;
import io.tidemark.pipeline.failure.UsageError;
import io.tidemark.pipeline.inspect.before.UndoneStatement;
import io.tidemark.pipeline.restore.RecoveryTarget;
import io.tidemark.pipeline.restore.RestoreRequest;
import io.tidemark.pipeline.restore.branch.BranchName;
import io.tidemark.pipeline.restore.time.TimeReader;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The options of {@code restore}. {@link #request} turns them into a request, and refuses options that do not fit together. */
final class RestoreOptions {

    @Option(
            names = "--to",
            paramLabel = "DIR",
            description = "The new data directory: absent or empty, but for --in-place and --delta.")
    @Nullable
    String to;

    @Option(
            names = "--in-place",
            description =
                    "Bring the cluster back where it was (DIR is then the configured data directory). The old directory is renamed,"
                            + " its last WAL is replayed, and the server ends up read-write and archiving.")
    boolean inPlace;

    @Option(names = "--latest", description = "Recover to the end of the archived WAL; the default.")
    boolean latest;

    @Option(names = "--immediate", description = "Recover until the backup is consistent, no further.")
    boolean immediate;

    @Option(
            names = "--time",
            paramLabel = "T",
            description =
                    "Recover to a time: \"2026-11-22 15:00:00\", 23:26, \"10 minutes ago\", or as logs print it. Without a zone"
                            + " (+01:00, Z, Europe/Paris) it is in this host's.")
    @Nullable
    String time;

    @Option(names = "--lsn", paramLabel = "L", description = "Recover to a position in the WAL: 16/B374D848.")
    @Nullable
    String lsn;

    @Option(names = "--xid", paramLabel = "X", description = "Recover to the end of a transaction.")
    @Nullable
    String xid;

    @Option(names = "--name", paramLabel = "N", description = "Recover to a restore point (pg_create_restore_point).")
    @Nullable
    String name;

    @Option(
            names = "--before",
            paramLabel = "SQL",
            description =
                    "Recover to the last moment before something was dropped or truncated: 'drop table shop.orders'.")
    @Nullable
    String before;

    @Option(names = "--exclusive", description = "Stop just before the target (--time, --lsn, --xid).")
    boolean exclusive;

    @Option(
            names = "--timeline",
            paramLabel = "N",
            description =
                    "Recover along this timeline, by its number, latest or current (the backup's); otherwise along the one that"
                            + " contains the target.")
    @Nullable
    String timeline;

    @Option(
            names = "--action",
            paramLabel = "A",
            description = "At the target: promote (the default), pause (read-only, to look first) or shutdown.")
    @Nullable
    String action;

    @Option(
            names = "--at-least",
            paramLabel = "LSN|TIME",
            description = "Refuse when the archived WAL does not reach so far.")
    @Nullable
    String atLeast;

    @Option(
            names = "--backup",
            paramLabel = "LABEL",
            description = "Begin with this backup; otherwise the newest one that ends before the target.")
    @Nullable
    String backup;

    @Option(
            names = "--system-identifier",
            paramLabel = "N",
            description = "Which system, where a repository has several (after a major upgrade).")
    @Nullable
    String system;

    @Option(
            names = "--tablespace-map",
            paramLabel = "OLD=NEW",
            description = "Where a tablespace shall go, or pg_wal: /mnt/ts=/srv/ts, pg_wal=/srv/wal; may be repeated.")
    List<String> tablespaces = List.of();

    @Option(
            names = "--same-cluster",
            description = "It takes the origin's place: archiving stays on. Otherwise it is off in the copy.")
    boolean sameCluster;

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

    @Mixin
    OldClusterOptions oldCluster = new OldClusterOptions();

    @Option(
            names = "--branch",
            paramLabel = "FILE.DIGEST",
            description = "Which branch, where WAL was written more than once (a server was set back); may be repeated."
                    + " The plan prints the names.")
    List<String> branches = List.of();

    @Mixin
    KeyOptions keys = new KeyOptions();

    /**
     * @param times reads points in time; a time without a zone is in the zone of this host
     * @param configured the data directory of the cluster; null if the configuration has none
     */
    RestoreRequest request(Path workingDirectory, TimeReader times, @Nullable Path configured) {
        if (before != null) {
            requireAlone();
        }
        RecoveryTarget target = target(times);
        if (action != null
                && action() != RestoreRequest.Action.PROMOTE
                && target.kind() == RecoveryTarget.Kind.LATEST) {
            throw new UsageError(
                    "--action " + action
                            + " has no meaning without a target: PostgreSQL promotes at the end of the WAL",
                    "give a target, as --time, --lsn or --immediate");
        }
        return new RestoreRequest(
                directory(workingDirectory, configured),
                target,
                exclusive ? RestoreRequest.Inclusion.EXCLUSIVE : RestoreRequest.Inclusion.INCLUSIVE,
                action(),
                sameCluster || inPlace ? RestoreRequest.Lineage.SAME_CLUSTER : RestoreRequest.Lineage.COPY,
                follow() != RestoreRequest.Follow.TARGET || timeline == null
                        ? null
                        : OptionText.parsed(
                                "--timeline", timeline, text -> TimelineOption.parse(text, ", latest or current")),
                atLeast == null ? null : atLeast(atLeast, times),
                backup == null ? null : OptionText.parsed("--backup", backup, BackupLabel::new),
                system == null ? null : OptionText.parsed("--system-identifier", system, SystemIdentifier::parse),
                locations(workingDirectory),
                branches.stream().map(BranchName::parse).toList(),
                keys.choice(),
                onto(),
                databases,
                follow(),
                oldCluster.said(workingDirectory, onto(), databases));
    }

    /**
     * Returns null without {@code --before}. The caller searches the WAL for the statement, and makes the position before it
     * the target.
     */
    @Nullable
    UndoneStatement before() {
        return before == null ? null : UndoneStatement.parse(before);
    }

    private void requireAlone() {
        if (exclusive) {
            throw new UsageError("--exclusive has no meaning with --before, which stops just before in any case");
        }
        if (action() != RestoreRequest.Action.PROMOTE) {
            throw new UsageError(
                    "--action " + action + " does not go with --before: until the server is promoted, the statement's"
                            + " transaction is open, and its lock keeps everybody from the table",
                    "leave --action out");
        }
    }

    private RestoreRequest.Follow follow() {
        String word = timeline == null ? "" : timeline.toLowerCase(Locale.ROOT);
        return switch (word) {
            case "latest" -> RestoreRequest.Follow.LATEST;
            case "current" -> RestoreRequest.Follow.CURRENT;
            default -> RestoreRequest.Follow.TARGET;
        };
    }

    private Path directory(Path workingDirectory, @Nullable Path configured) {
        if (to != null) {
            return OptionText.path("--to", workingDirectory, to);
        }
        if (!inPlace) {
            throw new UsageError(
                    "--to is missing: restore needs to know into which directory",
                    "--to DIR for a new one; --in-place brings the cluster back where it was");
        }
        if (configured == null) {
            throw new UsageError("--in-place: the configuration has no data-directory", "say which: --to DIR");
        }
        return configured;
    }

    private RestoreRequest.Onto onto() {
        if (inPlace && delta) {
            throw new UsageError(
                    "--in-place renames the directory that is there, and --delta writes over it",
                    "give one of them; --delta --same-cluster needs no room for two copies");
        }
        if (inPlace) {
            return RestoreRequest.Onto.RENAMED_CLUSTER;
        }
        return delta ? RestoreRequest.Onto.STOPPED_CLUSTER : RestoreRequest.Onto.NOTHING;
    }

    private RecoveryTarget target(TimeReader times) {
        List<RecoveryTarget> targets = new ArrayList<>();
        if (latest) {
            targets.add(new RecoveryTarget.Latest());
        }
        if (immediate) {
            targets.add(new RecoveryTarget.Immediate());
        }
        if (time != null) {
            targets.add(new RecoveryTarget.Time(times.read(time)));
        }
        if (lsn != null) {
            targets.add(new RecoveryTarget.Position(OptionText.parsed("--lsn", lsn, Lsn::parse)));
        }
        if (xid != null) {
            targets.add(RecoveryTarget.Transaction.parse(xid));
        }
        if (name != null) {
            targets.add(new RecoveryTarget.Name(name));
        }
        if (before != null && !targets.isEmpty()) {
            throw new UsageError("--before and --" + targets.get(0).kind() + " are two targets", "give one");
        }
        if (targets.size() > 1) {
            throw new UsageError(
                    "several targets: "
                            + targets.stream()
                                    .map(target -> "--" + target.kind())
                                    .toList(),
                    "give one");
        }
        return targets.isEmpty() ? new RecoveryTarget.Latest() : targets.get(0);
    }

    private RestoreRequest.Action action() {
        if (action == null) {
            return RestoreRequest.Action.PROMOTE;
        }
        for (RestoreRequest.Action known : RestoreRequest.Action.values()) {
            if (known.toString().equals(action)) {
                return known;
            }
        }
        throw new UsageError("--action '" + action + "', expected pause, promote or shutdown");
    }

    private static RecoveryTarget atLeast(String text, TimeReader times) {
        return text.contains("/") && !text.contains(":")
                ? new RecoveryTarget.Position(OptionText.parsed("--at-least", text, Lsn::parse))
                : new RecoveryTarget.Time(times.read(text));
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
