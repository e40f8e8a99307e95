package io.tidemark.pipeline.archive;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.crypto.tde.keys.PrincipalKeyHeader;
import io.tidemark.pipeline.archive.Answer.Found;
import io.tidemark.pipeline.base.failure.KeysFailed;
import io.tidemark.pipeline.keys.tde.CaptureReader;
import io.tidemark.pipeline.keys.tde.CapturedKeys;
import io.tidemark.pipeline.keys.tde.InternalKeys;
import io.tidemark.pipeline.keys.tde.PrincipalKeys;
import io.tidemark.pipeline.repository.catalog.layout.CatalogName;
import io.tidemark.pipeline.repository.catalog.layout.ObjectNames;
import io.tidemark.pipeline.repository.catalog.sealed.Facts;
import io.tidemark.sinks.ObjectName;
import io.tidemark.sinks.testing.MemoryStore;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import reactor.core.publisher.Mono;
import reactor.test.StepVerifier;

/**
 * Archiving goes on if a key file cannot be used that the segment does not need, or if the repository holds an unusable copy of
 * the key files.
 */
@Tag("slow")
final class BadKeyFilesTest {
    private static final String ENCRYPTED = "00000001000000000000000A";
    private static final String SECOND = "00000001000000000000000B";
    private static final String THIRD = "00000001000000000000000C";
    private static final String OTHER_DATABASE = "pg_tde/16384_keys";

    private final MemoryStore store = new MemoryStore("memory:a");
    private final TdeServer server = TdeServer.basic();
    private ArchiveBench bench;

    @BeforeEach
    void open(@TempDir Path directory) throws IOException {
        bench = new ArchiveBench(directory.resolve("data"));
        server.into(bench).required("a", store);
    }

    @AfterEach
    void close() {
        bench.close();
    }

    @Test
    void cutKeyFileOfADatabase_doesNotAffectWal_inEitherDirection() throws IOException {
        byte[] sound = Files.readAllBytes(bench.data.resolve("pg_tde/5_keys"));
        Files.write(bench.data.resolve(OTHER_DATABASE), Arrays.copyOf(sound, 100));
        bench.offer(ENCRYPTED, server.raw().get(ENCRYPTED));

        done(bench.push(ENCRYPTED));

        assertThat(names(CatalogName.Kind.SEGMENT)).hasSize(1);
        assertThat(bench.fetch(ENCRYPTED).block()).isInstanceOf(Found.class);
        assertThat(bench.fetched()).isEqualTo(server.raw().get(ENCRYPTED));
    }

    /** pg_tde was upgraded to a format that this version does not know, and encrypts no WAL. */
    @Test
    void keyFilesOfAVersionThatIsNotKnown_areCapturedAsTheyAre_andPlainWalGoesOn() throws IOException {
        Files.delete(bench.data.resolve("pg_tde/wal_keys"));
        byte[] later = Files.readAllBytes(bench.data.resolve("pg_tde/5_keys"));
        later[3] = 9;
        Files.write(bench.data.resolve("pg_tde/5_keys"), later);
        bench.offer(ENCRYPTED, server.plain().get(ENCRYPTED));

        done(bench.push(ENCRYPTED));

        assertThat(names(CatalogName.Kind.SEGMENT)).hasSize(1);
        assertThat(bench.told()).containsExactly("TM-ARC-001");
        CatalogName.Capture capture = capture();
        CaptureReader reader = new CaptureReader(bench.repository("a", store).objects(), server.system());
        assertThat(reader.files(capture.node(), capture.capture())
                        .mapNotNull(files -> files.content("5_keys").orElse(null))
                        .block())
                .isEqualTo(ByteBuffer.wrap(later, 0, PrincipalKeyHeader.BYTES));
        assertThat(reader.facts(capture.node(), capture.capture())
                        .map(facts -> facts.json().getAsJsonObject("principal").keySet())
                        .block())
                .containsExactly("1663_keys");
    }

    @Test
    void captureOfALaterTidemark_doesNotStopPlainWal_andIsTold() throws IOException {
        Files.delete(bench.data.resolve("pg_tde/wal_keys"));
        bench.offer(ENCRYPTED, server.plain().get(ENCRYPTED));
        done(bench.push(ENCRYPTED));
        ObjectName capture = capture().objectName();
        store.uproot(capture.value());
        bench.plantLater(store, capture);

        done(bench.push(ENCRYPTED));

        assertThat(bench.told()).containsExactly("TM-ARC-001", "TM-ARC-010", "TM-ARC-002");
    }

    /** While the key server is away, only the capture opens these segments. */
    @Test
    void foreignObjectsInPlaceOfCaptures_doNotStopSegmentsAsFound_whoseCapturesGetOtherNames() throws IOException {
        TdeServer.takeKey(bench);
        pushed(ENCRYPTED);
        String usual = spoiltCapture(names(CatalogName.Kind.CAPTURE));

        String another = pushed(SECOND);
        assertThat(pushed(SECOND)).as("found again").isEqualTo(another).isNotEqualTo(usual);
        spoiltCapture(List.of(another));
        String third = pushed(THIRD);

        assertThat(names(CatalogName.Kind.CAPTURE)).containsExactlyInAnyOrder(usual, another, third);
        assertThat(bench.told()).filteredOn("TM-ARC-005"::equals).hasSize(3);
        server.giveKey(bench);
        assertThat(bench.fetch(THIRD).block()).isInstanceOf(Found.class);
        assertThat(bench.fetched()).isEqualTo(server.raw().get(THIRD));
    }

    @Test
    void internalKeysThatAreKeptLater_openWhatNeedsACaptureOfAnotherName() throws IOException {
        TdeServer.takeKey(bench);
        pushed(ENCRYPTED);
        spoiltCapture(names(CatalogName.Kind.CAPTURE));
        String another = pushed(SECOND);
        server.giveKey(bench);
        bench.offer(THIRD, server.raw().get(THIRD));
        done(bench.push(THIRD));
        PrincipalKeys gone = new PrincipalKeys(provider -> {
            throw new KeysFailed(KeysFailed.Reason.ABSENT, "no key", null, null);
        });

        CatalogName.Capture needed =
                (CatalogName.Capture) ObjectNames.parse(ObjectName.of(another)).orElseThrow();
        CaptureReader reader = new CaptureReader(bench.repository("a", store).objects(), server.system());
        StepVerifier.create(new CapturedKeys(reader, gone)
                        .of(needed.node(), needed.capture())
                        .doOnNext(InternalKeys::close)
                        .then())
                .verifyComplete();
    }

    /** Archives a segment as it was found, and returns the name of the capture that it needs. */
    private String pushed(String segment) throws IOException {
        bench.offer(segment, server.raw().get(segment));
        done(bench.push(segment));
        String name = names(CatalogName.Kind.AS_FOUND).stream()
                .filter(stored -> stored.contains(segment))
                .findFirst()
                .orElseThrow();
        Facts facts = bench.repository("a", store)
                .objects()
                .facts(ObjectName.of(name))
                .block();
        return server.system() + "/tde/node-000000/"
                + Objects.requireNonNull(facts).text("tdeCapture").orElseThrow();
    }

    private String spoiltCapture(List<String> one) {
        assertThat(one).hasSize(1);
        store.plant(one.get(0), new byte[500]);
        return one.get(0);
    }

    private CatalogName.Capture capture() {
        assertThat(names(CatalogName.Kind.CAPTURE)).hasSize(1);
        return (CatalogName.Capture)
                ObjectNames.parse(ObjectName.of(names(CatalogName.Kind.CAPTURE).get(0)))
                        .orElseThrow();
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
}
