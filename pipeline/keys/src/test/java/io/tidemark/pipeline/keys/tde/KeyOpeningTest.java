package io.tidemark.pipeline.keys.tde;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.crypto.SecretBytes;
import io.tidemark.crypto.postgres.RelFileLocator;
import io.tidemark.crypto.tde.TdeSet;
import io.tidemark.crypto.tde.keys.InternalKey;
import io.tidemark.crypto.tde.keys.ProviderFile;
import io.tidemark.crypto.tde.keys.RelationKeyFile;
import io.tidemark.crypto.tde.keys.RelationKeyFile.RelationKey;
import io.tidemark.pipeline.base.failure.IntegrityFailed;
import io.tidemark.pipeline.base.failure.KeysFailed;
import io.tidemark.pipeline.base.failure.KeysFailed.Reason;
import io.tidemark.pipeline.base.failure.NotInThisVersion;
import io.tidemark.pipeline.keys.provider.FetchedKey;
import io.tidemark.pipeline.keys.provider.FileKeyProvider;
import io.tidemark.pipeline.keys.provider.KeyProvider;
import io.tidemark.pipeline.keys.provider.KeyReference;
import io.tidemark.pipeline.keys.tde.TdeFiles.Scope;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.SecureRandom;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Schedulers;
import reactor.test.publisher.TestPublisher;

/**
 * Tests which principal keys are requested, and what happens to a file whose key is missing, wrong, or at an unknown provider.
 */
final class KeyOpeningTest {
    private final TdeSet set = TdeSet.bundled("basic");
    private final Map<String, byte[]> contents = new HashMap<>();
    private final List<String> asked = new ArrayList<>();

    @TempDir
    Path directory;

    private Path ring;

    @BeforeEach
    void read() throws IOException {
        for (String name : List.of("1663_keys", "5_keys", "wal_keys", "1664_providers", "keys_version")) {
            contents.put(name, set.keyFile(name));
        }
        ring = directory.resolve("ring");
        write(set.file("keyring.per"));
    }

    private void write(byte[] content) throws IOException {
        Files.write(ring, content);
        Files.setPosixFilePermissions(ring, PosixFilePermissions.fromString("rw-------"));
    }

    private OpenedFiles open(Scope scope) {
        PrincipalKeys keys = new PrincipalKeys(provider -> new Recorded(provider));
        return requireNonNull(new KeyOpening(keys)
                .open(TdeFiles.of(contents, Instant.EPOCH), scope)
                .block());
    }

    /** Reads keys from the key ring and records which ones were requested. */
    private final class Recorded implements KeyProvider {
        private final KeyProvider ours;

        Recorded(ProviderFile.Provider provider) {
            this.ours = new FileKeyProvider(provider.name(), ring, Schedulers.immediate());
        }

        @Override
        public String name() {
            return ours.name();
        }

        @Override
        public Mono<FetchedKey> fetch(KeyReference reference) {
            asked.add(String.valueOf(reference.key()));
            return ours.fetch(reference);
        }
    }

    /** A database that uses the default key has a header of its own, which names that key. */
    @Test
    void eachPrincipalKey_isAskedForOnce_andOnlyWhereItIsNeeded() {
        try (OpenedFiles all = open(Scope.FULL)) {
            assertThat(all.closed()).isEmpty();
            assertThat(all.principals()).containsOnlyKeys("1663_keys", "5_keys", "wal_keys");
        }
        assertThat(asked).containsExactlyInAnyOrder("basic-default-2", "basic-server-2");
        asked.clear();

        open(Scope.WAL).close();

        assertThat(asked).containsExactly("basic-server-2");
    }

    /**
     * A provider with a positive number belongs to one database. The same number means another provider in another database.
     */
    @Test
    void keysOfDatabasesWithProvidersOfTheirOwn_areAskedForThere() {
        contents.put("1664_providers", globalProviderAt(ring));
        Map<Long, InternalKey> made = new HashMap<>();
        for (long database : List.of(77L, 78L)) {
            try (SecretBytes principal = SecretBytes.copyOf(
                    new byte[] {(byte) database, 1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11, 12, 13, 14, 15})) {
                InternalKey key = InternalKey.random(InternalKey.Cipher.AES_128, new SecureRandom());
                made.put(database, key);
                contents.putAll(DatabaseKeys.files(
                        database,
                        DatabaseKeys.ring(directory.resolve(database + ".per"), "main", principal),
                        "main",
                        principal,
                        List.of(new RelationKey(1663, 16_400, key))));
            }
        }

        try (OpenedFiles opened = requireNonNull(new KeyOpening(DatabaseKeys.asDescribed())
                .open(TdeFiles.of(contents, Instant.EPOCH), Scope.FULL)
                .block())) {
            assertThat(opened.closed()).isEmpty();
            made.forEach((database, key) -> assertThat(opened.keys()
                            .relation(new RelFileLocator(1663, database, 16_400))
                            .orElseThrow()
                            .key()
                            .matches(key.key()))
                    .as("database %d", database)
                    .isTrue());
        }
    }

