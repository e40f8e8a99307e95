package io.tidemark.pipeline.postgres.pgwal;

import io.tidemark.crypto.postgres.Lsn;
import io.tidemark.pipeline.base.failure.TidemarkException;
import io.tidemark.pipeline.base.file.WholeFile;
import io.tidemark.pipeline.postgres.PgControl;
import io.tidemark.pipeline.postgres.ReplicationSlot;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Reads from {@code pg_replslot} how much WAL each replication slot keeps. The server writes these files at each checkpoint, so they
 * are compared with the last checkpoint. Source: PostgreSQL 15 to 18, ReplicationSlotOnDisk (slot.c).
 */
public final class SlotFiles {
    private static final int MAGIC = 0x1051CA1;
    private static final int DATABASE = 80;
    private static final int RESTART_LSN = 96;

    private SlotFiles() {}

    /** Returns the bytes by the names of the slots, without those that keep no WAL. Blocks. */
    static SortedMap<String, Long> retainedBytes(Path dataDirectory) {
        SortedMap<String, Long> retained = new TreeMap<>();
        try {
            for (Map.Entry<String, Lsn> slot : restarts(dataDirectory).entrySet()) {
                retained.put(
                        slot.getKey(),
                        Math.max(0, PgControl.read(dataDirectory).checkpoint().distanceFrom(slot.getValue())));
            }
        } catch (IOException | DirectoryIteratorException | TidemarkException rewrittenOrNewer) {
            // The next look has the figures again.
        }
        return retained;
    }

    /** Returns from where on each of these slots keeps WAL. Fails if one cannot be read. */
    static SortedMap<String, Lsn> restarts(Path dataDirectory) throws IOException {
        SortedMap<String, Lsn> restarts = new TreeMap<>();
        try (DirectoryStream<Path> slots = Files.newDirectoryStream(dataDirectory.resolve("pg_replslot"), "[!.]*")) {
            for (Path slot : slots) {
                String name = String.valueOf(slot.getFileName());
                Lsn restart = name.matches(ReplicationSlot.NAME) ? restart(slot.resolve("state")) : Lsn.INVALID;
                if (restart.isValid()) {
                    restarts.put(name, restart);
                }
            }
        }
        return restarts;
    }

    /** Returns the names of the logical slots, which are those that belong to a database. Fails if one cannot be read. */
    public static SortedSet<String> logical(Path dataDirectory) throws IOException {
        SortedSet<String> names = new TreeSet<>();
        try (DirectoryStream<Path> slots = Files.newDirectoryStream(dataDirectory.resolve("pg_replslot"), "[!.]*")) {
            for (Path slot : slots) {
                String name = String.valueOf(slot.getFileName());
                if (name.matches(ReplicationSlot.NAME)
                        && state(slot.resolve("state")).getInt(DATABASE) != 0) {
                    names.add(name);
                }
            }
        }
        return names;
    }

    private static Lsn restart(Path file) throws IOException {
        return new Lsn(state(file).getLong(RESTART_LSN));
    }

    private static ByteBuffer state(Path file) throws IOException {
        ByteBuffer state = ByteBuffer.wrap(WholeFile.SMALL.bytes(file)).order(ByteOrder.nativeOrder());
        if (state.limit() < RESTART_LSN + Long.BYTES || state.getInt(0) != MAGIC) {
            throw new IOException(file + " is not the state of a replication slot");
        }
        return state;
    }
}
