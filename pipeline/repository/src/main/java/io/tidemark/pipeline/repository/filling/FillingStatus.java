package io.tidemark.pipeline.repository.filling;

import io.tidemark.pipeline.base.failure.SystemWords;
import io.tidemark.pipeline.base.failure.TidemarkException;
import io.tidemark.pipeline.base.hint.Message;
import io.tidemark.pipeline.base.hint.ShownCommand;
import io.tidemark.pipeline.postgres.PgControl;
import io.tidemark.pipeline.repository.catalog.layout.BackupLabel;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * How far the filling of a data directory is.
 *
 * @param bytes the size of the files that were restored without their pages
 * @param problem why no page arrives at the moment, or why the filling's own files cannot be read
 * @param damagedFiles the files with missing pages that no repository could deliver, such as {@code base/5/16384}
 */
public record FillingStatus(
        Path directory,
        State state,
        @Nullable BackupLabel backup,
        @Nullable Instant started,
        long bytes,
        long missingBytes,
        @Message @Nullable String problem,
        List<String> damagedFiles) {
    public enum State {
        /** The data directory is an ordinary one. */
        FINISHED("finished"),
        FILLING("filling"),
        /** Only the pages that the server reads are fetched. */
        ON_DEMAND("on-demand"),
        /** Nothing is mounted, so the server cannot run. */
        STOPPED("stopped"),
        /** All pages are here, and only the claim and the filling's own files are left. */
        ENDING("ending"),
        /** The data directory is an ordinary one, and has a copy of another one's filling. */
        STRAY("stray");

        private final String word;

        State(String word) {
            this.word = word;
        }

        /** Returns whether the data directory has all its files, and backups can be taken. */
        public boolean hasEnded() {
            return this == FINISHED || this == STRAY;
        }

        @Override
        public String toString() {
            return word;
        }
    }

    public FillingStatus {
        damagedFiles = List.copyOf(damagedFiles);
    }

    /** Does the same as {@link #at}, but does not ask for how long no page has arrived. */
    public static FillingStatus of(Path dataDirectory) {
        return at(dataDirectory, Instant.EPOCH);
    }

    /** Blocks. */
    public static FillingStatus at(Path dataDirectory, Instant now) {
        FillingDirectory filling = new FillingDirectory(dataDirectory);
        if (filling.isStray()) {
            return new FillingStatus(dataDirectory, State.STRAY, null, null, 0, 0, null, List.of());
        }
        if (filling.exists() && Files.notExists(dataDirectory.resolve(PgControl.PATH))) {
            return stopped(
                    dataDirectory,
                    "it has no " + PgControl.PATH
                            + ". If its restore was interrupted, run that again. If you have removed the copy, "
                            + ShownCommand.of("filling", "--discard", dataDirectory) + " removes the rest");
        }
        Optional<String> withoutLink = filling.withoutLink();
        if (withoutLink.isPresent()) {
            return stopped(dataDirectory, withoutLink.get());
        }
        try {
            return filling.exists() && !filling.isFilled() ? unfinished(filling, now) : filled(filling);
        } catch (IOException | TidemarkException unreadable) {
            // The filling may have ended while its files were read.
            return !filling.exists() || filling.isFilled()
                    ? filled(filling)
                    : stopped(dataDirectory, SystemWords.of(unreadable));
        }
    }

    private static FillingStatus stopped(Path dataDirectory, String why) {
        return new FillingStatus(dataDirectory, State.STOPPED, null, null, 0, 0, why, List.of());
    }

    private static FillingStatus filled(FillingDirectory filling) {
        return new FillingStatus(
                filling.dataDirectory(),
                filling.exists() ? State.ENDING : State.FINISHED,
                null,
                null,
                0,
                0,
                null,
                List.of());
    }

    private static FillingStatus unfinished(FillingDirectory filling, Instant now) throws IOException {
        FillingRecord record = filling.record();
        PageMap map = filling.map();
        FillingTrouble trouble = filling.trouble();
        AtomicLong missing = new AtomicLong();
        List<String> damaged = new ArrayList<>();
        map.forEach(filling.path(), (file, here) -> {
            missing.addAndGet(file.pages() - here.cardinality());
            if (trouble.damaged().getOrDefault(file.path(), Set.of()).stream()
                    .anyMatch(page -> page >= 0 && !here.get(page))) {
                damaged.add(file.inCluster().toString());
            }
        });
        OptionalLong process = filling.process();
        State running = record.mode() == FillingRecord.Mode.ALL ? State.FILLING : State.ON_DEMAND;
        FillingStall.Expected expected = running == State.ON_DEMAND
                ? FillingStall.Expected.ONLY_WHAT_IS_READ
                : damaged.isEmpty() ? FillingStall.Expected.ALL_PAGES : FillingStall.Expected.NOTHING;
        return new FillingStatus(
                filling.dataDirectory(),
                process.isPresent() ? running : State.STOPPED,
                record.claim().label(),
                record.started(),
                map.bytes(),
                missing.get() * map.pageBytes(),
                process.isPresent() ? FillingStall.cause(filling, process.getAsLong(), expected, now) : null,
                damaged);
    }
}
