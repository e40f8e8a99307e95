package io.tidemark.pipeline.check.host;

import io.tidemark.pipeline.base.failure.FailureKind;
import io.tidemark.pipeline.base.failure.SystemWords;
import io.tidemark.pipeline.check.health.Health;
import io.tidemark.pipeline.check.probe.Finding;
import io.tidemark.pipeline.check.probe.Probe;
import io.tidemark.pipeline.check.probe.ProbeReport;
import io.tidemark.pipeline.postgres.pgwal.WaitingWal;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.OptionalLong;
import reactor.core.publisher.Mono;

/** Checks the free space: in a repository for the next backup, and under {@code pg_wal} for WAL that waits.
 *
 * @param what the place, for people
 * @param need the space that should be free; empty if it is not known
 * @param remedy the hint if the disk is full
 */
public record SpaceProbe(String what, Path directory, Mono<Need> need, String remedy) implements Probe {
    public static final String NAME = "space";

    private static final long LEAST_INODES = 1000;

    /**
     * The space that should be free.
     *
     * @param why for people, such as {@code less than the last backup's}
     */
    public record Need(long bytes, String why) {}

    @Override
    public void examine(ProbeReport report) {
        report.add(looked(Probe.known(need)));
    }

    private Finding looked(Optional<Need> wanted) {
        try {
            return Files.isDirectory(directory)
                    ? judged(Space.of(directory), wanted)
                    : Finding.skipped(NAME, what + ": " + directory + " is not on this machine, or does not exist");
        } catch (IOException failure) {
            return Finding.skipped(NAME, what + ": " + directory + ": " + SystemWords.of(failure));
        }
    }

    Finding judged(Space space, Optional<Need> wanted) {
        String where = what + " (" + directory + ")";
        String free = WaitingWal.size(space.freeBytes()) + " of " + WaitingWal.size(space.totalBytes()) + " free";
        OptionalLong inodes = space.freeInodes();
        if (space.freeBytes() < Health.LEAST_FREE_BYTES || inodes.isPresent() && inodes.getAsLong() == 0) {
            return Finding.failed(
                    NAME,
                    FailureKind.STORE,
                    where + " is full, or has less than " + WaitingWal.size(Health.LEAST_FREE_BYTES) + " left: " + free
                            + inodes(inodes),
                    remedy);
        }
        if (inodes.isPresent() && inodes.getAsLong() < LEAST_INODES) {
            return Finding.warning(
                    NAME, where + ": " + free + inodes(inodes), "each WAL segment takes an inode: make room");
        }
        if (wanted.isPresent() && space.freeBytes() < wanted.get().bytes()) {
            return Finding.warning(
                    NAME,
                    where + ": " + free + ", " + wanted.get().why() + " "
                            + WaitingWal.size(wanted.get().bytes()),
                    "make room before the next one");
        }
        return Finding.ok(NAME, where + ": " + free + inodes(inodes));
    }

    private static String inodes(OptionalLong free) {
        return free.isPresent() ? ", " + free.getAsLong() + " inodes" : "";
    }
}
