package io.tidemark.pipeline.archive;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.netty.buffer.ByteBuf;
import io.tidemark.crypto.postgres.WalSegmentName;
import io.tidemark.crypto.postgres.WalSegmentSize;
import io.tidemark.pipeline.repository.catalog.layout.CatalogName;
import io.tidemark.pipeline.repository.catalog.layout.ObjectNames;
import io.tidemark.pipeline.repository.catalog.segments.StoredSegments;
import io.tidemark.pipeline.repository.catalog.segments.StreamedSegments;
import io.tidemark.pipeline.repository.stage.Buffers;
import io.tidemark.sinks.ForwardingStore;
import io.tidemark.sinks.ObjectMissing;
import io.tidemark.sinks.ObjectName;
import io.tidemark.sinks.ObjectStore;
import io.tidemark.sinks.testing.MemoryStore;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Instant;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;
import reactor.core.publisher.Flux;

/** archive-get for WAL whose principal key is lost, and for a server whose keys Tidemark cannot read. */
@Tag("slow")
final class LostKeyFetchTest {
    private static final String FIRST = "00000001000000000000000A";
    private static final String SECOND = "00000001000000000000000B";

    private final MemoryStore store = new MemoryStore("memory:a");
    private final TdeServer server = TdeServer.basic();
    private ArchiveBench bench;

    @BeforeEach
    void open(@TempDir Path directory) throws IOException {
        bench = server.into(new ArchiveBench(directory.resolve("data"))).required("a", store);
    }

    @AfterEach
    void close() {
        bench.close();
    }

    @ParameterizedTest
    @ValueSource(strings = {"rotation", "restart"})
    void keyFilesChangedBeforeTheKeyWasLost_theEarlierCaptureHasTheWalKey(String change) throws IOException {
        push(FIRST);
        Path keys = bench.data.resolve("pg_tde/wal_keys");
        if (change.equals("restart")) {
            server.anotherRange(bench, "000000010000000000000020").close();
        } else {
            // The header names another principal key, and the ranges stay.
            byte[] rotated = Files.readAllBytes(keys);
            rotated[32] ^= 1;
            Files.write(keys, rotated);
        }
        Files.setLastModifiedTime(keys, FileTime.from(Instant.now().plusSeconds(60)));
        TdeServer.takeKey(bench);
        push(SECOND);

        requireFetchedOnANewHost(SECOND);
    }

    @Test
    void segmentThatNobodyCanDecrypt_isReadFromItsPieces() throws IOException {
        TdeServer.takeKey(bench);
        push(FIRST);
        WalSegmentName name = WalSegmentName.parse(FIRST);
        WalSegmentSize size = WalSegmentSize.MIN;
        bench.plant(
                store,
                ObjectNames.streamPiece(server.system(), name.timeline(), name.start(size), name.end(size)),
                server.plain().get(FIRST),
                StreamedSegments.KIND);

        requireFetchedOnANewHost(FIRST);
        assertThat(Buffers.bytes(new StoredSegments(bench.repository("a", store).objects(), server.system())
                                .content(name, size))
                        .block())
                .isEqualTo(server.plain().get(FIRST));
    }

    @ParameterizedTest
    @EnumSource(
            value = CatalogName.Kind.class,
            names = {"AS_FOUND", "CAPTURE"})
    void encryptedSegmentThatIsListed_isNeverAbsent_whateverElseIsMissing(CatalogName.Kind lost) throws IOException {
        TdeServer.takeKey(bench);
        push(FIRST);
        ObjectStore losing = new ForwardingStore(store) {
            @Override
            public Flux<ByteBuf> get(ObjectName name) {
                return ObjectNames.parse(name).orElseThrow().kind() == lost
                        ? Flux.error(new ObjectMissing(name + " is gone", null))
                        : super.get(name);
            }
        };
        server.giveKey(bench);
        bench.required("b", losing);
        bench.repositories.remove(0);

        assertThat(bench.fetch(FIRST).block()).isInstanceOf(Answer.InDoubt.class);
    }

    @Test
    void serverWithTheFork_getsNoPlainWal_andBothCommandsSayWhy() throws IOException {
        push(FIRST);
        Files.move(bench.data.resolve("pg_tde"), bench.data.resolve("open_pg_tde"));

        assertThat(bench.fetch(FIRST).block())
                .isInstanceOfSatisfying(
                        Answer.InDoubt.class, doubt -> assertThat(doubt.why()).hasMessageContaining("open_pg_tde"));
        assertThat(bench.data.resolve("pg_wal/RECOVERYXLOG")).doesNotExist();
        assertThatThrownBy(() -> push(SECOND)).hasMessageContaining("open_pg_tde");
    }

    private void push(String segment) throws IOException {
        bench.offer(segment, server.raw().get(segment));
        bench.push(segment).block();
    }

    private void requireFetchedOnANewHost(String segment) throws IOException {
        Files.move(bench.data.resolve("pg_tde"), bench.data.resolve("lost"));
        assertThat(bench.fetch(segment).block()).isEqualTo(new Answer.Found("a"));
        assertThat(bench.fetched()).isEqualTo(server.plain().get(segment));
    }
}
