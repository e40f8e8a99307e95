package io.tidemark.pipeline.maintenance.keyset;

import static io.tidemark.pipeline.base.control.Await.await;

import io.tidemark.crypto.keyset.Recipient;
import io.tidemark.pipeline.keys.RecipientChoice;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Whether one configured recipient can open a generation.
 *
 * @param standing null if its key could not be fetched
 * @param failure why the key could not be fetched; otherwise null
 */
public record RecipientStanding(
        String described,
        RecipientChoice.@Nullable Standing standing,
        @Nullable Throwable failure) {
    /** Returns one result for each configured recipient, in the configured order. It only reads. */
    public static List<RecipientStanding> of(List<RecipientChoice> configured, List<Recipient> recipients) {
        List<RecipientStanding> all = new ArrayList<>();
        for (RecipientChoice choice : configured) {
            try {
                all.add(new RecipientStanding(choice.described(), await(choice.standing(recipients)), null));
            } catch (RuntimeException failure) {
                all.add(new RecipientStanding(choice.described(), null, failure));
            }
        }
        return all;
    }
}
