package io.tidemark.pipeline.keys;

import static io.tidemark.pipeline.base.control.Await.await;

import io.tidemark.crypto.keyset.Generation;
import io.tidemark.crypto.keyset.KeysetContext;
import io.tidemark.crypto.keyset.Recipient;
import io.tidemark.crypto.keyset.SealingKeyset;
import java.time.Clock;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;

/** Makes generations: the sealing keyset, encrypted once for each recipient. */
public final class GenerationMaker {
    private final List<RecipientChoice> recipients;
    private final Clock clock;

    public GenerationMaker(List<RecipientChoice> recipients, Clock clock) {
        this.recipients = List.copyOf(recipients);
        this.clock = clock;
    }

    /** Returns the recipients that will be able to open the keyset. */
    public List<RecipientChoice> recipients() {
        return recipients;
    }

    /** Returns a new generation with this number. The keyset is lent. Fails if a recipient's key cannot be fetched. */
    public Generation make(SealingKeyset keyset, String cluster, int number) {
        KeysetContext context = new KeysetContext(cluster, number, keyset.commitment());
        List<Recipient> wrapped = new ArrayList<>();
        for (RecipientChoice choice : recipients) {
            wrapped.add(await(choice.wrap(keyset, context)));
        }
        return new Generation(
                number, cluster, keyset.commitment(), clock.instant().truncatedTo(ChronoUnit.MICROS), wrapped);
    }
}
