package io.tidemark.pipeline.restore.plan;

import static io.tidemark.pipeline.restore.request.Note.Kind.DATA;
import static io.tidemark.pipeline.restore.request.Note.Kind.ROUTINE;
import static io.tidemark.pipeline.restore.request.Note.Kind.SERVER;

import io.tidemark.crypto.postgres.Lsn;
import io.tidemark.crypto.postgres.WalSegmentSize;
import io.tidemark.pipeline.restore.config.ConfigurationPlanner;
import io.tidemark.pipeline.restore.draft.Draft;
import io.tidemark.pipeline.restore.files.RestoredPaths;
import io.tidemark.pipeline.restore.log.LastTransaction;
import io.tidemark.pipeline.restore.plan.ContentsReader.Contents;
import io.tidemark.pipeline.restore.replace.OldDirectory;
import io.tidemark.pipeline.restore.request.Destination;
import io.tidemark.pipeline.restore.request.Note;
import io.tidemark.pipeline.restore.request.OtherCluster;
import io.tidemark.pipeline.restore.request.RecoveryTarget;
import io.tidemark.pipeline.restore.request.RestoreRequest;
import io.tidemark.pipeline.restore.request.ServerSetting;
import io.tidemark.pipeline.restore.settings.AutoConf;
import io.tidemark.pipeline.restore.settings.CopyConfiguration;
import io.tidemark.pipeline.restore.settings.FillingSettings;
import io.tidemark.pipeline.restore.settings.InheritedSettings;
import io.tidemark.pipeline.restore.settings.RecoverySettings;
import io.tidemark.pipeline.restore.settings.RestoreCommandLine;
import io.tidemark.pipeline.restore.settings.SettingsOfRecovery;
import io.tidemark.pipeline.restore.settings.SummarizerSetting;
import io.tidemark.pipeline.restore.tde.WalOnDisk;
import io.tidemark.pipeline.restore.unarchived.KeptWal;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Collects how the restored server is configured, and what the user should know before the restore begins. One use.
 */
final class ServerPlan {

    private final RestoreRequest request;
    private final Draft draft;
    private final Contents contents;

    private final List<Note> notes = new ArrayList<>();
    private List<ServerSetting> settings = new ArrayList<>();

    ServerPlan(RestoreRequest request, Draft draft, Contents contents) {
        this.request = request;
        this.draft = draft;
        this.contents = contents;
        notes.addAll(DATA.of(draft.notes()));
        if (request.destination().standby() == null) {
            notes.addAll(DATA.of(draft.stop().notes()));
        }
    }

    List<ServerSetting> settings() {
        return settings;
    }

    List<Note> notes() {
        return notes;
    }

    /**
     * Adds all settings and notes. Blocks.
     *
     * @param repositories the repositories that recovery asks for WAL
     * @param root the data directory
     * @param others the notes of the rest of the plan
     * @param instant null for an ordinary restore
     */
    void complete(
            RestoreCommandLine restoreCommand,
            List<String> repositories,
            Path root,
            KeptWal wal,
            List<Note> others,
            @Nullable InstantPlan instant)
            throws IOException {
        WayToTarget way = new WayToTarget(request, draft, contents);
        way.add(restoreCommand, repositories, wal);
        settings.addAll(way.settings());
        notes.addAll(way.notes());
        keepUntilArchived(wal);
        Optional<String> ofHost = configurationOfHost(root);
        List<String> configuration = new ArrayList<>(contents.knownConfiguration());
        ofHost.ifPresent(text -> configuration.add(0, text));
        // PostgreSQL stops or pauses the replay if these are lower than on the origin. The last WAL of the clusters in
        // this place may be replayed too.
        RaisedSettings raised = RaisedSettings.of(
                contents.replayed().orHigherIn(OldDirectory.clustersAt(request.destination(), root), wal.needed()),
                configuration);
        settings.addAll(raised.settings());
        notes.addAll(Note.about(raised.settings(), raised.notes()));
        boolean isKnown =
                contents.configuration() != null && (contents.config().settings() != null || ofHost.isPresent());
        SummarizerSetting summarizer = SummarizerSetting.of(
                draft.backup().cluster().postgres(),
                forSummarizer(wal),
                configuration,
                isKnown ? SummarizerSetting.Known.ALL_KNOWN : SummarizerSetting.Known.SOME_UNKNOWN);
        settings.addAll(summarizer.settings());
        notes.addAll(Note.about(summarizer.settings(), summarizer.notes()));
        if (instant != null) {
            notes.addAll(instant.notes(
                    draft.replayedBytes(), draft.backup().cluster().postgres()));
        }
        addTablespacesAndDatabases();
        notes.addAll(others);
        Lsn fork = way.fork();
        if (fork != null && request.destination().standby() == null) {
            notes.add(SERVER.of("timeline " + draft.path().timeline().number()
                    + " has no WAL in the archive yet: recovery ends where it begins, at " + fork
                    + ", and does not replay what the timeline before it has written after that"));
        }
        addKeys();
        addCopy(root);
        if (restoreCommand.readsEarlierState()) {
            keepFromArchiving();
        }
        keepOnlyWhileNeeded(sources(root, ofHost.stream().toList()));
        if (instant != null) {
            settings = FillingSettings.addedTo(
                    settings, contents.autoConf(), draft.backup().cluster().postgres());
        }
    }

