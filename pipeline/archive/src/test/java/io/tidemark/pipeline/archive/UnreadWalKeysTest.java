package io.tidemark.pipeline.archive;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.pipeline.base.event.Event;
import io.tidemark.pipeline.postgres.wal.WalFixtures;
import io.tidemark.pipeline.repository.catalog.layout.CatalogName;
import io.tidemark.pipeline.repository.catalog.layout.ObjectNames;
import io.tidemark.pipeline.repository.stage.Bytes;
import io.tidemark.sinks.ObjectName;
import io.tidemark.sinks.testing.MemoryStore;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import reactor.core.publisher.Mono;
import reactor.test.StepVerifier;

/** archive-push of a server whose pg_tde/wal_keys cannot be read, or only in part. No segment is held up in pg_wal. */
final class UnreadWalKeysTest {
    private static final String ONE_KEY = "00000001000000000000000A";
    private static final String PLAIN_TO_ENCRYPTED = "00000001000000000000000C";

    private final MemoryStore store = new MemoryStore("memory:a");
    private final TdeServer server = TdeServer.basic();
    private ArchiveBench bench;

    @BeforeEach
    void open(@TempDir Path directory) throws IOException {
        bench = new ArchiveBench(directory.resolve("data"));
    }

    @AfterEach
    void close() {
        bench.close();
    }

    /**
     * Damages each of the four ranges, once so that its key does not open, and once so that the range makes no sense. In the
     * second case the range before it seems to continue. The fixtures show which segments need which range.
     */
    @ParameterizedTest
    @CsvSource({"0, AB", "1, B", "2, BC", "3, CD"})
    @Tag("slow")
    void damagedRange_leavesItsOwnSegmentsAsFound_andStopsNone(int range, String needing) throws IOException {
        server.into(bench).required("a", store);
        Path file = bench.data.resolve("pg_tde/wal_keys");
        byte[] whole = Files.readAllBytes(file);
        for (int field : new int[] {72, 5}) {
            store.names().forEach(store::uproot);
            byte[] keys = whole.clone();
            keys[320 + 104 * range + field] ^= 1;
            Files.write(file, keys);
            for (String segment : server.raw().keySet()) {
                bench.offer(segment, server.raw().get(segment));
                done(bench.push(segment));
                boolean needed = needing.indexOf(segment.charAt(23)) >= 0;
                ObjectName normal = ObjectNames.segment(server.system(), WalFixtures.name(segment));
                // A range without encryption needs no key, only its place.
                if (needed && !(range == 2 && field == 72)) {
                    assertThat(store.names()).as(segment).doesNotContain(normal.value());
                } else {
                    assertThat(read(normal))
                            .as(segment)
                            .isEqualTo(server.plain().get(segment));
                }
            }
            for (String found : names(CatalogName.Kind.AS_FOUND)) {
                assertThat(server.raw().values().stream()
                                .anyMatch(raw -> Arrays.equals(raw, read(ObjectName.of(found)))))
                        .isTrue();
            }
        }
        assertThat(bench.events.stream().map(Event::toString))
                .anyMatch(event -> event.contains("TM-ARC-009") && event.contains("pg_tde/wal_keys"));
    }

    /** pg_tde was upgraded before Tidemark. Plain WAL is recognised as plain, and no segment is held up in pg_wal. */
    @Test
    void walOfAServerWithANewerPgTde_isArchivedAsFound_loudly() throws IOException {
        server.into(bench).required("a", store);
        byte[] keys = Files.readAllBytes(bench.data.resolve("pg_tde/wal_keys"));
        keys[3] = 9;
        Files.write(bench.data.resolve("pg_tde/wal_keys"), keys);
        bench.offer(ONE_KEY, server.raw().get(ONE_KEY));
        bench.offer(PLAIN_TO_ENCRYPTED, server.plain().get(PLAIN_TO_ENCRYPTED));

        done(bench.push(ONE_KEY));
        done(bench.push(PLAIN_TO_ENCRYPTED));

        assertThat(read(ObjectName.of(only(CatalogName.Kind.AS_FOUND))))
                .isEqualTo(server.raw().get(ONE_KEY));
        assertThat(read(ObjectNames.segment(server.system(), WalFixtures.name(PLAIN_TO_ENCRYPTED))))
                .isEqualTo(server.plain().get(PLAIN_TO_ENCRYPTED));
        assertThat(names(CatalogName.Kind.CAPTURE)).hasSize(1);
        assertThat(bench.events.get(0).toString()).contains("TM-ARC-009", "WEK version 9 is not known");
    }

    private static void done(Mono<Void> push) {
        StepVerifier.create(push).verifyComplete();
    }

    private List<String> names(CatalogName.Kind kind) {
        return store.names().stream()
                .filter(name -> ObjectNames.parse(ObjectName.of(name))
                        .filter(parsed -> parsed.kind() == kind)
                        .isPresent())
                .toList();
    }

    private String only(CatalogName.Kind kind) {
        assertThat(names(kind)).hasSize(1);
        return names(kind).get(0);
    }

    private byte[] read(ObjectName object) {
        byte[] file = Bytes.joined(bench.repository("a", store).objects().file(object))
                .block();
        assertThat(file).isNotNull();
        return file;
    }
}
