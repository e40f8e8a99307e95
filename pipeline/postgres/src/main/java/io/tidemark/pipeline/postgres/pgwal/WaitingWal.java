package io.tidemark.pipeline.postgres.pgwal;

import java.time.Duration;
import java.time.Instant;
import java.util.Locale;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Files in {@code pg_wal} that the server has finished and the archiver has not archived yet.
 *
 * @param files number of segments and of small files such as timeline histories
 * @param bytes size of the segments
 * @param oldest when the first of them was finished; null if none is waiting
 */
public record WaitingWal(long files, long bytes, @Nullable Instant oldest) {
    public static final WaitingWal NONE = new WaitingWal(0, 0, null);

    private static final double MIB = 1 << 20;
    private static final double GIB = 1 << 30;

    /** A shorter time does not show how fast the server writes: perhaps one segment was just finished. */
    private static final Duration LEAST = Duration.ofSeconds(10);

    /** Returns how long the first file has been waiting; zero if none is. */
    public Duration age(Instant now) {
        return oldest == null || now.isBefore(oldest) ? Duration.ZERO : Duration.between(oldest, now);
    }

    /**
     * Returns when the disk is full if nothing more is archived, assuming that the server keeps writing WAL as fast as since
     * the first file began to wait. Files are archived in order, so everything written since then is waiting too. Empty if that
     * time is too short for an estimate.
     */
    public Optional<Duration> lasts(long freeBytes, Instant now) {
        Duration age = age(now);
        return bytes == 0 || age.compareTo(LEAST) < 0
                ? Optional.empty()
                : Optional.of(Duration.ofSeconds((long) (freeBytes / (bytes / (age.toMillis() / 1000.0)))));
    }

    /** Returns for example {@code 33 files wait to be archived (528.0 MiB), the oldest for 12 min}. */
    public String words(Instant now) {
        if (files == 0) {
            return "nothing waits";
        }
        return (files == 1 ? "1 file waits" : files + " files wait") + " to be archived"
                + (bytes == 0 ? "" : " (" + size(bytes) + ")")
                + (oldest == null ? "" : ", the oldest for " + time(age(now)));
    }

    /** Returns for example {@code 12 min}. */
    public static String time(Duration time) {
        if (time.toMinutes() < 2) {
            return time.toSeconds() + " s";
        }
        if (time.toHours() < 2) {
            return time.toMinutes() + " min";
        }
        return time.toDays() < 2 ? time.toHours() + " h" : time.toDays() + " days";
    }

    /** Returns for example {@code 3.2 GiB}. */
    public static String size(long bytes) {
        return bytes >= GIB
                ? String.format(Locale.ROOT, "%.1f GiB", bytes / GIB)
                : String.format(Locale.ROOT, "%.1f MiB", bytes / MIB);
    }
}
