package io.tidemark.pipeline.keys.tde;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.crypto.postgres.WalSegmentName;
import io.tidemark.crypto.postgres.WalSegmentSize;
import io.tidemark.crypto.tde.TdeSet;
import io.tidemark.crypto.tde.keys.InternalKey;
import io.tidemark.crypto.tde.keys.ProviderFile;
import io.tidemark.crypto.tde.keys.RelationKeyFile;
import io.tidemark.crypto.tde.wal.WalEncryptionRange;
import io.tidemark.pipeline.base.failure.IntegrityFailed;
import io.tidemark.pipeline.base.failure.KeysFailed;
import io.tidemark.pipeline.base.failure.NotInThisVersion;
import io.tidemark.pipeline.keys.OpenedRepository;
import io.tidemark.pipeline.keys.provider.FetchedKey;
import io.tidemark.pipeline.keys.provider.FileKeyProvider;
import io.tidemark.pipeline.keys.provider.KeyProvider;
import io.tidemark.pipeline.keys.provider.KeyReference;
import io.tidemark.pipeline.keys.tde.TdeFiles.Scope;
import io.tidemark.pipeline.postgres.wal.SegmentCheck.Extent;
import io.tidemark.pipeline.repository.catalog.CaptureMemory;
import io.tidemark.pipeline.repository.catalog.Repository;
import io.tidemark.pipeline.repository.catalog.layout.CaptureName;
import io.tidemark.pipeline.repository.catalog.layout.CatalogName;
import io.tidemark.pipeline.repository.catalog.layout.Node;
import io.tidemark.pipeline.repository.catalog.layout.SystemIdentifier;
import io.tidemark.pipeline.repository.catalog.sealed.Facts;
import io.tidemark.pipeline.repository.stage.Compress;
import io.tidemark.sinks.testing.MemoryStore;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;
import reactor.core.publisher.Mono;
import reactor.core.publisher.Sinks;
import reactor.core.scheduler.Schedulers;
import reactor.test.scheduler.VirtualTimeScheduler;

/**
 * Captures the files of a real pg_tde server and reads them back: with the right key ring, with another one, and without one.
 */
final class CapturesTest {
    private static final Clock CLOCK = Clock.fixed(Instant.parse("2026-12-18T03:00:00Z"), ZoneOffset.UTC);
    private static final SystemIdentifier SYSTEM = new SystemIdentifier(7);
    private static final Node NODE = new Node("db1-0a1b2c");

    @TempDir
    Path directory;

    private final MemoryStore store = new MemoryStore();

    static List<TdeSet> sets() {
        return TdeSet.all();
    }

    @ParameterizedTest
    @MethodSource("sets")
    void put_ofAServersFiles_givesThemAndTheirKeysBack(TdeSet set) throws IOException {
        TdeFiles files = TdeDirectory.inside(set.root().resolve(set.keyDirectory()), Scope.FULL);
        CaptureName name = Captures.nameOf(files);
        try (Repository repository = OpenedRepository.on(store);
                OpenedFiles opened = open(files, ring(set.file("keyring.per")))) {
            assertThat(opened.closed()).isEmpty();
            put(repository, name, files, Scope.FULL, opened);

            CaptureReader reader = new CaptureReader(repository.objects(), SYSTEM);
            assertThat(one(reader.files(NODE, name))).isEqualTo(files);
            assertThat(reader.of(NODE).collectList().block()).containsExactly(name);
            try (InternalKeys kept = one(reader.keys(NODE, name))) {
                assertThat(kept.relations())
                        .isEqualTo(opened.keys().relations())
                        .isNotEmpty();
                kept.relations()
                        .forEach(relation -> assertSame(
                                kept.relation(relation).orElseThrow(),
                                opened.keys().relation(relation).orElseThrow()));
                List<WalEncryptionRange> ranges = opened.keys().wal().ranges();
                assertThat(kept.wal().ranges()).hasSameSizeAs(ranges);
                for (int i = 0; i < ranges.size(); i++) {
                    WalEncryptionRange range = kept.wal().ranges().get(i);
                    assertThat(range.start()).isEqualTo(ranges.get(i).start());
                    if (ranges.get(i).key() != null) {
                        assertSame(
                                requireNonNull(range.key()),
                                requireNonNull(ranges.get(i).key()));
                    }
                }
            }
        }
    }