    private byte[] globalProviderAt(Path file) {
        return ProviderFile.read(ByteBuffer.wrap(contents.get("1664_providers")))
                .with(new ProviderFile.Provider(-1, "lab", new ProviderFile.FileOptions(file.toString())))
                .content();
    }

    @Test
    void keyOfAnotherContentUnderTheSameName_closesItsOwnFilesOnly() throws IOException {
        byte[] renewed = set.file("keyring.per");
        for (int at = 0; at < renewed.length; at += 292) {
            String name = new String(renewed, at, 14, java.nio.charset.StandardCharsets.US_ASCII);
            renewed[at + 256] ^= (byte) (name.equals("basic-server-2") ? 1 : 0);
        }
        write(renewed);

        try (OpenedFiles opened = open(Scope.FULL)) {
            assertThat(opened.walClosed()).map(KeysFailed::reason).contains(Reason.WRONG);
            assertThat(opened.databaseClosed(5)).isEmpty();
            assertThat(opened.keys().relations()).isNotEmpty();
            assertThat(opened.keys().wal().ranges())
                    .as("still says what is encrypted")
                    .hasSize(4);
        }
    }

    /** The file of the default key contains only a header. Databases that use the key do not need that file. */
    @Test
    void headerThatIsDamaged_closesItsOwnFileOnly() {
        contents.get("1663_keys")[304] ^= 1;

        try (OpenedFiles opened = open(Scope.FULL)) {
            assertThat(opened.closed()).containsOnlyKeys("1663_keys");
            assertThat(opened.keys().relations()).isNotEmpty();
        }
    }

    @Test
    void keyThatArrivesAfterCancellation_isWiped() {
        // The answer arrives after the request was cancelled.
        TestPublisher<FetchedKey> late = TestPublisher.createNoncompliant(TestPublisher.Violation.CLEANUP_ON_TERMINATE);
        FetchedKey key = principal("basic-server-2");

        new KeyOpening(new PrincipalKeys(provider -> new Fixed(Mono.fromDirect(late))))
                .open(TdeFiles.of(contents, Instant.EPOCH), Scope.WAL)
                .subscribe()
                .dispose();
        late.next(key);

        assertThatThrownBy(() -> key.bytes().duplicate()).isInstanceOf(IllegalStateException.class);
    }

    private FetchedKey principal(String name) {
        return requireNonNull(new FileKeyProvider("ring", ring, Schedulers.immediate())
                .fetch(KeyReference.named(name))
                .block());
    }

    private record Fixed(Mono<FetchedKey> answer) implements KeyProvider {
        @Override
        public String name() {
            return "fixed";
        }

        @Override
        public Mono<FetchedKey> fetch(KeyReference reference) {
            return answer;
        }
    }

    @Test
    void unknownProvider_countsAsAnAbsentKey() {
        contents.remove("1664_providers");

        try (OpenedFiles opened = open(Scope.FULL)) {
            assertThat(opened.closed()).containsOnlyKeys("1663_keys", "5_keys", "wal_keys");
            assertThat(opened.walClosed()).get().satisfies(why -> {
                assertThat(why.reason()).isEqualTo(Reason.ABSENT);
                assertThat(why).hasMessageContaining("no provider file of pg_tde describes");
            });
        }
        assertThat(asked).isEmpty();
    }

    @Test
    void versionThatIsNotKnown_closesItsOwnFileOnly_andIsToldFromADamagedOne() {
        contents.get("wal_keys")[3] = 3;
        contents.get("1663_keys")[0] = 'x';

        try (OpenedFiles opened = open(Scope.FULL)) {
            assertThat(opened.closed()).containsOnlyKeys("wal_keys", "1663_keys");
            assertThat(opened.damageIn("wal_keys"))
                    .singleElement()
                    .satisfies(damage -> assertThat(damage.why())
                            .isInstanceOf(NotInThisVersion.class)
                            .hasMessageContaining("pg_tde/wal_keys: WEK version 3 is not known"));
            assertThat(opened.damageIn("1663_keys"))
                    .singleElement()
                    .satisfies(damage -> assertThat(damage.why()).isInstanceOf(IntegrityFailed.class));
            assertThat(opened.keys().relations()).isNotEmpty();
        }
    }