    private SummarizerSetting.Recovery forSummarizer(KeptWal wal) {
        boolean mayLeaveWal =
                wal.firstToArchive().isPresent() && request.goal().target().kind() != RecoveryTarget.Kind.LATEST;
        return mayLeaveWal || !draft.backup().timeline().equals(draft.path().timeline())
                ? SummarizerSetting.Recovery.STOPS_THE_SUMMARIZER
                : request.destination().standby() == null
                        ? SummarizerSetting.Recovery.ENDS_WITH_A_PROMOTION
                        : SummarizerSetting.Recovery.HARMLESS;
    }

    /** Debian's configuration may have survived the data directory. */
    private Optional<String> configurationOfHost(Path root) throws IOException {
        return contents.config().settings() == null
                ? ConfigurationPlanner.onThisHost(request.destination(), root)
                : Optional.empty();
    }

    /** A line in {@code postgresql.auto.conf} wins over all other files, so none is written without need, or stays longer than needed. */
    private void keepOnlyWhileNeeded(InheritedSettings.Sources sources) {
        InheritedSettings inherited = InheritedSettings.of(request.destination(), settings, sources);
        settings = inherited.settings();
        notes.addAll(SERVER.of(inherited.notes()));
        if (!request.destination().isScratch()) {
            SettingsOfRecovery temporary = SettingsOfRecovery.of(settings, inherited.overrides(), contents.autoConf());
            settings = temporary.settings();
            notes.addAll(SERVER.of(temporary.notes()));
        }
    }

    private InheritedSettings.Sources sources(Path root, List<String> ofDebian) throws IOException {
        List<String> files = contents.knownConfiguration();
        List<String> ofBackup = files.subList(
                0, Math.max(0, files.size() - (contents.config().hasAutoConf(contents.survey()) ? 1 : 0)));
        List<String> ofHost = new ArrayList<>(ofDebian);
        if (contents.config().present().settings() != null) {
            ofHost.addAll(ofBackup);
            ofBackup = List.of();
        }
        // The restore keeps a link to a file of this host, or makes it again.
        Path link = RestoredPaths.CONF.under(root);
        Path linked = Files.isSymbolicLink(link)
                ? Files.readSymbolicLink(link)
                : contents.survey().configurationLinks().get(RestoredPaths.CONF);
        if (linked != null && Files.isReadable(root.resolve(linked))) {
            ofHost.add(ConfigurationPlanner.textOf(root.resolve(linked)));
        }
        // Only the stored configuration has the text of included files.
        boolean lacksIncludes = contents.survey().storedConfiguration().isEmpty()
                && Stream.of("include", "include_if_exists", "include_dir")
                        .anyMatch(name -> AutoConf.line(name, files).isPresent());
        InheritedSettings.Known known = contents.configuration() == null || lacksIncludes
                ? InheritedSettings.Known.PARTS
                : ofBackup.isEmpty() && ofHost.isEmpty() ? InheritedSettings.Known.BACKUP : InheritedSettings.Known.ALL;
        return new InheritedSettings.Sources(ofBackup, ofHost, known);
    }