    private static void assertSame(InternalKey one, InternalKey other) {
        assertThat(one.key().matches(other.key())).isTrue();
        assertThat(one.baseIv()).isEqualTo(other.baseIv());
    }

    @Test
    void put_withoutThePrincipalKey_keepsTheFilesAndSaysWhy() throws IOException {
        TdeSet set = TdeSet.bundled("aes256");
        TdeFiles files = TdeDirectory.inside(set.root().resolve("pg_tde"), Scope.FULL);
        CaptureName name = Captures.nameOf(files);
        try (Repository repository = OpenedRepository.on(store);
                OpenedFiles opened =
                        open(files, ring(TdeSet.bundled("old-versions").file("keyring.per")))) {
            assertThat(opened.walClosed()).map(KeysFailed::reason).contains(KeysFailed.Reason.ABSENT);
            put(repository, name, files, Scope.FULL, opened);

            CaptureReader reader = new CaptureReader(repository.objects(), SYSTEM);
            assertThat(one(reader.files(NODE, name))).isEqualTo(files);
            assertThat(reader.keys(NODE, name).blockOptional()).isEmpty();
            Facts facts = one(reader.facts(NODE, name));
            assertThat(facts.json().getAsJsonObject("principal").keySet()).contains("wal_keys", "5_keys");
        }
    }

    /** The old key is gone, and the server with the new one does not answer. The WAL must not be reported as lost. */
    @Test
    void keysThatALaterCaptureMayHave_areUnreachable_notAbsent() throws IOException {
        TdeSet set = TdeSet.bundled("aes256");
        TdeFiles files = TdeDirectory.inside(set.root().resolve("pg_tde"), Scope.WAL);
        CaptureName then = CaptureName.of(Instant.parse("2026-01-01T00:00:00Z"), 1);
        CaptureName now = CaptureName.of(Instant.parse("2026-01-02T00:00:00Z"), 1);
        Deque<KeysFailed.Reason> answers =
                new ArrayDeque<>(List.of(KeysFailed.Reason.ABSENT, KeysFailed.Reason.UNREACHABLE));
        PrincipalKeys keys = new PrincipalKeys(provider -> {
            throw new KeysFailed(answers.remove(), "no key", null, null);
        });
        try (Repository repository = OpenedRepository.on(store);
                OpenedFiles closed =
                        open(files, ring(TdeSet.bundled("old-versions").file("keyring.per")))) {
            put(repository, then, files, Scope.WAL, closed);
            put(repository, now, files, Scope.WAL, closed);

            assertThatThrownBy(() ->
                            one(new CapturedKeys(new CaptureReader(repository.objects(), SYSTEM), keys).of(NODE, then)))
                    .isInstanceOfSatisfying(
                            KeysFailed.class,
                            why -> assertThat(why.isTransient()).isTrue());
            assertThat(answers).isEmpty();
        }
    }

