package io.tidemark.pipeline.keys;

import static io.tidemark.sinks.InTurn.inTurn;

import io.tidemark.crypto.keyset.Generation;
import io.tidemark.crypto.keyset.KeysetContext;
import io.tidemark.crypto.keyset.SealingKeyset;
import java.time.Clock;
import java.time.temporal.ChronoUnit;
import java.util.List;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Scheduler;

/** Makes generations: the sealing keyset, encrypted once for each recipient. */
public final class GenerationMaker {
    private final List<RecipientChoice> recipients;
    private final Clock clock;
    private final Scheduler cpu;

    public GenerationMaker(List<RecipientChoice> recipients, Clock clock, Scheduler cpu) {
        this.recipients = List.copyOf(recipients);
        this.clock = clock;
        this.cpu = cpu;
    }

    /** Returns the recipients that will be able to open the keyset. */
    public List<RecipientChoice> recipients() {
        return recipients;
    }

    /** Returns a new generation with this number. The keyset is lent. Fails if a recipient's key cannot be fetched. */
    public Mono<Generation> make(SealingKeyset keyset, String cluster, int number) {
        return Mono.defer(() -> {
                    KeysetContext context = new KeysetContext(cluster, number, keyset.commitment());
                    return Flux.fromIterable(recipients)
                            .transform(inTurn(choice -> choice.wrap(keyset, context)))
                            .collectList()
                            .map(wrapped -> new Generation(
                                    number,
                                    cluster,
                                    keyset.commitment(),
                                    clock.instant().truncatedTo(ChronoUnit.MICROS),
                                    wrapped));
                })
                .subscribeOn(cpu);
    }
}