    /** Damages each entry in two ways: once so that it is invalid, and once so that its key cannot be decrypted. */
    @Test
    void damagedEntry_affectsOnlyItsOwnRelation() {
        byte[] whole = contents.get("5_keys").clone();
        Set<RelFileLocator> all;
        try (OpenedFiles opened = open(Scope.FULL)) {
            all = Set.copyOf(opened.keys().relations());
        }
        for (RelationKeyFile.Entry entry :
                RelationKeyFile.read(ByteBuffer.wrap(whole)).entries()) {
            RelFileLocator relation = new RelFileLocator(entry.tablespace(), 5, entry.relation());
            for (int field : new int[] {0, 12, 70}) {
                byte[] damaged = whole.clone();
                damaged[(int) entry.offset() + field] ^= 0x40;
                contents.put("5_keys", damaged);

                try (OpenedFiles opened = open(Scope.FULL)) {
                    Set<RelFileLocator> others = new HashSet<>(all);
                    others.remove(relation);
                    assertThat(opened.keys().relations()).isEqualTo(others);
                    assertThat(opened.closed()).isEmpty();
                    assertThat(opened.damageOf(relation).orElseThrow())
                            .isInstanceOf(IntegrityFailed.class)
                            .hasMessageContaining("pg_tde/5_keys")
                            .hasMessageContaining("base/5/" + entry.relation());
                }
            }
        }
    }

    /** The damaged entry no longer says which relation it belongs to. So it may be that of any relation without a key. */
    @Test
    void entryWithADamagedRelation_isReportedForEachRelationWithoutAKey() {
        RelationKeyFile.Entry entry = RelationKeyFile.read(ByteBuffer.wrap(contents.get("5_keys")))
                .entries()
                .get(0);
        contents.get("5_keys")[(int) entry.offset() + 8] ^= 1;

        try (OpenedFiles opened = open(Scope.FULL)) {
            RelFileLocator relation = new RelFileLocator(entry.tablespace(), 5, entry.relation());
            assertThat(opened.damaged(relation)).isPresent();
            assertThat(opened.damageOf(relation)).isEmpty();
        }
    }

    @Test
    void damagedProvider_closesOnlyTheFilesWhoseKeysItHas() {
        ProviderFile two = ProviderFile.read(ByteBuffer.wrap(contents.get("1664_providers")))
                .with(new ProviderFile.Provider(-2, "unused", new ProviderFile.FileOptions("/none")));
        byte[] unused = two.content();
        unused[unused.length - 4] = 9;
        contents.put("1664_providers", unused);
        try (OpenedFiles opened = open(Scope.FULL)) {
            assertThat(opened.closed()).isEmpty();
        }

        byte[] used = two.content();
        used[ProviderFile.RECORD_BYTES - 4] = 9;
        contents.put("1664_providers", used);
        try (OpenedFiles opened = open(Scope.FULL)) {
            assertThat(opened.walClosed().orElseThrow()).hasMessageContaining("1664_providers is damaged");
        }
    }

    /** A live server completes the range within microseconds. In a copy it stays half-written. */
    @Test
    void halfWrittenRange_thatNeverChanges_isReportedAsDamage() throws IOException {
        Path copy = Files.createDirectory(directory.resolve("pg_tde"));
        byte[] torn = set.keyFile("wal_keys");
        ByteBuffer.wrap(torn).putInt(320 + 16, 0);
        Files.write(copy.resolve("wal_keys"), torn);

        assertThat(TdeDirectory.inside(copy, Scope.WAL).walKeys().orElseThrow().faults())
                .singleElement()
                .satisfies(fault -> assertThat(fault).hasMessageContaining("range with a timeline and no LSN"));
    }

    @Test
    void providersAndHeaders_areFoundByTheirOwners() {
        TdeFiles files = TdeFiles.of(contents, Instant.EPOCH);

        assertThat(files.databases()).containsExactly(5L, 1663L);
        assertThat(files.providerOwners()).containsExactly(1664L);
        files.headers().values().forEach(header -> {
            assertThat(TdeFiles.providerOwner(header.info())).isEqualTo(1664);
            assertThat(files.provider(header.info()))
                    .map(ProviderFile.Provider::name)
                    .contains("lab");
        });
        assertThat(TdeFiles.none().hasKeys()).isFalse();
    }
}
