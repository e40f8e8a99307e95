package io.tidemark.pipeline.maintenance.keyset;

import io.tidemark.crypto.keyset.Recipient;
import io.tidemark.pipeline.base.hint.Message;
import io.tidemark.pipeline.repository.json.Json;
import java.util.List;

/**
 * What {@code keys rotate} or {@code keys recipients --apply} did.
 *
 * @param generation the generation that all repositories have now, except for those in {@code behind}
 * @param keys how many keys the keyset contains
 * @param behind optional repositories that do not have the generation yet
 */
public record RotationReport(
        Outcome outcome,
        int generation,
        int keys,
        @Json.Hidden List<Recipient> recipients,
        List<Behind> behind) {
    public RotationReport {
        recipients = List.copyOf(recipients);
        behind = List.copyOf(behind);
    }

    /** What the command did. */
    public enum Outcome {
        ROTATED,
        /** The keys are the same, but further recipients can open them. */
        READDRESSED,
        /** Nothing: the configured recipients can open the keyset, and nobody else can. */
        UNCHANGED,
        /** It completed an earlier rotation that had not reached all repositories. It made no new key. */
        COMPLETED
    }

    /** An optional repository that could not be reached, with the reason. */
    public record Behind(String repository, @Message String why) {}
}
