package io.tidemark.pipeline.restore.run;

import static io.tidemark.pipeline.restore.request.Note.Kind.SERVER;

import io.tidemark.pipeline.base.file.WholeFile;
import io.tidemark.pipeline.postgres.pgwal.RestoredTimeline;
import io.tidemark.pipeline.repository.catalog.manifest.FilePath;
import io.tidemark.pipeline.repository.catalog.segments.ChosenBranch;
import io.tidemark.pipeline.repository.catalog.text.UtcTime;
import io.tidemark.pipeline.restore.directory.SmallConfiguration;
import io.tidemark.pipeline.restore.directory.TablespaceMap;
import io.tidemark.pipeline.restore.files.RestoredPaths;
import io.tidemark.pipeline.restore.files.SafeDirectory;
import io.tidemark.pipeline.restore.plan.ReplayedTablespaces;
import io.tidemark.pipeline.restore.plan.RestorePlan;
import io.tidemark.pipeline.restore.request.Destination;
import io.tidemark.pipeline.restore.request.Note;
import io.tidemark.pipeline.restore.settings.AuthenticationFiles;
import io.tidemark.pipeline.restore.settings.AutoConf;
import io.tidemark.pipeline.restore.settings.InheritedSettings;
import io.tidemark.pipeline.restore.settings.RemovedSettings;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.time.Clock;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Writes the files that do not come from the backup as they are: {@code postgresql.auto.conf}, {@code recovery.signal}, the
 * files that tell archive-get what to do, and {@code backup_label} and {@code tablespace_map}, which are part of the manifest.
 */
final class OwnFiles {

    /** An operator sets these, besides the settings of the plan. */
    private static final Set<String> OF_OPERATOR = Set.of(
            "archive_mode",
            "archive_command",
            "archive_library",
            "primary_conninfo",
            "primary_slot_name",
            "synchronous_standby_names",
            "recovery_min_apply_delay",
            "recovery_target",
            "recovery_target_lsn",
            "recovery_target_name",
            "recovery_target_time",
            "recovery_target_xid",
            "recovery_target_inclusive",
            "recovery_target_action");

    private final RestorePlan plan;
    private final SafeDirectory root;
    private final Clock clock;

    OwnFiles(RestorePlan plan, SafeDirectory root, Clock clock) {
        this.plan = plan;
        this.root = root;
        this.clock = clock;
    }

    /** Returns how many of these files lie directly in the data directory and are not in the backup. */
    static int entriesAtTop(RestorePlan plan) {
        int own = 2;
        own += plan.config().hasAutoConf(plan.survey()) ? 0 : 1;
        own += plan.survey().header().backupLabel() == null ? 0 : 1;
        own += plan.survey().header().tablespaceMap() == null ? 0 : 1;
        own += plan.draft().branch().chosen().isNone() ? 0 : 1;
        own += needsTimeline(plan) ? 1 : 0;
        own += plan.request().destination().instant() == null ? 0 : 1;
        Set<String> names = new HashSet<>(plan.config().namesAtTop(plan.places().root(), plan.survey()::isAtTop));
        small(plan).keySet().forEach(path -> names.add(path.name()));
        return own + names.size();
    }

    /** With a target at the branch point, archive-get must not cut the WAL there: PostgreSQL stops only when it has read the next record. */
    private static boolean needsTimeline(RestorePlan plan) {
        return !plan.draft().backup().timeline().equals(plan.draft().path().timeline())
                && !plan.hasTargetAtBranchPoint();
    }

    private static Map<FilePath, String> small(RestorePlan plan) {
        return plan.config().settingsFile() != null
                ? Map.of()
                : SmallConfiguration.of(
                        plan.request().destination(), plan.survey(), plan.old().files());
    }

