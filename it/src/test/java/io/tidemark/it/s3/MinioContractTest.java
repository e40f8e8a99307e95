package io.tidemark.it.s3;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.sinks.AccessRefused;
import io.tidemark.sinks.ByteRange;
import io.tidemark.sinks.Leftover;
import io.tidemark.sinks.ObjectBody;
import io.tidemark.sinks.ObjectMissing;
import io.tidemark.sinks.ObjectName;
import io.tidemark.sinks.ObjectStore;
import io.tidemark.sinks.StoreUnavailable;
import io.tidemark.sinks.StoredObject;
import io.tidemark.sinks.decorator.RetryPolicy;
import io.tidemark.sinks.decorator.RetryingStore;
import io.tidemark.sinks.s3.S3Connection;
import io.tidemark.sinks.s3.S3Store;
import io.tidemark.sinks.s3.WriteOptions;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.function.BinaryOperator;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Schedulers;
import reactor.util.retry.Retry;

final class MinioContractTest extends ServerContract {
    private static final long SEED = 1;

    private final S3Servers servers;

    MinioContractTest(S3Servers servers) {
        this.servers = servers;
    }

    @Override
    S3Server server() {
        return servers.minio();
    }

    @Override
    Retry closedConnections() {
        return Retry.max(3).filter(StoreUnavailable.class::isInstance);
    }

    /** Repeats failed requests, because MinIO sometimes closes a connection that a client is about to use. */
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
    void locks_areSetWithEachPut_andExtended() {
        Minio minio = servers.minio();
        WriteOptions locking = new WriteOptions(
                null,
                null,
                new WriteOptions.Lock(WriteOptions.Lock.Mode.GOVERNANCE, Duration.ofDays(1)),
                WriteOptions.Checksum.CRC32C,
                WriteOptions.Condition.IF_NONE_MATCH);
        String bucket = minio.newLockingBucket();
        Instant until = Instant.now().plus(Duration.ofDays(3)).truncatedTo(ChronoUnit.SECONDS);
        try (S3Connection connection = connected(bucket, locking)) {
            ObjectStore store = connection.store("root");
            ObjectName name = ObjectName.of("locked");

            now(store.putIfAbsent(name, ObjectBody.of(new byte[] {1})).retryWhen(closedConnections()));
            store.retain(name, until).retryWhen(closedConnections()).block(Duration.ofMinutes(1));

            HttpResponse<String> answer = new SignedRequests(minio.endpoint(), minio.owner())
                    .send("GET", "/" + bucket + "/contract/root/locked", Map.of("retention", ""), Map.of(), "");
            assertThat(answer.body()).contains("GOVERNANCE", until.toString().substring(0, 19));
        }
    }

    /** On MinIO, listing uploads by a prefix does not find it. */
    @Test
    void earlierState_isListedOverSeveralPages_andRefusesEveryChange() {
        try (S3Connection connection = connected(servers.minio().newLockingBucket(), WriteOptions.PLAIN)) {
            S3Store store = connection.store("root");
            List<ObjectName> names = IntStream.range(1000, 1520)
                    .mapToObj(number -> ObjectName.of("wal/" + number))
                    .toList();
            Flux.fromIterable(names)
                    .flatMap(
                            name -> store.putIfAbsent(name, ObjectBody.of(new byte[] {1, 2, 3}))
                                    .retryWhen(closedConnections()),
                            8)
                    .then()
                    .block(Duration.ofMinutes(2));
            ObjectStore earlier = store.asOf(now(store.list("")
                            .map(StoredObject::modified)
                            .reduce(BinaryOperator.maxBy(Comparator.naturalOrder())))
                    .plusMillis(1));
            ObjectName late = ObjectName.of("wal/late");
            assertThat(now(earlier.list("wal/").count())).isEqualTo(names.size());
            Flux.fromIterable(names)
                    .flatMap(name -> store.delete(name).retryWhen(closedConnections()), 8)
                    .then()
                    .block(Duration.ofMinutes(2));
            now(store.putIfAbsent(late, ObjectBody.of(new byte[1])).retryWhen(closedConnections()));
            now(store.putIfAbsent(names.get(0), ObjectBody.of(new byte[9])).retryWhen(closedConnections()));

            assertThat(now(earlier.list("").map(StoredObject::name).collectList()))
                    .isEqualTo(names);
            assertThat(now(earlier.list("wal/", "wal/1517")
                            .map(StoredObject::name)
                            .collectList()))
                    .isEqualTo(names.subList(518, 520));
            assertThat(now(earlier.get(names.get(0), new ByteRange(2, 1))
                            .map(bytes -> {
                                byte last = bytes.readByte();
                                bytes.release();
                                return last;
                            })
                            .single()))
                    .isEqualTo((byte) 3);
            assertThat(now(earlier.stat(late).hasElement())).isFalse();
            assertThatThrownBy(() -> earlier.get(ObjectName.of("wal/100")).blockLast())
                    .isInstanceOf(ObjectMissing.class);
            for (Mono<?> change : List.of(
                    earlier.putIfAbsent(late, ObjectBody.of(new byte[1])),
                    earlier.putInPartsIfAbsent(late, ObjectBody.of(new byte[1])),
                    earlier.delete(late),
                    earlier.retain(late, Instant.MAX))) {
                assertThatThrownBy(change::block).isInstanceOf(AccessRefused.class);
            }
        }
    }

    @Test
    void unfinishedUpload_isFoundByItsName_andRemoved() {
        Minio minio = servers.minio();
        String bucket = minio.newBucket();
        HttpResponse<String> begun = new SignedRequests(minio.endpoint(), minio.owner())
                .send("POST", "/" + bucket + "/contract/root/backup/pack", Map.of("uploads", ""), Map.of(), "");
        assertThat(begun.statusCode()).isEqualTo(200);
        try (S3Connection connection = connected(bucket, WriteOptions.PLAIN)) {
            ObjectStore store = connection.store("root");
            ObjectName name = ObjectName.of("backup/pack");

            List<Leftover> found = now(store.leftovers(name).collectList().retryWhen(closedConnections()));
            assertThat(found).hasSize(1);
            assertThat(now(store.leftovers().collectList().retryWhen(closedConnections())))
                    .extracting(Leftover::id)
                    .containsExactly(found.get(0).id());

            store.discard(found.get(0)).retryWhen(closedConnections()).block(Duration.ofMinutes(1));
            assertThat(now(store.leftovers(name).collectList().retryWhen(closedConnections())))
                    .isEmpty();
        }
    }
}
