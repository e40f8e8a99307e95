package io.tidemark.pipeline.restore.plan;

import static io.tidemark.pipeline.restore.request.Note.Kind.ROUTINE;
import static io.tidemark.pipeline.restore.request.Note.Kind.SERVER;

import io.tidemark.pipeline.base.event.Plural;
import io.tidemark.pipeline.repository.catalog.cluster.ClusterProof;
import io.tidemark.pipeline.repository.catalog.manifest.BackupOrigin;
import io.tidemark.pipeline.repository.catalog.manifest.ManifestLine.Header;
import io.tidemark.pipeline.restore.config.ConfigurationPlan;
import io.tidemark.pipeline.restore.directory.KeptFiles;
import io.tidemark.pipeline.restore.directory.SmallConfiguration;
import io.tidemark.pipeline.restore.draft.Draft;
import io.tidemark.pipeline.restore.files.DirectoryState;
import io.tidemark.pipeline.restore.files.ManifestSurvey;
import io.tidemark.pipeline.restore.request.Destination;
import io.tidemark.pipeline.restore.request.Note;
import io.tidemark.pipeline.restore.request.RecoveryTarget;
import io.tidemark.pipeline.restore.request.RestoreRequest;
import io.tidemark.pipeline.restore.settings.RestoreCommandLine;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/** Writes the notes of a plan: what could not be checked, and what will be different after the restore. */
final class PlanNotes {
    private static final String PROMOTED =
            "at the target the server is promoted: it can be read and written, and what was not committed there is gone;"
                    + " --action pause keeps it read-only, to look first";
    private static final String ARCHIVING_IS_OFF =
            "archiving is off in the copy (archive_mode, archive_command in postgresql.auto.conf); "
                    + "--same-cluster leaves it as it was";
    private static final List<String> OF_A_COPY = List.of(
            "the copy takes no part in production: it starts no logical subscription and no scheduled job. "
                    + "Before its first client, dblink, foreign servers and subscriptions are disconnected",
            "tablespaces that were created after the backup will be in the copy's pg_tblspc, not at the origin's place");
    private static final String TABLESPACES_COME_BACK =
            "tablespaces that were created after the backup come back to where they were";

    private PlanNotes() {}

    static List<Note> of(
            RestoreRequest request,
            Draft draft,
            ManifestSurvey survey,
            DirectoryState start,
            KeptFiles kept,
            ConfigurationPlan config,
            RestoreCommandLine command) {
        List<Note> notes = new ArrayList<>();
        Header backup = draft.backup();
        if (start == DirectoryState.INTERRUPTED) {
            notes.add(SERVER.of("an interrupted restore of this backup is there: its files are written again"));
        } else if (start == DirectoryState.OTHER_BACKUP) {
            notes.add(SERVER.of(
                    "an interrupted restore of another backup is there: what it has written is removed first"));
        }
        List<String> missing = draft.verdict().missing();
        if (!missing.isEmpty()) {
            notes.add(Note.Kind.DATA.of(ClusterProof.lackOf(draft.backup(), missing)
                    + ": the restored server may not start, or may lack data"));
        }
        if (survey.badBlocks() > 0) {
            notes.add(SERVER.of("the backup found "
                    + Plural.of(
                            survey.badBlocks(),
                            "bad block, which is restored as it was",
                            "bad blocks, which are restored as they were")
                    + ": " + String.join("; ", survey.damaged())));
        }
        List<String> leftOut = survey.leftOut().stream()
                .filter(path -> !kept.covers(path)
                        && (config.settingsFile() == null
                                || !survey.configurationLinks().containsKey(path)))
                .map(Object::toString)
                .toList();
        if (!leftOut.isEmpty()) {
            notes.add(SERVER.of("not restored: " + String.join(", ", leftOut)));
        }
        if (backup.ownWal() != null && draft.walEnd().isBefore(backup.stop().lsn())) {
            notes.add(
                    SERVER.of(
                            "segment " + backup.ownWal()
                                    + " is not archived yet: recovery takes it from the backup, as far as the standby had replayed it"));
        }
        if (backup.origin() == BackupOrigin.STOPPED) {
            notes.add(SERVER.of(
                    "the backup is of a stopped directory and has no backup_label: PostgreSQL starts from pg_control's checkpoint "
                            + "and replays the archive from there"));
        }
        notes.addAll(SERVER.of(config.notes()));
        if (config.settingsFile() == null
                && !SmallConfiguration.of(request.destination(), survey, kept).isEmpty()) {
            notes.add(SERVER.of(
                    "the backup has no postgresql.conf, because the origin keeps it outside of its data directory: the copy gets a"
                            + " small one with default settings, and a pg_hba.conf for connections from this host"
                            + (survey.storedConfiguration().isPresent()
                                    ? "; --with-config gives it the origin's"
                                    : "")));
        }
        notes.addAll(SERVER.of(aboutTarget(request, draft)));
        notes.addAll(aboutAction(request));
        PatroniSigns.note(request, survey).map(SERVER::of).ifPresent(notes::add);
        if (request.destination().onto() != Destination.Onto.RENAMED_CLUSTER
                && request.destination().standby() == null) {
            notes.addAll(aboutOrigin(request.destination(), command));
        }
        return notes;
    }

    private static List<Note> aboutAction(RestoreRequest request) {
        if (request.goal().target().kind() == RecoveryTarget.Kind.LATEST) {
            return List.of();
        }
        return switch (request.destination().action()) {
            case PROMOTE -> List.of(ROUTINE.of(PROMOTED));
            case PAUSE ->
                List.of(SERVER.of(
                        "at the target the server pauses, read-only, and locks of transactions that are open there stay: a SELECT on a"
                                + " table that one of them drops or alters waits forever. `SELECT pg_catalog.pg_wal_replay_resume()` ends that and promotes"
                                + " the server; --action promote does it at once"));
            case SHUTDOWN -> List.of();
        };
    }

    private static List<Note> aboutOrigin(Destination destination, RestoreCommandLine command) {
        // An operator decides itself where the server archives.
        if (destination.config().isOperators()) {
            return List.of();
        }
        return switch (destination.lineage()) {
            case COPY ->
                Stream.concat(
                                Stream.of(
                                        new Note(ROUTINE, ARCHIVING_IS_OFF, Set.of("archive_mode", "archive_command"))),
                                ROUTINE.of(OF_A_COPY).stream())
                        .toList();
            case SAME_CLUSTER ->
                List.of(
                        SERVER.of("the restored cluster "
                                + (command.readsEarlierState()
                                        ? "takes the origin's place"
                                        : "archives as the origin did")
                                + ": make sure that the origin is no longer running"),
                        ROUTINE.of(TABLESPACES_COME_BACK));
        };
    }

    private static List<String> aboutTarget(RestoreRequest request, Draft draft) {
        return switch (request.goal().target().kind()) {
            case IMMEDIATE ->
                draft.wal().through() == null
                        ? List.of("the backup is consistent as it is: no recovery target is set")
                        : List.of();
            case LATEST, TIME, LSN, XID, NAME -> List.of();
        };
    }
}
