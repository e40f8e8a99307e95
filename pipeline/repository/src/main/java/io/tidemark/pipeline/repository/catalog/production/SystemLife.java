package io.tidemark.pipeline.repository.catalog.production;

import io.tidemark.crypto.postgres.Lsn;
import io.tidemark.pipeline.repository.catalog.layout.SystemIdentifier;
import io.tidemark.pipeline.repository.catalog.text.TargetTime;
import java.time.Instant;
import java.time.ZoneId;
import java.time.temporal.ChronoUnit;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * When one system was in use, as far as repositories show it. A cluster gets a new system with each major upgrade.
 *
 * @param postgres major version; 0 if it is not known
 * @param stored null if there is neither WAL nor a backup
 * @param backups how many backups there are
 * @param backedUp when backups of a running primary ended
 * @param confirmed when a person has called it production, with {@code init --new-system}
 */
public record SystemLife(
        SystemIdentifier system,
        int postgres,
        @Nullable Stored stored,
        int backups,
        List<Instant> backedUp,
        List<Instant> confirmed) {
    /**
     * @param from the time of the oldest WAL or backup
     * @param until the last commit, or the last backup of a primary. WAL that is archived late does not move it
     * @param firstWal where the oldest WAL begins
     * @param lastBackup where the last backup ends; the same as {@code firstWal} if there is none
     */
    public record Stored(Instant from, Instant until, Lsn firstWal, Lsn lastBackup) {
        Stored and(Stored other) {
            return new Stored(
                    Collections.min(List.of(from, other.from)),
                    Collections.max(List.of(until, other.until)),
                    Collections.min(List.of(firstWal, other.firstWal)),
                    Collections.max(List.of(lastBackup, other.lastBackup)));
        }
    }

    public SystemLife {
        backedUp = List.copyOf(backedUp);
        confirmed = List.copyOf(confirmed);
    }

    /** Returns a system of which nothing is stored. */
    static SystemLife unused(SystemIdentifier system, int postgres, List<Instant> confirmed) {
        return new SystemLife(system, postgres, null, 0, List.of(), confirmed);
    }

    /** Joins what two repositories say about the same system. */
    SystemLife and(SystemLife other) {
        return new SystemLife(
                system,
                Math.max(postgres, other.postgres),
                stored == null ? other.stored : other.stored == null ? stored : stored.and(other.stored),
                Math.max(backups, other.backups),
                Stream.concat(backedUp.stream(), other.backedUp.stream())
                        .distinct()
                        .toList(),
                Stream.concat(confirmed.stream(), other.confirmed.stream()).toList());
    }

    Instant firstSign() {
        return stored == null ? lastSign() : stored.from();
    }

    Instant lastSign() {
        return Stream.concat(confirmed.stream(), Stream.ofNullable(stored).map(Stored::until))
                .max(Comparator.naturalOrder())
                .orElse(Instant.EPOCH);
    }

    boolean isConfirmedAfter(Instant time) {
        return confirmed.stream().anyMatch(time::isBefore);
    }

    /** Returns the identifier with version and dates, since nobody knows a system by its number. */
    @Override
    public String toString() {
        return system + " (" + (postgres == 0 ? "" : "PostgreSQL " + postgres + ", ")
                + (stored != null
                        ? second(stored.from()) + " to " + second(stored.until())
                        : confirmed.isEmpty()
                                ? "nothing stored"
                                : "admitted " + second(lastSign()) + ", nothing stored")
                + ")";
    }

    private static String second(Instant time) {
        return TargetTime.print(time.truncatedTo(ChronoUnit.SECONDS), ZoneId.systemDefault());
    }
}
