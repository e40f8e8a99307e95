package io.tidemark.pipeline.archive.standby;

import io.tidemark.crypto.postgres.WalSegmentName;
import io.tidemark.pipeline.postgres.PostmasterPid;
import io.tidemark.pipeline.wal.WalFileName;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * What archive-get has told one run of a standby. Each note is an empty file in {@code pg_wal}, so it needs no room on a full disk, and is in no
 * backup. A server that starts asks for its WAL again, so notes of earlier runs do not count. The methods block.
 */
public final class StandbyNotes {
    /** PostgreSQL removes files named {@code xlogtemp.*} after a crash, also when the postmaster itself has survived it. */
    private static final String PREFIX = "xlogtemp.standby-";

    private final Path wal;
    private final String ofRun;

    /** What happened to a file. */
    public enum Kind {
        /** The standby asked for the segment. */
        ASKED,
        /** The standby heard "absent", or got a beginning, although the archive may have more. */
        DOUBTED,
        /** The standby got the segment. */
        FETCHED,
        /** The last step of a promotion has asked for the file, and has no answer yet. */
        HELD
    }

    public StandbyNotes(Path dataDirectory) {
        this.wal = dataDirectory.resolve("pg_wal");
        this.ofRun = PREFIX
                + PostmasterPid.ifReadable(dataDirectory)
                        .map(run -> run.pid().orElse(0L) + "-"
                                + run.started().orElse(Instant.EPOCH).getEpochSecond())
                        .orElse("stopped")
                + "-";
    }

    /** Returns the files that have a note of this kind. */
    public List<WalFileName> of(Kind kind) throws IOException {
        String prefix = ofRun + kind + "-";
        return names().stream()
                .filter(name -> name.startsWith(prefix))
                .flatMap(name -> WalFileName.parse(name.substring(prefix.length())).stream())
                .toList();
    }

    /** Returns when the standby got its last answer about a segment; empty if it has not asked for one. */
    public Optional<Instant> lastAnswer() throws IOException {
        List<Instant> times = new ArrayList<>();
        for (WalFileName file : of(Kind.ASKED)) {
            times.add(Files.getLastModifiedTime(path(Kind.ASKED, file)).toInstant());
        }
        return times.stream().max(Instant::compareTo);
    }

    /** Returns whether this run has no notes, as after a recovery that was not a standby's. */
    public boolean isEmpty() throws IOException {
        return names().stream().noneMatch(name -> name.startsWith(ofRun));
    }

    public void add(Kind kind, WalFileName file) throws IOException {
        Files.write(path(kind, file), new byte[0]);
    }

    public void remove(Kind kind, WalFileName file) throws IOException {
        Files.deleteIfExists(path(kind, file));
    }

    /** Removes the notes of earlier runs, and those about segments before this one: the server has read them to their end. */
    public void forgetBefore(WalSegmentName asked) throws IOException {
        for (String name : names()) {
            String file = name.substring(name.lastIndexOf('-') + 1);
            if (!name.startsWith(ofRun)
                    || (WalSegmentName.isName(file)
                            && WalSegmentName.parse(file)
                                            .withTimeline(asked.timeline())
                                            .compareTo(asked)
                                    < 0)) {
                Files.deleteIfExists(wal.resolve(name));
            }
        }
    }

    /** Removes all notes. */
    public void clear() throws IOException {
        for (String name : names()) {
            Files.deleteIfExists(wal.resolve(name));
        }
    }

    Path path(Kind kind, WalFileName file) {
        return wal.resolve(ofRun + kind + "-" + file);
    }

    private List<String> names() throws IOException {
        try (Stream<Path> files = Files.list(wal)) {
            return files.map(file -> String.valueOf(file.getFileName()))
                    .filter(name -> name.startsWith(PREFIX))
                    .toList();
        }
    }
}