    /** A key ring is moved while a segment is archived. The names of two captures in one second do not say which is the later one. */
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void laterCaptureOfTheSameSecond_givesTheKeys_whateverItsName(boolean keysAreKept) throws IOException {
        TdeSet set = TdeSet.bundled("aes256");
        TdeFiles before = TdeDirectory.inside(set.root().resolve("pg_tde"), Scope.WAL);
        Path moved = ring(set.file("keyring.per"));
        ProviderFile providers = before.providers(1664).orElseThrow();
        TdeFiles after = before.with(
                "1664_providers",
                providers
                        .with(new ProviderFile.Provider(
                                providers.providers().get(0).id(),
                                "lab",
                                new ProviderFile.FileOptions(moved.toString())))
                        .content());
        Instant second = Instant.parse("2026-01-01T00:00:00Z");

        try (Repository repository = OpenedRepository.on(store);
                OpenedFiles closed = one(new KeyOpening(DatabaseKeys.asDescribed()).open(before, Scope.WAL));
                OpenedFiles opened = open(after, moved)) {
            put(repository, CaptureName.of(second, 2), before, Scope.WAL, closed);
            put(repository, CaptureName.of(second, 1), after, Scope.WAL, keysAreKept ? opened : closed);

            try (InternalKeys keys =
                    one(new CapturedKeys(new CaptureReader(repository.objects(), SYSTEM), DatabaseKeys.asDescribed())
                            .of(NODE, CaptureName.of(second, 2)))) {
                assertThat(keys.wal().isOpen()).isTrue();
            }
        }
    }

    /** The answer may arrive after the caller has given up. */
    @Test
    void keysThatArriveAfterClosing_areWiped() throws IOException {
        TdeSet set = TdeSet.bundled("aes256");
        TdeFiles files = TdeDirectory.inside(set.root().resolve("pg_tde"), Scope.WAL);
        CaptureName name = Captures.nameOf(files);
        Path none = ring(TdeSet.bundled("old-versions").file("keyring.per"));
        Sinks.Empty<Void> answer = Sinks.empty();
        try (Repository repository = OpenedRepository.on(store);
                OpenedFiles closed = open(files, none)) {
            put(repository, name, files, Scope.WAL, closed);
            ring(set.file("keyring.per"));
            EncryptedWalKeys keys = new EncryptedWalKeys(
                    new CaptureReader(repository.objects(), SYSTEM),
                    new PrincipalKeys(provider -> new Late(
                            answer.asMono(), new FileKeyProvider(provider.name(), none, Schedulers.immediate()))));
            Mono<InternalKeys> asked = keys.of(segment(name));

            asked.subscribe().dispose();
            keys.close();
            answer.tryEmitEmpty().orThrow();

            assertThat(one(asked).wal().ranges())
                    .filteredOn(range -> range.key() != null)
                    .isNotEmpty()
                    .allSatisfy(range -> assertThatThrownBy(
                                    () -> requireNonNull(range.key()).key().duplicate())
                            .isInstanceOf(IllegalStateException.class));
        }
    }

    private static EncryptedSegment segment(CaptureName capture) {
        WalSegmentName segment = WalSegmentName.parse("00000001000000000000000A");
        CatalogName.AsFound object = new CatalogName.AsFound(SYSTEM, segment, NODE, "0".repeat(16));
        return new EncryptedSegment(
                object.objectName(), object, Extent.WHOLE, new WalSegmentSize(16 << 20), capture, CLOCK.instant());
    }

    /** Each request may take as long as its deadline, and an outage can leave thousands of segments. */
    @ParameterizedTest
    @CsvSource({"ABSENT, 0, 1", "UNREACHABLE, 0, 10", "UNREACHABLE, 30, 2"})
    void unavailableKeys_areRequestedAgainDuringAnOutage_forOneMinuteInTotal(
            KeysFailed.Reason reason, int seconds, int questions) throws IOException {
        TdeFiles files = TdeDirectory.inside(TdeSet.bundled("aes256").root().resolve("pg_tde"), Scope.WAL);
        CaptureName name = Captures.nameOf(files);
        VirtualTimeScheduler clock = VirtualTimeScheduler.getOrSet();
        AtomicInteger asked = new AtomicInteger();
        PrincipalKeys principals = new PrincipalKeys(provider -> {
            asked.incrementAndGet();
            clock.advanceTimeBy(Duration.ofSeconds(seconds));
            throw new KeysFailed(reason, "no key", null, null);
        });
        try (Repository repository = OpenedRepository.on(store);
                OpenedFiles closed =
                        open(files, ring(TdeSet.bundled("old-versions").file("keyring.per")));
                EncryptedWalKeys keys =
                        new EncryptedWalKeys(new CaptureReader(repository.objects(), SYSTEM), principals)) {
            put(repository, name, files, Scope.WAL, closed);

            for (int segment = 0; segment < 10; segment++) {
                assertThatThrownBy(() -> one(keys.of(segment(name)))).isInstanceOf(KeysFailed.class);
            }
        } finally {
            VirtualTimeScheduler.reset();
        }
        assertThat(asked).hasValue(questions);
    }

