package io.tidemark.pipeline.postgres;

import static java.util.Objects.requireNonNullElse;

import java.time.Duration;
import java.time.Instant;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Mono;

/**
 * What {@code pg_stat_archiver} says of the server's archiver. Every role may read it. Source: PostgreSQL 17, Monitoring
 * Database Activity, pg_stat_archiver.
 *
 * @param archivedCount archived files since the statistics were reset
 * @param lastArchived name of the last archived file; null if there is none since then
 * @param lastArchivedTime null if {@code lastArchived} is
 * @param failedCount failed attempts since the statistics were reset
 * @param lastFailed name of the last file that failed; null if there is none since then
 * @param lastFailedTime null if {@code lastFailed} is
 * @param now the time by the server's clock
 */
public record ArchiverState(
        long archivedCount,
        @Nullable String lastArchived,
        @Nullable Instant lastArchivedTime,
        long failedCount,
        @Nullable String lastFailed,
        @Nullable Instant lastFailedTime,
        Instant now) {
    private static final String QUERY = """
            SELECT archived_count, last_archived_wal, extract(epoch FROM last_archived_time) AS archived,
                   failed_count, last_failed_wal, extract(epoch FROM last_failed_time) AS failed,
                   extract(epoch FROM pg_catalog.clock_timestamp()) AS now
              FROM pg_catalog.pg_stat_archiver""";

    /** Reads the state over an SQL connection. */
    public static Mono<ArchiverState> read(PostgresConnection connection) {
        return connection.query(QUERY).map(result -> of(result.single()));
    }

    private static ArchiverState of(QueryResult.Row row) {
        return new ArchiverState(
                count(row.text("archived_count")),
                row.text("last_archived_wal"),
                row.epoch("archived"),
                count(row.text("failed_count")),
                row.text("last_failed_wal"),
                row.epoch("failed"),
                requireNonNullElse(row.epoch("now"), Instant.EPOCH));
    }

    private static long count(@Nullable String text) {
        return text == null ? 0 : Long.parseLong(text);
    }

    /** Whether the archiver's last attempt failed. */
    public boolean isFailing() {
        Instant failed = lastFailedTime;
        Instant archived = lastArchivedTime;
        return failed != null && (archived == null || failed.isAfter(archived));
    }

    /** Returns the state in words. A failure comes first. */
    public String words() {
        StringBuilder words = new StringBuilder();
        Instant failed = lastFailedTime;
        if (failed != null && isFailing()) {
            words.append("archiving of ")
                    .append(lastFailed)
                    .append(" fails, last tried ")
                    .append(ago(failed));
            words.append(" (")
                    .append(failedCount)
                    .append(failedCount == 1 ? " failure" : " failures")
                    .append("); ");
        }
        Instant archived = lastArchivedTime;
        if (archived == null) {
            words.append("nothing was archived yet");
        } else {
            words.append("last archived ").append(lastArchived).append(' ').append(ago(archived));
        }
        return words.toString();
    }

    private String ago(Instant then) {
        long seconds = Math.max(0, Duration.between(then, now).toSeconds());
        if (seconds < 120) {
            return seconds + " s ago";
        }
        if (seconds < 7200) {
            return seconds / 60 + " min ago";
        }
        return seconds < 172_800 ? seconds / 3600 + " h ago" : seconds / 86_400 + " days ago";
    }
}
