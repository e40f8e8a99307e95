package io.tidemark.pipeline.archive;

import io.tidemark.crypto.postgres.WalSegmentName;
import io.tidemark.pipeline.archive.request.FetchRequest;
import io.tidemark.pipeline.archive.request.RecoveryRules;
import io.tidemark.pipeline.base.file.WholeFile;
import io.tidemark.pipeline.postgres.PostmasterPid;
import io.tidemark.pipeline.postgres.RunningServer;
import io.tidemark.pipeline.postgres.wal.WalFileName;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.Map;
import java.util.Optional;
import java.util.function.LongSupplier;
import reactor.core.scheduler.Scheduler;

/**
 * Decides whether a segment may be written into {@code pg_wal} before PostgreSQL asks for it, and whether such an {@link AheadFile} is still
 * right. Otherwise the segment waits in memory. The methods block.
 */
final class WritingAhead {
    /**
     * PostgreSQL never reads {@code xlogtemp.*}, and removes these files when it starts after a crash. Backups leave them out. Source:
     * PostgreSQL 18, {@code RemoveTempXlogFiles} (xlog.c).
     */
    private static final String PREFIX = "xlogtemp.tidemark-ahead-";

    /** The files give way if the disk has room for fewer segments than this, or less than {@link #LEAST_FREE_BYTES}. */
    private static final int LEAST_FREE_SEGMENTS = 16;

    private static final long LEAST_FREE_BYTES = 256L << 20;

    private final Origin origin;
    private final ServerKeys server;
    private final LongSupplier freeBytes;
    private final Scheduler files;
    private final SecureRandom random;

    /**
     * What a file was written for.
     *
     * @param content of those files of the rules that exist
     */
    record Conditions(
            WalSegmentName segment, RunningServer.Run run, RecoveryRules rules, Map<Path, ByteBuffer> content) {}

    /** @param freeBytes of the file system that has {@code pg_wal} */
    WritingAhead(Origin origin, ServerKeys server, LongSupplier freeBytes, Scheduler files, SecureRandom random) {
        this.origin = origin;
        this.server = server;
        this.freeBytes = freeBytes;
        this.files = files;
        this.random = random;
    }

    /** Returns the file for a segment, given and not written yet; empty if the segment must wait in memory. */
    Optional<AheadFile> begin(FetchRequest request) throws IOException {
        return conditions(request)
                .filter(now -> isWholeForServer(request.file()))
                .filter(now -> server.mayWaitOnDisk(now.segment()))
                // A file that has to give way as soon as it is written would be fetched twice.
                .filter(now -> hasRoomBeside(LEAST_FREE_SEGMENTS / 2))
                .map(now -> new AheadFile(newName(), this, now, files));
    }

    /** A request that nobody has made yet knows no branch points. */
    private boolean isWholeForServer(WalFileName segment) {
        return origin.branchPoints(segment.timeline())
                .endIn(segment, origin.segmentSize())
                .isEmpty();
    }

    private Path newName() {
        byte[] unique = new byte[8];
        random.nextBytes(unique);
        return origin.directory()
                .resolve("pg_wal")
                .resolve(PREFIX + HexFormat.of().formatHex(unique));
    }

    /** Returns the conditions as they are now. Empty unless a running server asks for a segment, and gets all of it. */
    Optional<Conditions> conditions(FetchRequest request) throws IOException {
        if (!(request.file() instanceof WalFileName.Segment segment)
                || !request.isOfServer()
                || request.branchPoints().endIn(segment, origin.segmentSize()).isPresent()) {
            return Optional.empty();
        }
        Optional<RunningServer.Run> run = run();
        if (run.isEmpty()) {
            return Optional.empty();
        }
        Map<Path, ByteBuffer> content = new HashMap<>();
        for (Path file : request.rules().files()) {
            // The rules hold the branch itself, whose file may be large.
            if (!file.equals(request.rules().branchFile())) {
                read(file, content);
            }
        }
        return Optional.of(new Conditions(segment.name(), run.get(), request.rules(), content));
    }

    private void read(Path file, Map<Path, ByteBuffer> content) throws IOException {
        Path place = origin.directory().resolve(file);
        if (!Files.notExists(place)) {
            content.put(file, ByteBuffer.wrap(WholeFile.KEYS.bytes(place)));
        }
    }

    private Optional<RunningServer.Run> run() throws IOException {
        return PostmasterPid.ifReadable(origin.directory())
                        .filter(pid -> pid.pid().isPresent() && !pid.isStopping())
                        .isPresent()
                ? RunningServer.run(origin.directory())
                : Optional.empty();
    }

    /** Returns whether the server of a file still runs, and does not need its room. */
    boolean mayKeep(Conditions written) {
        try {
            return run().filter(written.run()::equals).isPresent() && hasRoomBeside(0);
        } catch (IOException | RuntimeException unknown) {
            return false;
        }
    }

    private boolean hasRoomBeside(int segments) {
        long size = origin.segmentSize().bytes();
        return freeBytes.getAsLong() - segments * size >= Math.max(LEAST_FREE_BYTES, LEAST_FREE_SEGMENTS * size);
    }

    /** Removes the files of all processes. One that still wants its file fetches the segment again. */
    void removeAll() {
        try (DirectoryStream<Path> left =
                Files.newDirectoryStream(origin.directory().resolve("pg_wal"), PREFIX + "*")) {
            left.forEach(WritingAhead::remove);
        } catch (IOException | DirectoryIteratorException unreadable) {
            // The call that writes into pg_wal next reports this.
        }
    }

    static void remove(Path file) {
        try {
            Files.deleteIfExists(file);
        } catch (IOException stays) {
            // Nobody reads the file, and the next removeAll tries again.
        }
    }
}
