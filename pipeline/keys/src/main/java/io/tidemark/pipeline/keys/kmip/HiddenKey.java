package io.tidemark.pipeline.keys.kmip;

import static io.tidemark.sinks.InTurn.inTurn;

import io.tidemark.kmip.KmipException;
import io.tidemark.kmip.UniqueIdentifier;
import io.tidemark.kmip.message.attribute.Attribute;
import io.tidemark.kmip.message.attribute.State;
import io.tidemark.kmip.message.operation.Locate;
import io.tidemark.kmip.message.operation.Locate.Storage;
import io.tidemark.pipeline.base.failure.KeysFailed;
import io.tidemark.pipeline.base.failure.KeysFailed.Reason;
import io.tidemark.pipeline.base.failure.TidemarkException;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * A key that is archived or destroyed. An ordinary search does not show it, so a key that was not found may still be one of
 * these.
 *
 * <p>Source: KMIP 2.1, Locate, "Storage Status Mask".
 */
public record HiddenKey(String name, UniqueIdentifier id, Storage where) {

    /**
     * Looks for an archived or destroyed key, after an ordinary search has found none.
     *
     * @param ask sends a search to the server. A temporary failure is passed on. After any other failure the search is skipped,
     *     because the server may not support it
     * @return empty if the server knows no such key
     */
    public static Mono<HiddenKey> find(String name, Function<Locate, Mono<List<UniqueIdentifier>>> ask) {
        Locate live = Locate.pgTdeKey(name);
        return Flux.just(
                        in(live, Storage.ARCHIVED),
                        in(live, Storage.DESTROYED),
                        // Cosmian ignores the Storage Status Mask, but shows destroyed keys if the search asks for
                        // their state.
                        new Locate(live.criteria().with(Attribute.state(State.DESTROYED)), Locate.MOST, 0, null))
                .transform(inTurn(
                        question -> ask.apply(question)
                                .onErrorResume(failure -> isTransient(failure) ? Mono.error(failure) : Mono.empty())
                                .flatMapIterable(ids -> ids)
                                .next()
                                .map(id -> new HiddenKey(name, id, where(question))),
                        1))
                .next();
    }

    private static Locate in(Locate live, Storage where) {
        return new Locate(live.criteria(), Locate.MOST, 0, where);
    }

    private static Storage where(Locate question) {
        Storage where = question.stored();
        return where == null ? Storage.DESTROYED : where;
    }

    private static boolean isTransient(Throwable failure) {
        return failure instanceof KmipException kmip
                ? kmip.isTransient()
                : failure instanceof TidemarkException ours && ours.isTransient();
    }

    /** Returns the failure that says why the key cannot be used. */
    public KeysFailed failure(@Nullable Throwable cause) {
        return where == Storage.ARCHIVED
                ? new KeysFailed(
                        Reason.STATE,
                        KeyReading.identified(name, id).described()
                                + " is archived at its server, which does not return archived keys",
                        "it is not lost: ask the server's administrator to recover it from the archive, then try again",
                        cause)
                : KmipRefusals.lost(KeyReading.identified(name, id), cause);
    }
}
