package io.tidemark.pipeline.archive.standby;

import io.tidemark.pipeline.stage.DurableFile;
import io.tidemark.pipeline.stage.SmallFile;
import io.tidemark.pipeline.wal.WalFileName;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.stream.Stream;

/**
 * Takes back what PostgreSQL has done before the last step of a promotion, for as long as that step is not decided. However the server ends
 * meanwhile, it starts again as a standby. Both methods can be repeated, and block.
 *
 * <p>Source: PostgreSQL 17, {@code StartupXLOG} and {@code XLogInitNewTimeline} (xlog.c).
 *
 * @param asked the history file of the old timeline, which that step asks for
 */
public record PromotionHold(Path dataDirectory, StandbyNotes notes, WalFileName asked) {
    private static final String SIGNAL = "standby.signal";

    /**
     * Puts {@code standby.signal} back, and moves the first segment of the new timeline aside. After a later promotion, PostgreSQL would offer that
     * unfinished segment to the archiver, which would refuse it for ever.
     */
    public void begin() throws IOException {
        notes.add(StandbyNotes.Kind.HELD, asked);
        if (Files.notExists(dataDirectory.resolve(SIGNAL))) {
            SmallFile.create(dataDirectory.resolve(SIGNAL), new byte[0], "rw-------");
        }
        for (WalFileName segment : ofNewTimeline()) {
            Files.move(inWal(segment), notes.path(StandbyNotes.Kind.HELD, segment), StandardCopyOption.ATOMIC_MOVE);
        }
        DurableFile.syncDirectoryOf(inWal(asked));
    }

    /** Lets the promotion go on. */
    public void release() throws IOException {
        for (WalFileName file : notes.of(StandbyNotes.Kind.HELD)) {
            if (file instanceof WalFileName.Segment) {
                Files.move(notes.path(StandbyNotes.Kind.HELD, file), inWal(file), StandardCopyOption.ATOMIC_MOVE);
            }
        }
        DurableFile.syncDirectoryOf(inWal(asked));
        Files.deleteIfExists(dataDirectory.resolve(SIGNAL));
        DurableFile.syncDirectoryOf(dataDirectory.resolve(SIGNAL));
        notes.clear();
    }

    /** The new timeline has no history file yet. */
    private List<WalFileName> ofNewTimeline() throws IOException {
        try (Stream<Path> files = Files.list(dataDirectory.resolve("pg_wal"))) {
            return files.flatMap(file -> WalFileName.parse(String.valueOf(file.getFileName())).stream())
                    .filter(file -> file instanceof WalFileName.Segment
                            && file.timeline().compareTo(asked.timeline()) > 0
                            && Files.notExists(inWal(new WalFileName.History(file.timeline()))))
                    .toList();
        }
    }

    private Path inWal(WalFileName file) {
        return dataDirectory.resolve("pg_wal").resolve(file.toString());
    }
}
