package io.tidemark.pipeline.keys.tde;

import io.netty.buffer.ByteBuf;
import io.tidemark.pipeline.base.failure.KeysFailed;
import io.tidemark.pipeline.repository.catalog.layout.CaptureName;
import io.tidemark.pipeline.repository.catalog.sealed.SealedObjects;
import io.tidemark.pipeline.repository.catalog.sealed.SegmentForm;
import io.tidemark.pipeline.repository.catalog.sealed.WalDecryption;
import io.tidemark.sinks.ObjectName;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiConsumer;
import java.util.function.BiFunction;
import java.util.function.Supplier;
import reactor.core.publisher.Flux;

/**
 * Decrypts archived segments that are still encrypted by pg_tde, with the keys of the node that archived them. It holds keys only
 * while a segment is read. A key server that did not answer is not asked again, so that a search does not wait at each segment.
 */
public final class SegmentDecryption implements WalDecryption {
    private final Supplier<PrincipalKeys> principals;
    private final Map<CaptureName, KeysFailed> unanswered = new ConcurrentHashMap<>();

    /** @param principals asked only if the repository does not have the internal keys */
    public SegmentDecryption(Supplier<PrincipalKeys> principals) {
        this.principals = principals;
    }

    @Override
    public Flux<ByteBuf> read(
            SealedObjects objects,
            List<SegmentForm> forms,
            BiConsumer<ObjectName, Throwable> passedOver,
            BiFunction<ObjectName, Flux<ByteBuf>, Flux<ByteBuf>> use) {
        return Flux.defer(() -> {
            List<EncryptedSegment> found = forms.stream()
                    .map(form -> EncryptedSegment.of(form.name(), form.facts()))
                    .toList();
            EncryptedSegment first = found.get(0);
            KeysFailed known = unanswered.get(first.capture());
            if (known != null) {
                return Flux.error(known);
            }
            return Flux.using(
                            () -> new EncryptedWal(objects, first.name().system(), principals.get()),
                            wal -> wal.oneOf(found, passedOver)
                                    .flatMapMany(one -> use.apply(one.objectName(), wal.content(one))))
                    .doOnError(KeysFailed.class, why -> {
                        if (why.isTransient()) {
                            unanswered.put(first.capture(), why);
                        }
                    });
        });
    }
}
