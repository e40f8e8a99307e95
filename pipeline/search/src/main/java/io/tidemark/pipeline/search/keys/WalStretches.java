package io.tidemark.pipeline.search.keys;

import io.tidemark.crypto.postgres.WalSegmentName;
import io.tidemark.pipeline.keys.tde.PrincipalKeyUse;
import io.tidemark.pipeline.search.keys.AuditedSystem.Reading;
import io.tidemark.pipeline.search.keys.AuditedSystem.Stretch;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Combines segments that need the same keys into stretches. The segments must come in the order of their names. Only the
 * stretches are kept in memory. One thread at a time may use it, and each audit needs a new object.
 */
final class WalStretches {
    private final List<Stretch> stretches = new ArrayList<>();
    private final List<PrincipalKeyUse> keys = new ArrayList<>();
    private @Nullable WalSegmentName segment;
    private Instant archived = Instant.EPOCH;
    private Reading reading = Reading.UNKNOWN;

    void add(WalFinding finding) {
        if (!finding.segment().equals(segment)) {
            end();
            segment = finding.segment();
            archived = finding.archived();
            reading = finding.reading();
        } else if (finding.reading().compareTo(reading) < 0) {
            // If a segment is stored in several objects, the one that needs the least to be read counts.
            reading = finding.reading();
        }
        finding.keys().stream().filter(key -> !keys.contains(key)).forEach(keys::add);
    }

    List<Stretch> result() {
        end();
        return stretches;
    }

    private void end() {
        WalSegmentName ended = segment;
        if (ended == null) {
            return;
        }
        List<PrincipalKeyUse> needed = reading == Reading.PRINCIPAL_KEY ? List.copyOf(keys) : List.of();
        Stretch last = stretches.isEmpty() ? null : stretches.get(stretches.size() - 1);
        if (last != null
                && last.last().timeline().equals(ended.timeline())
                && last.reading() == reading
                && last.keys().equals(needed)) {
            stretches.set(
                    stretches.size() - 1,
                    new Stretch(last.first(), ended, last.segments() + 1, last.from(), archived, reading, needed));
        } else {
            KeyAudit.requireBounded(stretches.size());
            stretches.add(new Stretch(ended, ended, 1, archived, archived, reading, needed));
        }
        keys.clear();
        segment = null;
    }
}
