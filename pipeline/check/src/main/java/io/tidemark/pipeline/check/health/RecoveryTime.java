package io.tidemark.pipeline.check.health;

import io.tidemark.pipeline.base.config.ClusterSettings;
import io.tidemark.pipeline.base.host.Installation;
import io.tidemark.pipeline.repository.catalog.heads.BackupHeads;
import io.tidemark.pipeline.repository.catalog.production.Outlook;
import io.tidemark.pipeline.repository.catalog.rehearsal.Rehearsal;
import io.tidemark.pipeline.repository.filling.FillingDirectory;
import io.tidemark.pipeline.repository.filling.FuseSupport;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;

/**
 * Estimates how long a recovery of the latest state takes until the first write. It starts from the last rehearsal that has passed, and puts
 * today's files and WAL in place of that one's.
 *
 * @param fixedMillis the time without any WAL
 */
public record RecoveryTime(Way way, long fixedMillis, double millisPerWalByte) {

    /** With fewer bytes, the time is mostly that of starting programs, and says nothing about the speed. */
    private static final long TELLING_BYTES = 256L << 20;

    /** The speed that is assumed then, unless the rehearsal was faster: 16 MiB a second. */
    private static final double MILLIS_PER_BYTE = 1000.0 / (16 << 20);

    /** An instant recovery still reads the list of files, writes the small ones, and starts its file system. */
    private static final long INSTANT_START_MILLIS = 3000;

    private static final int INSTANT_PART_OF_FILES = 20;

    /** An instant recovery replays and checkpoints through FUSE, which is slower. deploy/bench/README.md has the times. */
    private static final double INSTANT_REPLAY = 2;

    public enum Way {
        ORDINARY,
        INSTANT;

        /** Returns the quickest way that this host has for a cluster. Patroni allows no instant recovery. Blocks. */
        public static Way onThisHost(ClusterSettings cluster) {
            Path data = cluster.dataDirectory();
            String launcher = System.getProperty("tidemark.launcher", "");
            return data != null
                            && !launcher.isEmpty()
                            && Files.notExists(data.resolve("patroni.dynamic.json"))
                            && Installation.librariesOf(Path.of(launcher))
                                    .filter(place -> FuseSupport.obstacle(place.resolve(FillingDirectory.PROGRAM))
                                            .isEmpty())
                                    .isPresent()
                    ? INSTANT
                    : ORDINARY;
        }
    }

    /** Returns an estimate for each way up to the quickest one; none without a backup and a passed rehearsal of all databases. */
    public static List<RecoveryTime> of(Outlook outlook, Way quickest) {
        Rehearsal passed = outlook.rehearsals().lastPassed();
        Rehearsal.Measured measured = passed == null || !passed.databases().isEmpty() ? null : passed.measured();
        if (measured == null || outlook.window() == null || outlook.window().replay() == null) {
            return List.of();
        }
        long todaysBytes = outlook.production().among(outlook.systems()).stream()
                .flatMap(system -> system.keptBackups().stream()
                        .limit(1)
                        .flatMap(newest -> Stream.ofNullable(system.totals().get(newest.label()))))
                .mapToLong(BackupHeads.Totals::bytes)
                .sum();
        return of(measured, todaysBytes, quickest);
    }

    public static List<RecoveryTime> of(Rehearsal.Measured measured, long fileBytes, Way quickest) {
        double walPace = pace(measured.walBytes(), measured.replayMillis());
        long files = measured.fileMillis()
                + (long) (Math.max(0, fileBytes - measured.fileBytes())
                        * pace(measured.fileBytes(), measured.fileMillis()));
        long others = measured.rtoMillis() - measured.fileMillis() - (long) (measured.walBytes() * walPace);
        RecoveryTime ordinary = new RecoveryTime(Way.ORDINARY, others + files, walPace);
        return quickest == Way.ORDINARY
                ? List.of(ordinary)
                : List.of(
                        ordinary,
                        new RecoveryTime(
                                Way.INSTANT,
                                others + INSTANT_START_MILLIS + files / INSTANT_PART_OF_FILES,
                                walPace * INSTANT_REPLAY));
    }

    private static double pace(long measuredBytes, long measuredMillis) {
        double pace = (double) Math.max(1, measuredMillis) / Math.max(1, measuredBytes);
        return measuredBytes < TELLING_BYTES ? Math.min(pace, MILLIS_PER_BYTE) : pace;
    }

    /** Returns the time with this much WAL to replay. */
    public Duration with(long walBytes) {
        return Duration.ofMillis(fixedMillis + (long) (walBytes * millisPerWalByte));
    }

    /** Returns how much WAL can be replayed within a time; less than 0 if the files alone take longer. */
    public long walBytesWithin(Duration time) {
        return (long) ((time.toMillis() - fixedMillis) / millisPerWalByte);
    }
}