    /** The server cannot see which timelines were begun since that time, so it may choose a number that is taken. */
    private void keepFromArchiving() {
        settings = RecoverySettings.withoutArchiving(settings);
        notes.add(
                SERVER.of(
                        "the repository is read as it was, so archive_mode is off: the server cannot see which timelines are taken. Do not let it archive"
                                + " into this repository. Configure a new one, run `tidemark init`, switch archiving on, and take a backup"));
    }

    /** Lets the WAL that only the old cluster had stay in {@code pg_wal}, until the server can archive it. */
    private void keepUntilArchived(KeptWal wal) {
        WalSegmentSize size = draft.segmentSize();
        wal.firstToArchive()
                .filter(first -> request.destination().lineage() == Destination.Lineage.SAME_CLUSTER
                        && first.start(size).isBefore(draft.end()))
                // The checkpoint at the end of recovery may be in the next segment.
                .ifPresent(first -> settings = RecoverySettings.keepingWal(
                        settings, draft.end().distanceFrom(first.start(size)) + size.bytes()));
    }

    private void addTablespacesAndDatabases() {
        LastTransaction.End end = contents.end();
        if (end != null) {
            notes.add(SERVER.of(end.note()));
        }
        if (contents.survey().hasInPlaceTablespaces()) {
            // without this setting recovery ends in a panic. PostgreSQL 17, CheckTablespaceDirectory (xlogrecovery.c)
            settings.add(new ServerSetting("allow_in_place_tablespaces", "on"));
            notes.add(SERVER.of(
                    "tablespaces are in the data directory, so allow_in_place_tablespaces is on: PostgreSQL will warn of unexpected directories in pg_tblspc, and its hint"
                            + " says to remove them; do not remove them, they hold tables"));
        }
        notes.addAll(SERVER.of(contents.databases().notes()));
        if (!contents.databases().leftOut().isEmpty()
                && draft.backup().cluster().checksumVersion() == 0) {
            // without checksums some WAL records have no image of their page, and replay would miss the pages that were
            // left out. PostgreSQL 17, log_heap_visible (heapam.c)
            settings.add(new ServerSetting("ignore_invalid_pages", "on"));
        }
    }

    /** Adds what a server needs on which pg_tde encrypts data. */
    private void addKeys() {
        settings.addAll(contents.tde().settings());
        PlannedKeys planned = contents.tde().keys();
        if (planned == null) {
            notes.addAll(Note.about(contents.tde().settings(), contents.tde().notes()));
            return;
        }
        notes.addAll(planned.found().notes());
        notes.addAll(Note.about(contents.tde().settings(), planned.notes()));

        if (planned.found().wal() == WalOnDisk.PLAIN_AS_ASKED) {
            // a recycled segment keeps its old content, here unencrypted rows, until the server writes over it
            settings.add(new ServerSetting("wal_recycle", "off"));
        }
    }

    /**
     * Keeps a copy from acting on the origin, and on servers that work with the origin. This comes last, because it replaces
     * settings.
     */
    private void addCopy(Path root) {
        if (request.destination().lineage() != Destination.Lineage.COPY) {
            return;
        }
        settings.addAll(contents.config().overrides());
        CopyConfiguration own =
                CopyConfiguration.of(draft.backup().libraries(), contents.knownConfiguration(), settings, root);
        settings = own.over(settings);
        notes.addAll(Note.about(own.settings(), own.notes()));
        OtherCluster other = request.destination().becomes();
        if (other == null) {
            notes.add(ROUTINE.of(own.adoptionNote()));
        } else {
            settings = RecoverySettings.becoming(settings, draft.path().timeline(), other);
            notes.addAll(Note.about(other.settings(), List.of(other.needsBackup())));
        }
        if (contents.configuration() == null) {
            notes.add(SERVER.of(
                    "the configuration in the backup cannot be read at the moment: whether it loads job runners, or logs to an"
                            + " absolute path, is not known"));
        }
    }
}
