package io.tidemark.pipeline.maintenance.init;

import io.tidemark.crypto.keyset.Recipient;
import io.tidemark.pipeline.repository.json.Json;
import java.time.Instant;
import java.util.List;

/**
 * What {@code init} did, and the facts for the recovery sheet. None of them is secret.
 *
 * @param uuid of the cluster
 * @param root 32 hex digits
 * @param created when the current generation of the keyset was made
 * @param recipients the keys that can open the keyset
 */
public record InitReport(
        String cluster,
        String uuid,
        String root,
        int generation,
        Instant created,
        @Json.Hidden List<Recipient> recipients,
        List<Made> repositories) {
    public InitReport {
        recipients = List.copyOf(recipients);
        repositories = List.copyOf(repositories);
    }

    /** The result for one repository. */
    public record Made(String name, String location, String repository, Outcome outcome) {}

    /** What {@code init} did in a repository. */
    public enum Outcome {
        /** It created everything. */
        CREATED,
        /** It completed an interrupted run, or added a missing generation. */
        COMPLETED,
        /** Everything was there already. */
        PRESENT
    }
}
