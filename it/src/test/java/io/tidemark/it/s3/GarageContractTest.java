package io.tidemark.it.s3;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.sinks.ObjectName;
import io.tidemark.sinks.ObjectStore;
import io.tidemark.sinks.StoreUnsuitable;
import io.tidemark.sinks.decorator.RetryPolicy;
import io.tidemark.sinks.decorator.RetryingStore;
import io.tidemark.sinks.s3.S3Connection;
import io.tidemark.sinks.s3.WriteOptions;
import java.time.Duration;
import java.util.Random;
import org.junit.jupiter.api.Test;
import reactor.core.scheduler.Schedulers;

/** The settings name no region, so the client must take Garage's from its answer. */
final class GarageContractTest extends ServerContract {

    private static final long SEED = 1;

    private final S3Servers servers;

    GarageContractTest(S3Servers servers) {
        this.servers = servers;
    }

    @Override
    S3Server server() {
        return servers.garage();
    }

    @Override
    WriteOptions writing() {
        return new WriteOptions(null, null, null, WriteOptions.Checksum.CRC32C, WriteOptions.Condition.CLAIM);
    }

    /** Repeats failed requests, because writers of one name step back when they meet. */
    @Override
    protected ObjectStore emptyStore() {
        return new RetryingStore(
                super.emptyStore(),
                RetryPolicy.within(Duration.ofSeconds(30)),
                new Random(SEED),
                Schedulers.parallel(),
                (operation, why, pause) -> System.out.println("again after " + why.getMessage()));
    }

    @Test
    void trial_refusesGarage_ifConditionalWritesAreRequired() {
        try (S3Connection connection = connected(server().newBucket(), WriteOptions.PLAIN)) {
            assertThatThrownBy(() -> now(
                            connection.store("root").tried(ObjectName.of("index/check/trial"), "set s3.single-writer")))
                    .isInstanceOf(StoreUnsuitable.class)
                    .hasMessageContaining("overwrites");
        }
    }
}
