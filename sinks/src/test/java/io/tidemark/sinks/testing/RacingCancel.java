package io.tidemark.sinks.testing;

import io.netty.buffer.ByteBuf;
import java.util.ArrayList;
import java.util.List;
import org.reactivestreams.Subscription;
import reactor.core.publisher.BaseSubscriber;
import reactor.core.publisher.Flux;

/** Cancels a flow, and lets its first request arrive in the middle of that, as it can from another thread. */
public final class RacingCancel extends BaseSubscriber<ByteBuf> {
    private final List<ByteBuf> given = new ArrayList<>();
    private Subscription source;

    private RacingCancel() {}

    /** Returns each buffer once for each time that the flow has emitted or discarded it. The caller releases them. */
    public static List<ByteBuf> givenBy(Flux<ByteBuf> flow) {
        RacingCancel subscriber = new RacingCancel();
        flow.doOnDiscard(Object.class, subscriber::discarded).subscribe(subscriber);
        subscriber.source.cancel();
        return subscriber.given;
    }

    private void discarded(Object item) {
        if (item instanceof ByteBuf buffer) {
            given.add(buffer);
        }
        source.request(1);
    }

    @Override
    protected void hookOnSubscribe(Subscription subscription) {
        source = subscription;
    }

    @Override
    protected void hookOnNext(ByteBuf buffer) {
        given.add(buffer);
    }
}
