package io.tidemark.pipeline.cli.restore;

import io.tidemark.crypto.postgres.Lsn;
import io.tidemark.pipeline.base.failure.UsageError;
import io.tidemark.pipeline.cli.console.Console;
import io.tidemark.pipeline.cli.text.OptionText;
import io.tidemark.pipeline.cli.text.TimelineOption;
import io.tidemark.pipeline.repository.catalog.layout.BackupLabel;
import io.tidemark.pipeline.repository.catalog.layout.BranchName;
import io.tidemark.pipeline.repository.catalog.layout.SystemIdentifier;
import io.tidemark.pipeline.restore.request.Destination;
import io.tidemark.pipeline.restore.request.RecoveryGoal;
import io.tidemark.pipeline.restore.request.RecoveryTarget;
import io.tidemark.pipeline.restore.request.RestoreRequest;
import io.tidemark.pipeline.restore.time.TimeReader;
import io.tidemark.pipeline.search.before.ArchiveWait;
import io.tidemark.pipeline.search.before.UndoneStatement;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options that say to which moment a cluster is recovered, and from which backup. */
final class TargetOptions {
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
                    "Recover to the last moment before a DROP, TRUNCATE, DELETE or UPDATE: 'drop table shop.orders', 'alter table shop.orders drop column note', 'delete from shop.orders'. A WHERE is ignored.")
    @Nullable
    String before;

    @Option(names = "--since", paramLabel = "T", description = "With --before: search only the WAL from this time on.")
    @Nullable
    String since;

    @Option(
            names = ArchiveWait.OPTION,
            description =
                    "With --before: search what is archived now. Otherwise the server first switches its WAL segment, and the search waits for that.")
    boolean archivedOnly;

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
            names = "--at-least",
            paramLabel = "LSN|TIME",
            description = "Fail if the archived WAL does not reach this time or LSN.")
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
            description = "Which system identifier, if a repository has several (after a major upgrade).")
    @Nullable
    String system;

    @Option(
            names = "--branch",
            paramLabel = "FILE.DIGEST",
            description =
                    "Which branch of conflicting WAL to follow, as after a server was reverted to a snapshot; may be repeated. The"
                            + " plan prints the names.")
    List<String> branches = List.of();

    /**
     * Returns the request for a copy of all databases, which is promoted at the target.
     *
     * @param times reads points in time; a time without a zone is in the zone of this host
     */
    RestoreRequest request(Path directory, TimeReader times) {
        if (before == null && since != null) {
            throw new UsageError("--since has no meaning without --before", "--time restores to a time");
        }
        if (before == null && archivedOnly) {
            throw new UsageError(ArchiveWait.OPTION + " has no meaning without --before", "leave it out");
        }
        if (before != null && exclusive) {
            throw new UsageError("--exclusive has no meaning with --before, which stops just before in any case");
        }
        return new RestoreRequest(
                new RecoveryGoal(
                        target(times),
                        exclusive ? RecoveryGoal.Inclusion.EXCLUSIVE : RecoveryGoal.Inclusion.INCLUSIVE,
                        follow() != RecoveryGoal.Follow.TARGET || timeline == null
                                ? null
                                : OptionText.parsed(
                                        "--timeline",
                                        timeline,
                                        text -> TimelineOption.parse(text, ", latest or current")),
                        follow(),
                        atLeast == null ? null : atLeast(atLeast, times),
                        backup == null ? null : OptionText.parsed("--backup", backup, BackupLabel::new),
                        system == null
                                ? null
                                : OptionText.parsed("--system-identifier", system, SystemIdentifier::parse),
                        branches.stream()
                                .map(name -> BranchName.parse("--branch", name))
                                .toList(),
                        List.of()),
                Destination.copy(directory));
    }

    /** Returns null without {@code --before}. The caller searches the WAL for the statement, and makes the position before it the target. */
    @Nullable
    UndoneStatement before(TimeReader times) {
        if (before == null) {
            return null;
        }
        UndoneStatement statement = UndoneStatement.parse(before)
                .with(archivedOnly ? UndoneStatement.Reach.ARCHIVE : UndoneStatement.Reach.SERVER);
        return since == null ? statement : statement.notBefore(times.read(since));
    }

    /** Tells the user if the statement of {@code --before} has a condition that the search cannot use. */
    static void remarkOn(@Nullable UndoneStatement statement, Console console) {
        if (statement != null && statement.hasCondition()) {
            console.remark("the WHERE in --before is ignored, because the WAL has no statements: any " + statement
                    + " matches, with all that its transaction has changed");
        }
    }

    private RecoveryGoal.Follow follow() {
        String word = timeline == null ? "" : timeline.toLowerCase(Locale.ROOT);
        return switch (word) {
            case "latest" -> RecoveryGoal.Follow.LATEST;
            case "current" -> RecoveryGoal.Follow.CURRENT;
            default -> RecoveryGoal.Follow.TARGET;
        };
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

    private static RecoveryTarget atLeast(String text, TimeReader times) {
        return text.contains("/") && !text.contains(":")
                ? new RecoveryTarget.Position(OptionText.parsed("--at-least", text, Lsn::parse))
                : new RecoveryTarget.Time(times.read(text));
    }
}
