package io.tidemark.pipeline.engine;

import io.netty.buffer.ByteBuf;
import io.tidemark.pipeline.catalog.ObjectNames;
import io.tidemark.pipeline.failure.StoreFailed;
import io.tidemark.sinks.ForwardingStore;
import io.tidemark.sinks.ObjectMissing;
import io.tidemark.sinks.ObjectName;
import io.tidemark.sinks.ObjectStore;
import reactor.core.publisher.Flux;

/** A bucket as it was at a time. If it had no repository then, the error says so, and does not advise to make a new one. */
final class EarlierRepository extends ForwardingStore {

    EarlierRepository(ObjectStore earlier) {
        super(earlier);
    }

    @Override
    public Flux<ByteBuf> get(ObjectName name) {
        return !name.equals(ObjectNames.MARKER)
                ? store().get(name)
                : store().get(name)
                        .onErrorMap(
                                ObjectMissing.class,
                                missing -> new StoreFailed(
                                        "no repository in " + location() + ": it had no tidemark.json at that time",
                                        "give a time after init and before the objects were deleted. The bucket must keep versions",
                                        missing));
    }
}