    private record Late(Mono<Void> when, KeyProvider provider) implements KeyProvider {
        @Override
        public String name() {
            return provider.name();
        }

        @Override
        public Mono<FetchedKey> fetch(KeyReference reference) {
            return when.then(provider.fetch(reference));
        }
    }

    /** Otherwise a backup could be stored that no restore can read. */
    @Test
    void captureThatIsTooLargeForARestore_isRefused() {
        Captures.requireReadable("keys", Captures.MOST_BYTES);

        assertThatThrownBy(() -> Captures.requireReadable("pg_tde's internal keys", Captures.MOST_BYTES + 1L))
                .isInstanceOf(NotInThisVersion.class)
                .hasMessage("pg_tde's internal keys take 268435457 bytes, and a capture of them may have 268435456");
    }

    @Test
    void within_theScopeOfWal_hasTheHeadersOfRelationsKeysOnly() {
        TdeSet set = TdeSet.bundled("aes256");
        TdeFiles files = TdeDirectory.inside(set.root().resolve("pg_tde"), Scope.FULL);

        TdeFiles wal = TdeDirectory.inside(set.root().resolve("pg_tde"), Scope.WAL);

        assertThat(wal).isEqualTo(files.within(Scope.WAL)).isNotEqualTo(files);
        assertThat(wal.relationKeys(5).map(RelationKeyFile::entries)).contains(List.of());
        assertThat(wal.headers().keySet()).isEqualTo(files.headers().keySet());
    }

    @Test
    void inside_duringAKeyRotation_ignoresTheHalfWrittenFile() throws IOException {
        Files.write(directory.resolve("5_keys"), TdeSet.bundled("aes256").keyFile("5_keys"));
        Files.write(directory.resolve("5_keys.r"), new byte[17]);

        assertThat(TdeDirectory.inside(directory, Scope.FULL).names()).containsExactly("5_keys");
        assertThat(TdeDirectory.inside(directory.resolve("none"), Scope.FULL).hasKeys())
                .isFalse();
    }

    @Test
    void inside_ofACutFile_namesItAndThePlace() throws IOException {
        byte[] content = TdeSet.bundled("aes256").keyFile("wal_keys");
        Files.write(directory.resolve("wal_keys"), Arrays.copyOf(content, 300));

        assertThat(TdeDirectory.inside(directory, Scope.FULL).unreadable().get("wal_keys"))
                .isInstanceOf(IntegrityFailed.class)
                .hasMessageContaining("pg_tde/wal_keys")
                .hasMessageContaining("at byte 300");
    }

    private Path ring(byte[] content) throws IOException {
        Path file = directory.resolve("keyring.per");
        Files.write(file, content);
        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-------"));
        return file;
    }

    private static OpenedFiles open(TdeFiles files, Path ring) {
        PrincipalKeys keys =
                new PrincipalKeys(provider -> new FileKeyProvider(provider.name(), ring, Schedulers.immediate()));
        return one(new KeyOpening(keys).open(files, Scope.FULL));
    }

    private static void put(Repository into, CaptureName name, TdeFiles files, Scope scope, OpenedFiles opened) {
        new Captures(SYSTEM, NODE, "test", new Compress(1, Schedulers.immediate()), CaptureMemory.none(), CLOCK)
                .put(into, name, files, scope, opened)
                .block();
    }

    private static <T> T one(Mono<T> mono) {
        return requireNonNull(mono.block());
    }
}
