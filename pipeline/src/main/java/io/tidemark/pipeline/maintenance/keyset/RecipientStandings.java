package io.tidemark.pipeline.maintenance.keyset;

import static io.tidemark.sinks.InTurn.inTurn;

import io.tidemark.crypto.keyset.Recipient;
import io.tidemark.pipeline.keys.RecipientChoice;
import java.util.List;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** Finds out whether the configured recipients can open a generation. It only reads. */
public final class RecipientStandings {
    private final List<RecipientChoice> configured;

    public RecipientStandings(List<RecipientChoice> configured) {
        this.configured = List.copyOf(configured);
    }

    /**
     * The result for one configured recipient.
     *
     * @param standing null if its key could not be fetched
     * @param failure why the key could not be fetched; otherwise null
     */
    public record Standing(
            String described,
            RecipientChoice.@Nullable Standing standing,
            @Nullable Throwable failure) {}

    /** Returns one result for each configured recipient, in the configured order. */
    public Mono<List<Standing>> among(List<Recipient> recipients) {
        return Flux.fromIterable(configured)
                .transform(inTurn(
                        choice -> choice.standing(recipients)
                                .map(standing -> new Standing(choice.described(), standing, null))
                                .onErrorResume(failure -> Mono.just(new Standing(choice.described(), null, failure))),
                        1))
                .collectList();
    }
}
