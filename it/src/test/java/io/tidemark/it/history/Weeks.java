package io.tidemark.it.history;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonObject;
import com.google.gson.JsonPrimitive;
import io.tidemark.crypto.postgres.Lsn;
import io.tidemark.crypto.postgres.WalSegmentName;
import io.tidemark.crypto.postgres.WalSegmentSize;
import io.tidemark.it.cluster.Cluster;
import io.tidemark.it.cluster.Repositories;
import io.tidemark.pipeline.demo.scratch.Programs;
import io.tidemark.pipeline.repository.catalog.layout.BackupLabel;
import io.tidemark.pipeline.repository.catalog.layout.ObjectNames;
import io.tidemark.pipeline.repository.catalog.layout.StreamPiece;
import io.tidemark.pipeline.repository.catalog.pieces.PieceNames;
import io.tidemark.sinks.ObjectName;
import java.io.IOException;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The step in which three weeks pass under a recovery window of one week. Its rule is that the window stays restorable, and that nothing else is
 * left after the grace period, apart from held backups.
 */
final class Weeks {
    private static final List<String> RETENTION =
            List.of("--set", "cluster.prod.retention.window=7d", "--set", "cluster.prod.retention.grace=2d");
    private static final WalSegmentSize SIZE = WalSegmentSize.MIN;
    private static final Pattern OF_BACKUP = Pattern.compile("[0-9]+/backup/([^/]+)/(manifest|pack).*");

    private Weeks() {}

    /** The servers for buckets, SFTP and keys run on the real clock. They would refuse requests from the future, or give old dates. */
    static boolean mayPass(History history) {
        return history.isHealthy()
                && !history.layout().bucket()
                && !history.layout().sftp()
                && !history.layout().keyServer();
    }

    static void pass(History history) throws IOException, SQLException {
        history.archiveEverything();
        Set<String> before = new TreeSet<>(Promises.of(history).backupsIn("first"));
        // Extra backups expire after a day, so their grace period ends earlier.
        backups(history).stream()
                .filter(backup -> new JsonPrimitive("extra").equals(backup.get("kind")))
                .forEach(backup -> before.remove(backup.get("label").getAsString()));
        // The window ends up beginning between the first two of these backups. The first one needs no older packs.
        List<String> kept = new ArrayList<>(List.of(backUpAfter(history, 8, List.of("--full"))));
        kept.add(backUpAfter(history, 8, RETENTION));
        assertThat(backupsWith(names(history), "manifest"))
                .as("the backups during the grace period")
                .containsAll(before);
        // The WAL of a backup begins its own grace period when the backup is removed.
        kept.add(backUpAfter(history, 3, RETENTION));
        kept.add(backUpAfter(history, 3, RETENTION));
        history.archiveEverything();

        Verdicts.requireRestorable(history);
        assertThat(Promises.of(history)
                        .covers(history.production().clock().now().minus(Duration.ofDays(7))))
                .as("the window covers a week")
                .isTrue();
        requireNothingBut(history, kept);
    }

    private static String backUpAfter(History history, int days, List<String> options)
            throws IOException, SQLException {
        Production production = history.production();
        production.clock().passDays(days);
        history.note(days + " days pass");
        Writes.transaction(history, 5);
        List<String> words = History.words(
                List.of("backup"),
                "--set",
                "backup.format=2",
                "--set",
                "cluster.prod.connection=" + production.cluster().connection(production.server()));
        words.addAll(options);
        Programs.Outcome backup = history.must(words);
        Backups.record(history, backup);
        return Cluster.label(backup);
    }

    private static List<JsonObject> backups(History history) throws IOException {
        return Verdicts.objects(Verdicts.json(history, "info"), "systems")
                .flatMap(system -> Verdicts.objects(system, "backups"))
                .toList();
    }

    private static void requireNothingBut(History history, List<String> kept) throws IOException {
        List<String> names = names(history);
        Set<String> needed = new TreeSet<>(kept);
        needed.addAll(history.holds().keySet());
        // The manifest of a backup that was given up stays, because it records that.
        Set<String> finished = backupsWith(names, "manifest");
        finished.removeIf(label -> eras(history).noneMatch(era -> era.backups().containsKey(label)));
        assertThat(finished).as("the backups after the grace period").isEqualTo(needed);

        List<JsonObject> backups = backups(history);
        List<String> left = new ArrayList<>(names);
        left.removeIf(name -> segment(name) == null && !name.contains("/pack/"));
        for (JsonObject backup : backups) {
            String label = backup.get("label").getAsString();
            eras(history)
                    .filter(era -> needed.contains(label) && era.backups().containsKey(label))
                    .forEach(era -> left.removeIf(
                            name -> name.startsWith(era.system() + "/") && needs(backup, kept.contains(label), name)));
        }
        assertThat(left).as("WAL and packs that nothing needs").isEmpty();
    }

    /** A backup of the window needs all later WAL. A held one needs only its own, and may use the packs of earlier backups. */
    private static boolean needs(JsonObject backup, boolean isInWindow, String name) {
        WalSegmentName segment = segment(name);
        if (segment == null) {
            String label = backup.get("label").getAsString();
            String owner = OF_BACKUP.matcher(name).replaceFirst("$1");
            return owner.equals(label)
                    || !isInWindow && !new BackupLabel(owner).time().isAfter(new BackupLabel(label).time());
        }
        return segment.end(SIZE).isAfter(Lsn.parse(backup.get("start").getAsString()))
                && (isInWindow
                        ? segment.timeline()
                                .toString()
                                .equals(backup.get("timeline").getAsString())
                        : !segment.start(SIZE)
                                .isAfter(Lsn.parse(backup.get("stop").getAsString())));
    }

    private static @Nullable WalSegmentName segment(String name) {
        StreamPiece piece = PieceNames.pieceOf(ObjectName.of(name));
        return piece != null
                ? piece.segment(SIZE)
                : name.contains("/wal/") ? ObjectNames.walSegment(ObjectName.of(name)) : null;
    }

    private static Stream<Era> eras(History history) {
        return Stream.concat(history.endedEras().stream(), Stream.of(history.era()));
    }

    private static Set<String> backupsWith(List<String> names, String part) {
        return names.stream()
                .map(OF_BACKUP::matcher)
                .filter(name -> name.matches() && name.group(2).equals(part))
                .map(name -> name.group(1))
                .collect(Collectors.toCollection(TreeSet::new));
    }

    private static List<String> names(History history) throws IOException {
        List<String> names = new ArrayList<>();
        Repositories.opened(
                history.production().cluster(),
                "first",
                (store, objects) -> store.list("")
                        .toIterable()
                        .forEach(found -> names.add(found.name().value())));
        return names;
    }
}
