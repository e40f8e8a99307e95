package io.tidemark.pipeline.repository.catalog.log;

import com.google.gson.JsonObject;
import io.tidemark.pipeline.base.failure.IntegrityFailed;
import io.tidemark.pipeline.postgres.wal.log.LogFacts;
import io.tidemark.pipeline.repository.catalog.sealed.Facts;
import java.util.Optional;

/**
 * Stores what an inspection found in a segment in the facts of its object, in the field {@value #FACT}. The field {@value
 * #INSPECTED} has the version of the inspection.
 */
public final class LogFactsField {
    static final String FACT = "log";
    static final String INSPECTED = "inspected";

    /** This inspector's results are true. But if a segment went to several repositories, they may cover only its beginning. */
    private static final int INCOMPLETE_INSPECTOR = 2;

    /** Keeps the facts below their limit, which is 1 MiB in UTF-8 for all fields together. */
    private static final int MOST_CHARACTERS = 200_000;

    private LogFactsField() {}

    /** Adds the results of an inspection. If they are too long, only the beginning of each list is stored. */
    public static Facts into(Facts facts, LogFacts found) {
        JsonObject json = FactsJson.write(found);
        for (int most = 256; most > 0 && json.toString().length() > MOST_CHARACTERS; most /= 4) {
            json = FactsJson.write(found.shortened(most));
        }
        return facts.with(INSPECTED, LogFacts.INSPECTOR).with(FACT, json);
    }

    /**
     * Returns the results; empty if the segment was not inspected, or by another version of the inspection.
     *
     * @throws IntegrityFailed for anything that no version writes
     */
    public static Optional<LogFacts> of(Facts facts) {
        return ofInspector(LogFacts.INSPECTOR, facts);
    }

    /** Returns what the segment is known to contain. It may contain more, so a missing record proves nothing. */
    public static Optional<LogFacts> atLeast(Facts facts) {
        return of(facts).or(() -> ofInspector(INCOMPLETE_INSPECTOR, facts));
    }

    private static Optional<LogFacts> ofInspector(int inspector, Facts facts) {
        if (facts.whole(INSPECTED).orElse(0) != inspector || !(facts.json().get(FACT) instanceof JsonObject log)) {
            return Optional.empty();
        }
        try {
            return Optional.of(FactsJson.read(log));
        } catch (IllegalArgumentException refused) {
            throw new IntegrityFailed("metadata of a WAL segment: " + refused.getMessage(), refused);
        }
    }
}
