package io.tidemark.pipeline.archive;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBuf;
import io.tidemark.crypto.postgres.TimelineId;
import io.tidemark.crypto.postgres.WalSegmentName;
import io.tidemark.pipeline.postgres.wal.log.LogFacts;
import io.tidemark.pipeline.repository.catalog.layout.ObjectNames;
import io.tidemark.pipeline.repository.catalog.log.LogFactsField;
import io.tidemark.pipeline.repository.catalog.sealed.Facts;
import io.tidemark.sinks.AccessRefused;
import io.tidemark.sinks.ByteRange;
import io.tidemark.sinks.ForwardingStore;
import io.tidemark.sinks.ObjectName;
import io.tidemark.sinks.StoredObject;
import io.tidemark.sinks.testing.MemoryStore;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** The archiver keeps the index of the WAL, and archiving does not depend on that. */
final class IndexedPushTest {
    private final MemoryStore store = new MemoryStore("memory:a");
    private ArchiveBench bench;

    @BeforeEach
    void open(@TempDir Path directory) throws IOException {
        bench = new ArchiveBench(directory.resolve("data"));
        for (int number = 1; number < 62; number++) {
            bench.plant(
                    store,
                    ObjectNames.segment(bench.system, name(number)),
                    new byte[1],
                    digest -> LogFactsField.into(
                            Facts.of(Facts.WAL, digest, bench.clock.instant(), "test"), LogFacts.NONE));
        }
    }

    @AfterEach
    void close() {
        bench.close();
    }

    private static WalSegmentName name(int number) {
        return new WalSegmentName(TimelineId.FIRST, 0, number);
    }

    private void push(int number) throws IOException {
        String file = name(number).toString();
        bench.offer(file, ArchiveBench.segment(file, number));
        bench.push(file).block(Duration.ofMinutes(1));
    }

    private List<String> index() {
        return store.names().stream()
                .filter(name -> name.startsWith("index/log/"))
                .toList();
    }

    @Test
    void every64thSegment_updatesTheIndex() throws IOException {
        bench.required("a", store);

        push(62);
        assertThat(index()).isEmpty();

        push(63);
        assertThat(index()).singleElement().asString().endsWith("/runs/0000000100000000.63");
    }

    @Test
    void identityWithoutRightsToTheIndex_archives_andAsksNoSegment() throws IOException {
        List<String> asked = new CopyOnWriteArrayList<>();
        bench.required("a", new ForwardingStore(store) {
            @Override
            public Mono<StoredObject> stat(ObjectName name) {
                return name.value().startsWith("index/log/")
                        ? Mono.error(new AccessRefused("not allowed", null))
                        : store.stat(name);
            }

            @Override
            public Flux<ByteBuf> get(ObjectName name, ByteRange range) {
                return store.get(name, range).doOnSubscribe(any -> asked.add(name.value()));
            }
        });

        push(63);

        assertThat(store.names())
                .contains(ObjectNames.segment(bench.system, name(63)).value());
        assertThat(index()).isEmpty();
        assertThat(asked).noneMatch(name -> name.endsWith(name(10).toString()));
    }
}
