package io.tidemark.pipeline.postgres;

import io.tidemark.crypto.postgres.Lsn;
import io.tidemark.pipeline.base.file.WholeFile;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Optional;

/**
 * The files through which a standby's calls of archive-get, the launcher and {@code promote} speak of a promotion. A restart cancels a promotion,
 * so a file that is older than {@code postmaster.pid} does not count. PostgreSQL removes {@code xlogtemp.*} after a crash. The methods block.
 */
public record PromotionFiles(Path dataDirectory) {
    /** While this file exists, no call waits. */
    public static final String GO_ON = "pg_wal/xlogtemp.promotion-goes-on";

    private static final String WAITS = "pg_wal/xlogtemp.promotion-waits";
    private static final String LOCK = "pg_wal/xlogtemp.promotion-lock";

    /** How far the promotion has come. */
    public enum Stage {
        /** The server cannot be asked whether it is being promoted. */
        POSSIBLE,
        REQUESTED,
        /** Only a restart lets the server replay more. */
        AFTER_REPLAY
    }

    /**
     * A call that waits.
     *
     * @param logged when the call has last said why
     * @param reach the end of the archive's WAL, if the standby was seen to lack some of it; otherwise {@link Lsn#INVALID}
     */
    public record Wait(Stage stage, Instant since, Instant logged, Lsn reach) {}

    public Optional<Wait> waiting() {
        if (!isOfThisRun(WAITS)) {
            return Optional.empty();
        }
        try {
            String[] words = WholeFile.SMALL.utf8(dataDirectory.resolve(WAITS)).split(" ", -1);
            return Optional.of(new Wait(
                    Stage.valueOf(words[0]), Instant.parse(words[1]), Instant.parse(words[2]), Lsn.parse(words[3])));
        } catch (NoSuchFileException justEnded) {
            return Optional.empty();
        } catch (IOException | RuntimeException emptyOnAFullDisk) {
            return Optional.of(new Wait(Stage.REQUESTED, Instant.EPOCH, Instant.EPOCH, Lsn.INVALID));
        }
    }

    public void note(Wait wait) throws IOException {
        Files.writeString(
                dataDirectory.resolve(WAITS),
                wait.stage() + " " + wait.since() + " " + wait.logged() + " " + wait.reach());
    }

    public void endWait() throws IOException {
        Files.deleteIfExists(dataDirectory.resolve(WAITS));
    }

    public boolean mayGoOn() {
        return isOfThisRun(GO_ON);
    }

    /** Takes the lock of {@code promote}, and returns whether it was free. It ends with the channel, and so with its process. */
    public static boolean lock(FileChannel channel) throws IOException {
        // The first byte keeps other commands out. Calls test the second one, and hold it for a moment.
        return channel.tryLock(0, 1, /* shared= */ false) != null
                && channel.lock(1, 1, /* shared= */ false).isValid();
    }

    public Path lockFile() {
        return dataDirectory.resolve(LOCK);
    }

    /** Returns whether {@code promote} is running. */
    public boolean isBeingPrepared() throws IOException {
        try (FileChannel channel = FileChannel.open(lockFile())) {
            return channel.tryLock(1, 1, /* shared= */ true) == null;
        } catch (NoSuchFileException never) {
            return false;
        }
    }

    /** A shutdown writes {@code postmaster.pid} again, and replay goes on while a smart one waits for its sessions. */
    private boolean isOfThisRun(String file) {
        try {
            Instant written =
                    Files.getLastModifiedTime(dataDirectory.resolve(file)).toInstant();
            Instant changed = Files.getLastModifiedTime(dataDirectory.resolve(PostmasterPid.NAME))
                    .toInstant();
            PostmasterPid server = PostmasterPid.read(dataDirectory);
            return !written.isBefore(server.isStopping() ? server.started().orElse(changed) : changed);
        } catch (IOException missing) {
            return false;
        }
    }
}
