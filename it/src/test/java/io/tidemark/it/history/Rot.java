package io.tidemark.it.history;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

/** The steps in which a repository is verified, and in which one of its objects is damaged. */
final class Rot {
    private static final List<String> VERIFY = List.of("verify", "--repository", "first");

    private Rot() {}

    /** Nothing that Tidemark has written may count as damage. WAL that only the second repository has got during an outage is fetched. */
    static void verify(History history) throws IOException {
        history.should(history.layout().hasSecondRepository() ? History.words(VERIFY, "--repair") : VERIFY);
    }

    /** Damages an object that the newest backup or the WAL after it needs. A new backup must restore, and so must all that info still promises. */
    static void damage(History history) throws IOException, SQLException {
        boolean hasSecond = history.layout().hasSecondRepository();
        Backups.online(history);
        String label = newestBackup(history);
        Writes.rows(history);
        history.archiveEverything();
        if (hasSecond) {
            Backups.copy(history);
        }
        verify(history);
        Path object = history.oneOf(needed(history, label));
        byte[] sound = Files.readAllBytes(object);
        harm(history, object, sound);

        // Half of the objects are harmed before a quick run, which must find the same.
        assertThat(history.tidemark(sound.length % 2 == 0 ? VERIFY : History.words(VERIFY, "--quick"))
                        .exit())
                .as("the exit code of verify")
                .isEqualTo(4);
        if (hasSecond && history.random().nextBoolean()) {
            repair(history, object);
            new Restores(history).copy();
            return;
        }
        if (!object.toString().contains("/backup/")) {
            // The corrupt segment is the last one, and the backup has ended before it.
            new Restores(history).copy(Target.endOfBackup(history, label));
        }
        Backups.online(history);
        history.archiveEverything();
        Promises promises = Promises.of(history);
        Target drawn = Target.drawn(
                history,
                promises,
                Target.Wal.ARCHIVE,
                CommitLedger.timeline(history.production().session()));
        new Restores(history).copy(drawn.promised().test(promises) ? drawn : Target.latest(history));

        history.note("the object is put back");
        Files.write(object, sound);
        history.production().give(object);
        history.must(VERIFY);
    }

    /**
     * A repair overwrites nothing, so a corrupt object stays and gets a second copy beside it. Each later recovery that reads a corrupt segment
     * reports TM-ARC-012. The history allows that report only for this object and this copy.
     */
    private static void repair(History history, Path object) throws IOException {
        List<Path> before = secondCopies(object);
        history.must(History.words(VERIFY, "--repair"));
        for (Path copy : secondCopies(object)) {
            if (!before.contains(copy)) {
                history.note("the repair has stored " + copy);
                history.production()
                        .cluster()
                        .expectWarning("so its second copy is used object=" + name(history, object) + " used="
                                + name(history, copy) + " ");
            }
        }
    }

    private static List<Path> secondCopies(Path object) throws IOException {
        try (Stream<Path> files = Files.list(object.getParent())) {
            return files.filter(file -> file.toString().startsWith(object + ".again."))
                    .toList();
        }
    }

    /** Returns the name that messages give to the object in this file. It begins with the system identifier. */
    private static String name(History history, Path file) {
        String path = file.toString();
        return path.substring(path.indexOf("/" + history.era().system() + "/") + 1);
    }

    private static String newestBackup(History history) {
        return List.copyOf(history.backups().keySet()).get(history.backups().size() - 1);
    }

    private static List<Path> needed(History history, String label) throws IOException {
        try (Stream<Path> all = Files.walk(history.production().cluster().repository("first"))) {
            List<Path> files = all.filter(Files::isRegularFile).sorted().toList();
            List<Path> needed = new ArrayList<>(files.stream()
                    .filter(file -> file.toString().matches(".*/backup/" + label + "/(manifest|pack/.*)"))
                    .toList());
            String timeline =
                    String.format(Locale.ROOT, "%08X", history.ledger().archivedTimeline());
            files.stream()
                    .filter(file -> file.toString()
                            .matches(".*/" + history.era().system() + "/wal/" + timeline + "/.*/[0-9A-F]{24}"))
                    .reduce((first, second) -> second)
                    .ifPresent(needed::add);
            return needed;
        }
    }

    private static void harm(History history, Path object, byte[] sound) throws IOException {
        int how = history.random().nextInt(3);
        int at = (int) (history.random().nextDouble() * sound.length);
        history.note(List.of("a bit is flipped in ", "cut: ", "deleted: ").get(how) + object);
        if (how == 2) {
            Files.delete(object);
        } else {
            byte[] harmed = Arrays.copyOf(sound, how == 0 ? sound.length : at);
            if (how == 0) {
                harmed[at] ^= 1;
            }
            Files.write(object, harmed);
        }
    }
}
