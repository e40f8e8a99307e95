package io.tidemark.pipeline.backup.run;

import static java.util.Objects.requireNonNull;

import io.tidemark.pipeline.repository.catalog.layout.BackupLabel;
import io.tidemark.pipeline.repository.catalog.manifest.BackupKind;
import io.tidemark.pipeline.repository.catalog.manifest.ManifestLine.Header;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Says which backups a new one may build on. Only an extra backup builds on extra ones, so that their packs go when they expire.
 *
 * <p>A long row of them would scatter the pages of a file over many packs. So an extra backup passes over each extra one that covers hardly more time than
 * all that follows it, and stores the pages of that one again. As in a binary counter, a row of 96 then has at most 7 steps, and each change is stored
 * at most 7 times.
 */
final class ParentCandidates {

    private ParentCandidates() {}

    /** Returns the candidates, the best one first. The kept backups come with the newest one first. */
    static List<Header> of(List<Header> kept, BackupKind wanted, Instant now) {
        Map<BackupLabel, Header> byLabel = kept.stream().collect(Collectors.toMap(Header::label, header -> header));
        Header extra = wanted == BackupKind.EXTRA && !kept.isEmpty() ? kept.get(0) : null;
        while (extra != null && (extra.backup() != BackupKind.EXTRA || isPassedOver(extra, now))) {
            extra = extra.backup() == BackupKind.EXTRA ? byLabel.get(extra.parent()) : null;
        }
        return Stream.concat(
                        Stream.ofNullable(extra), kept.stream().filter(header -> header.backup() != BackupKind.EXTRA))
                .toList();
    }

    private static boolean isPassedOver(Header extra, Instant now) {
        Instant taken = extra.label().time();
        Duration covered = Duration.between(requireNonNull(extra.parent()).time(), taken);
        // The times between two backups are never quite equal.
        return 2 * covered.toSeconds() <= 3 * Duration.between(taken, now).toSeconds();
    }
}
