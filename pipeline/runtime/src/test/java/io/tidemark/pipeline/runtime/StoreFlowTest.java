package io.tidemark.pipeline.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.pipeline.base.config.Limits;
import io.tidemark.pipeline.base.event.Event;
import io.tidemark.sinks.ForwardingStore;
import io.tidemark.sinks.ObjectName;
import io.tidemark.sinks.ObjectStore;
import io.tidemark.sinks.StoreCapabilities;
import io.tidemark.sinks.StoreUnavailable;
import io.tidemark.sinks.decorator.StoreOperation;
import io.tidemark.sinks.testing.Fault;
import io.tidemark.sinks.testing.FaultyStore;
import io.tidemark.sinks.testing.MemoryStore;
import java.io.IOException;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import reactor.core.scheduler.Scheduler;
import reactor.core.scheduler.Schedulers;
import reactor.test.StepVerifier;

/** Which stores get retries, limits and counters. */
@Tag("slow")
final class StoreFlowTest {
    private static final StoreUnavailable DOWN = new StoreUnavailable("reset by peer", null);
    private static final ObjectName NAME = ObjectName.of("a");

    private final List<Event> events = new CopyOnWriteArrayList<>();
    private final Scheduler timer = Schedulers.newSingle("test-timer");
    private final StoreFlow flow = new StoreFlow(
            new Limits(1 << 20, 1, null, null), Duration.ofMinutes(1), new SecureRandom(), timer, events::add);
    private final MemoryStore behind = new MemoryStore();

    @AfterEach
    void close() {
        timer.dispose();
    }

    @Test
    void aStoreBehindANetwork_isAskedAgain_andThatIsToldAndCounted() {
        ObjectStore store = flow.around("paris", "prod", far(Fault.stat().nth(1).fails(DOWN)));

        StepVerifier.create(store.stat(NAME)).verifyComplete();

        assertThat(flow.meters().get("paris").of(StoreOperation.STAT).retries()).isEqualTo(1);
        assertThat(events)
                .singleElement()
                .satisfies(event -> assertThat(event.toString()).contains("paris", "reset by peer"));
    }

    @Test
    void manyFailuresInARow_areAllCounted_butToldOnce() {
        ObjectStore store = flow.around(
                "paris",
                "prod",
                far(
                        Fault.stat().nth(1).fails(DOWN),
                        Fault.stat().nth(2).fails(DOWN),
                        Fault.stat().nth(3).fails(DOWN)));

        StepVerifier.create(store.stat(NAME)).verifyComplete();

        assertThat(flow.meters().get("paris").of(StoreOperation.STAT).retries()).isEqualTo(3);
        assertThat(events).hasSize(1);
    }

    /** MinIO closes the connection after it has refused a put, and any server may close one that was idle. */
    @ParameterizedTest
    @ValueSource(
            strings = {
                "The connection was closed during the request. The request will usually succeed on a retry",
                "Broken pipe",
                "recvAddress(..) failed: Connection reset by peer",
                "HTTP/1.1 header parser received no bytes"
            })
    void connectionThatTheStoreHasClosed_isCounted_andToldOnlyIfThatGoesOn(String words) {
        StoreUnavailable closed = new StoreUnavailable("no answer", new IllegalStateException(new IOException(words)));
        ObjectStore store = flow.around(
                "paris",
                "prod",
                far(
                        Fault.stat().untilAfter(2).fails(closed),
                        Fault.delete().untilAfter(3).fails(closed)));

        StepVerifier.create(store.stat(NAME)).verifyComplete();

        assertThat(flow.meters().get("paris").of(StoreOperation.STAT).retries()).isEqualTo(2);
        assertThat(events).isEmpty();

        StepVerifier.create(store.delete(NAME)).verifyComplete();

        assertThat(events).hasSize(1);
    }

    @Test
    void aDirectory_isNotAskedAgain() {
        ObjectStore store = flow.around(
                "local", "prod", FaultyStore.of(behind, Fault.stat().nth(1).fails(DOWN)));

        StepVerifier.create(store.stat(NAME)).expectErrorMatches(DOWN::equals).verify();

        assertThat(events).isEmpty();
    }

    @Test
    void oneRoot_hasOneStore_soThatAllShareItsPace() {
        ObjectStore store = flow.around("paris", "prod", far());

        assertThat(flow.around("paris", "prod", far())).isSameAs(store);
        assertThat(flow.around("paris", "test", far())).isNotSameAs(store);
    }

    private ObjectStore far(Fault... faults) {
        return new FarStore(FaultyStore.of(behind, faults));
    }

    private static final class FarStore extends ForwardingStore {
        FarStore(ObjectStore store) {
            super(store);
        }

        @Override
        public StoreCapabilities capabilities() {
            return new StoreCapabilities(StoreCapabilities.Durability.SERVICE, 16, 1 << 20);
        }
    }
}
