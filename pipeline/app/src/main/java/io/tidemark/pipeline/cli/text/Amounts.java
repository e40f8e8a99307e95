package io.tidemark.pipeline.cli.text;

import java.time.Duration;
import java.util.Locale;

/** Formats sizes, rates and times for people, in the same way in every locale. */
public final class Amounts {
    private static final double KIB = 1024;
    private static final double MIB = 1024 * KIB;
    private static final double GIB = 1024 * MIB;

    private Amounts() {}

    /**
     * Formats a size such as {@code 3.10 GiB}, and a smaller one in MiB, KiB or B, so that a small cluster is not shown as
     * 0.00.
     */
    public static String size(long bytes) {
        if (bytes >= GIB) {
            return format("%.2f GiB", bytes / GIB);
        }
        if (bytes >= MIB) {
            return format("%.1f MiB", bytes / MIB);
        }
        return bytes >= KIB ? format("%.1f KiB", bytes / KIB) : bytes + " B";
    }

    /** Formats a rate such as {@code 118.2 MiB/s}. */
    public static String rate(double bytesPerSecond) {
        return format("%.1f MiB/s", bytesPerSecond / MIB);
    }

    /** Formats a time such as {@code 42 s}, {@code 3 min 05 s} or {@code 2 h 07 min}. */
    public static String time(Duration duration) {
        long seconds = duration.toSeconds();
        if (seconds < 60) {
            return seconds + " s";
        }
        if (seconds < 3600) {
            return String.format(Locale.ROOT, "%d min %02d s", seconds / 60, seconds % 60);
        }
        return String.format(Locale.ROOT, "%d h %02d min", seconds / 3600, seconds / 60 % 60);
    }

    private static String format(String pattern, double value) {
        return String.format(Locale.ROOT, pattern, value);
    }
}