    /**
     * Writes the files. {@code recovery.signal} comes last: a server that finds {@code backup_label} without it would recover
     * as after a crash.
     *
     * @return what was changed in the configuration, for the user
     */
    List<Note> write() throws IOException {
        plan.config().write(plan.places().root());
        if (plan.request().destination().onto() == Destination.Onto.RENAMED_CLUSTER) {
            plan.config().present().copyInto(plan.places().root());
        }
        String heading = "by tidemark restore of backup " + plan.backup() + ", " + UtcTime.format(clock.instant());
        List<Note> remarks = plan.request().destination().config().isOperators()
                ? clearForOperator(heading)
                : writeSettings(heading);
        String label = plan.survey().header().backupLabel();
        if (label != null) {
            root.write(RestoredPaths.BACKUP_LABEL, label.getBytes(StandardCharsets.UTF_8));
        }
        Optional<String> map = TablespaceMap.rewritten(plan.survey(), plan.places());
        if (map.isPresent()) {
            root.write(RestoredPaths.TABLESPACE_MAP, map.get().getBytes(StandardCharsets.UTF_8));
        }
        ChosenBranch branch = plan.draft().branch().chosen();
        if (!branch.isNone()) {
            root.write(RestoredPaths.BRANCH, branch.content());
        }
        if (needsTimeline(plan)) {
            root.write(
                    RestoredPaths.TIMELINE,
                    RestoredTimeline.content(plan.draft().path().timeline()));
        }
        for (Map.Entry<FilePath, String> file : small(plan).entrySet()) {
            root.write(file.getKey(), file.getValue().getBytes(StandardCharsets.UTF_8));
        }
        root.write(
                RestoredPaths.REPLAYED_TABLESPACES,
                ReplayedTablespaces.marker(plan).content());
        root.write(
                plan.request().destination().standby() == null
                        ? RestoredPaths.RECOVERY_SIGNAL
                        : RestoredPaths.STANDBY_SIGNAL,
                new byte[0]);
        return remarks;
    }

    private List<Note> writeSettings(String heading) throws IOException {
        String kept = plan.config().present().autoConf();
        AutoConf.Rewritten conf = AutoConf.rewrite(
                kept == null
                        ? read(RestoredPaths.AUTO_CONF.under(plan.places().root()))
                        : kept.getBytes(StandardCharsets.ISO_8859_1),
                plan.settings(),
                kept == null ? InheritedSettings.unwantedIn(plan.request().destination()) : Set.of(),
                heading);
        List<Note> remarks = new ArrayList<>();
        conf.removed().forEach(line -> remarks.add(RemovedSettings.note(line, plan.settings(), plan.notes())));
        AuthenticationFiles moved = new AuthenticationFiles(
                plan.places().root(), plan.survey()::isAtTop, text -> remarks.add(SERVER.of(text)));
        root.replace(RestoredPaths.AUTO_CONF, moved.in(conf.bytes()));
        if (plan.survey().configurationNames().contains(RestoredPaths.CONF)
                && !plan.old().files().has(RestoredPaths.CONF)) {
            byte[] restored = read(RestoredPaths.CONF.under(plan.places().root()));
            byte[] changed = moved.in(restored);
            if (!Arrays.equals(restored, changed)) {
                root.replace(RestoredPaths.CONF, changed);
            }
        }
        return remarks;
    }

    /**
     * {@code postgresql.auto.conf} wins over the operator's files. So it loses the lines that would change the recovery, or let the server archive
     * where its origin does. A file without such lines stays as it is.
     */
    private List<Note> clearForOperator(String heading) throws IOException {
        Set<String> unwanted = new HashSet<>(OF_OPERATOR);
        plan.settings().forEach(setting -> unwanted.add(setting.name()));
        AutoConf.Rewritten conf = AutoConf.rewrite(
                read(RestoredPaths.AUTO_CONF.under(plan.places().root())), List.of(), unwanted, "cleared " + heading);
        if (!conf.removed().isEmpty() || !plan.survey().hasAutoConf()) {
            root.replace(RestoredPaths.AUTO_CONF, conf.bytes());
        }
        return SERVER.of(conf.removed().stream()
                .map(line -> "postgresql.auto.conf has lost its line for " + AutoConf.name(line)
                        + ", which is the operator's to set")
                .toList());
    }

    private static byte[] read(Path file) throws IOException {
        if (!Files.isRegularFile(file, LinkOption.NOFOLLOW_LINKS)) {
            return new byte[0];
        }

        return WholeFile.SETTINGS.bytes(file);
    }
}
