package io.tidemark.pipeline.archive;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.crypto.postgres.Lsn;
import io.tidemark.crypto.postgres.WalSegmentName;
import io.tidemark.crypto.postgres.WalSegmentSize;
import io.tidemark.crypto.tde.wal.WalRangeTable;
import io.tidemark.pipeline.base.config.Requirement;
import io.tidemark.pipeline.base.config.TdeSettings;
import io.tidemark.pipeline.base.event.Event;
import io.tidemark.pipeline.base.failure.Detour;
import io.tidemark.pipeline.base.failure.IntegrityFailed;
import io.tidemark.pipeline.base.failure.PostgresFailed;
import io.tidemark.pipeline.base.failure.TidemarkException;
import io.tidemark.pipeline.base.failure.UsageError;
import io.tidemark.pipeline.keys.MemoryDirectory;
import io.tidemark.pipeline.keys.provider.FetchedKey;
import io.tidemark.pipeline.keys.provider.KeyProvider;
import io.tidemark.pipeline.keys.provider.KeyReference;
import io.tidemark.pipeline.keys.tde.PrincipalKeys;
import io.tidemark.pipeline.postgres.wal.WalFixtures;
import io.tidemark.pipeline.repository.catalog.Repository;
import io.tidemark.pipeline.repository.catalog.layout.CatalogName;
import io.tidemark.pipeline.repository.catalog.layout.ObjectNames;
import io.tidemark.pipeline.repository.catalog.sealed.Facts;
import io.tidemark.pipeline.repository.stage.Bytes;
import io.tidemark.sinks.AccessRefused;
import io.tidemark.sinks.ObjectName;
import io.tidemark.sinks.StoreFull;
import io.tidemark.sinks.testing.Fault;
import io.tidemark.sinks.testing.FaultyStore;
import io.tidemark.sinks.testing.MemoryStore;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.TreeMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import reactor.core.publisher.Mono;
import reactor.test.StepVerifier;
import reactor.util.context.Context;

/** archive-push of a server whose WAL pg_tde encrypts. No plaintext of it leaves the process. */
@Tag("slow")
final class EncryptedPushTest {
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

    static List<TdeServer> servers() {
        return TdeServer.all();
    }

    /** The segment is decrypted in memory by the ranges in pg_tde/wal_keys, and sealed at once. */
    @ParameterizedTest
    @MethodSource("servers")
    void everySegmentOfAServer_isStoredInItsPlainForm(TdeServer server) throws IOException {
        server.into(bench).required("a", store);
        for (String segment : server.raw().keySet()) {
            bench.offer(segment, server.raw().get(segment));

            done(bench.push(segment));

            ObjectName object = ObjectNames.segment(server.system(), WalFixtures.name(segment));
            assertThat(Arrays.equals(read(object), server.plain().get(segment)))
                    .as(segment)
                    .isTrue();
            Facts facts = facts(object);
            assertThat(facts.text("state")).contains("opened");
            assertThat(facts.whole("postgres")).hasValue(17);
            assertThat(names(CatalogName.Kind.CAPTURE))
                    .singleElement()
                    .satisfies(name -> assertThat(name)
                            .endsWith("/" + facts.text("tdeCapture").orElseThrow()));
        }
        assertThat(names(CatalogName.Kind.CAPTURE_KEYS)).hasSize(1);
        assertThat(bench.told()).containsOnly("TM-ARC-001");
    }

    /**
     * The checks see the decrypted WAL, so they find damage in it. Other archivers have to switch their checks off for
     * encrypted WAL.
     */
    @Test
    void damagedHeaderUnderTheEncryption_isRefusedAndNothingIsStored() throws IOException {
        server.into(bench).required("a", store);
        byte[] raw = server.raw().get(ONE_KEY).clone();
        // In the address of the sixth page.
        raw[5 * 8192 + 9] ^= 1;
        bench.offer(ONE_KEY, raw);

        StepVerifier.create(bench.push(ONE_KEY)).verifyError(IntegrityFailed.class);

        assertThat(names(CatalogName.Kind.SEGMENT)).isEmpty();
        assertThat(names(CatalogName.Kind.AS_FOUND)).isEmpty();
    }

    /** If the disk does not answer, the server must not be taken for one without pg_tde: then its WAL would look damaged. */
    @Test
    void keyFilesThatCannotBeLookedAt_areNamed_andNotTakenForNone() throws IOException {
        server.into(bench).required("a", store);
        Path keys = bench.data.resolve("pg_tde");
        Files.move(keys, bench.data.resolve("elsewhere"));
        Files.createSymbolicLink(keys, keys);
        bench.offer(ONE_KEY, server.raw().get(ONE_KEY));

        StepVerifier.create(bench.push(ONE_KEY))
                .verifyErrorSatisfies(failure -> assertThat(failure)
                        .isInstanceOf(PostgresFailed.class)
                        .hasMessageContaining("cannot read the key files"));
    }

    /** With a short archive_timeout, most segments are nearly empty. Their zeros can be compressed only after decryption. */
    @Test
    void segmentThatWasSwitchedEarly_isStoredSmall() throws IOException {
        server.into(bench).required("a", store);
        bench.offer(PLAIN_TO_ENCRYPTED, server.raw().get(PLAIN_TO_ENCRYPTED));

        done(bench.push(PLAIN_TO_ENCRYPTED));

        ObjectName object = ObjectNames.segment(server.system(), WalFixtures.name(PLAIN_TO_ENCRYPTED));
        assertThat(store.list(object.value()).blockFirst())
                .satisfies(stored -> assertThat(stored.sizeBytes()).isLessThan(32 << 10));
    }

    /** The range ends before the segment, since wal_encrypt was switched off. */
    @Test
    void segmentWithoutEncryption_isStoredPlain_andNoKeyIsAskedFor() throws IOException {
        server.into(bench).required("a", store);
        TdeServer.takeKey(bench);
        byte[] keys = Files.readAllBytes(bench.data.resolve("pg_tde/wal_keys"));
        Files.write(bench.data.resolve("pg_tde/wal_keys"), Arrays.copyOf(keys, 320));
        bench.offer(ONE_KEY, server.plain().get(ONE_KEY));

        done(bench.push(ONE_KEY));

        ObjectName object = ObjectNames.segment(server.system(), WalFixtures.name(ONE_KEY));
        assertThat(facts(object).text("state")).contains("plain");
        assertThat(facts(object).text("tdeCapture")).isEmpty();
        assertThat(bench.told()).containsOnly("TM-ARC-001");
    }

    @Test
    void pgWalThatIsALinkElsewhere_changesNothing(@TempDir Path elsewhere) throws IOException {
        server.into(bench).required("a", store);
        Files.delete(bench.data.resolve("pg_wal"));
        Files.createSymbolicLink(bench.data.resolve("pg_wal"), elsewhere);
        bench.offer(ONE_KEY, server.raw().get(ONE_KEY));

        done(bench.push(ONE_KEY));

        assertThat(read(ObjectNames.segment(server.system(), WalFixtures.name(ONE_KEY))))
                .isEqualTo(server.plain().get(ONE_KEY));
    }

    /** A wrapper of pg_tde's has already decrypted this segment. To decrypt it again would make noise of it. */
    @Test
    void segmentThatAWrapperHasDecrypted_isRefused(@TempDir Path memory) throws IOException {
        server.into(bench).required("a", store);
        Path plain =
                Files.createDirectories(memory.resolve("pg_tde_archiveAb12Cd")).resolve(ONE_KEY);
        Files.write(plain, server.plain().get(ONE_KEY));

        StepVerifier.create(bench.archiver().push(plain)).verifyError(UsageError.class);

        assertThat(store.names()).isEmpty();
    }

    @Test
    void keyThatCannotBeHad_leavesTheSegmentAsItWasFound_loudly() throws IOException {
        server.into(bench).required("a", store);
        TdeServer.takeKey(bench);
        bench.offer(ONE_KEY, server.raw().get(ONE_KEY));

        done(bench.push(ONE_KEY));
        done(bench.push(ONE_KEY));

        String name = only(CatalogName.Kind.AS_FOUND);
        assertThat(name).contains(ONE_KEY + ".tde.node-000000.");
        assertThat(read(ObjectName.of(name))).isEqualTo(server.raw().get(ONE_KEY));
        Facts facts = facts(ObjectName.of(name));
        assertThat(facts.text("state")).contains("as-found");
        assertThat(only(CatalogName.Kind.CAPTURE))
                .endsWith(facts.text("tdeCapture").orElseThrow());
        assertThat(names(CatalogName.Kind.SEGMENT)).isEmpty();
        assertThat(bench.told()).containsExactly("TM-ARC-009", "TM-ARC-001", "TM-ARC-009", "TM-ARC-002");
    }

    @Test
    void keyOfAnotherServer_countsAsNone() throws IOException {
        server.into(bench).required("a", store);
        byte[] wrong = server.ring().clone();
        for (int key = 256; key < wrong.length; key += 292) {
            wrong[key] ^= 1;
        }
        Files.write(bench.data.resolve("keyring.per"), wrong);
        bench.offer(ONE_KEY, server.raw().get(ONE_KEY));

        done(bench.push(ONE_KEY));

        assertThat(names(CatalogName.Kind.AS_FOUND)).hasSize(1);
        assertThat(names(CatalogName.Kind.CAPTURE_KEYS)).isEmpty();
    }

    @Test
    void keyServerThatDoesNotAnswer_delaysArchivingForAShareOfTheDeadline() throws IOException {
        server.into(bench).required("a", store);
        bench.deadline = Duration.ofSeconds(4);
        bench.principals = new PrincipalKeys(provider -> new Silent());
        bench.offer(ONE_KEY, server.raw().get(ONE_KEY));

        done(bench.push(ONE_KEY));

        assertThat(names(CatalogName.Kind.AS_FOUND)).hasSize(1);
    }

    /**
     * Each push is a process of its own. If none remembered the outage, each would wait as long as the first, and pg_wal would
     * fill up.
     */
    @Test
    void outageOfTheKeyServer_delaysOnlyTheFirstPush() throws IOException {
        server.into(bench).required("a", store);
        bench.deadline = Duration.ofSeconds(8);
        bench.outages = new MemoryDirectory(bench.data.resolveSibling("state"), bench.files, bench.events::add);
        bench.principals = new PrincipalKeys(provider -> new Silent());
        for (String segment : List.of(ONE_KEY, PLAIN_TO_ENCRYPTED)) {
            bench.offer(segment, server.raw().get(segment));
            done(bench.push(segment));
        }
        bench.principals = null;
        done(bench.push(ONE_KEY));
        bench.principals = new PrincipalKeys(provider -> new Silent());
        done(bench.push(ONE_KEY));

        assertThat(bench.events.stream()
                        .filter(event -> event.kind().code().equals("TM-ARC-009"))
                        .map(Event::toString))
                .satisfiesExactly(
                        first -> assertThat(first).contains("did not arrive within 2 s"),
                        second -> assertThat(second).contains("did not arrive within 1 s"),
                        afterAnAnswer -> assertThat(afterAnAnswer).contains("did not arrive within 2 s"));
    }

    /**
     * The configuration was right when archiving began. If the mode of a file stopped archiving, pg_wal would fill up. {@code
     * tidemark check} reports it.
     */
    @Test
    void fileOfTheKeyThatMayNotBeUsed_doesNotStopArchiving_andIsNamed() throws IOException {
        server.into(bench).required("a", store);
        Files.setPosixFilePermissions(bench.data.resolve("keyring.per"), PosixFilePermissions.fromString("rw-r--r--"));
        bench.offer(ONE_KEY, server.raw().get(ONE_KEY));

        done(bench.push(ONE_KEY));

        assertThat(names(CatalogName.Kind.AS_FOUND)).hasSize(1);
        assertThat(bench.events.get(0).kind().code()).isEqualTo("TM-ARC-009");
        assertThat(bench.events.get(0).toString()).contains("keyring.per", "0644");
    }

    /** The key ring has mode 0640, as every file of such a server. */
    @Test
    void walOfAServerMadeWithInitdbG_isStoredInItsPlainForm() throws IOException {
        server.into(bench).required("a", store);
        Files.setPosixFilePermissions(bench.data, PosixFilePermissions.fromString("rwxr-x---"));
        Files.setPosixFilePermissions(bench.data.resolve("keyring.per"), PosixFilePermissions.fromString("rw-r-----"));
        bench.offer(ONE_KEY, server.raw().get(ONE_KEY));

        done(bench.push(ONE_KEY));

        assertThat(names(CatalogName.Kind.AS_FOUND)).isEmpty();
        assertThat(read(ObjectNames.segment(server.system(), WalFixtures.name(ONE_KEY))))
                .isEqualTo(server.plain().get(ONE_KEY));
    }

    @Test
    void providerThatIsNotConfigured_isReported() throws IOException {
        server.into(bench).required("a", store);
        bench.principals = new PrincipalKeys(provider -> {
            throw new UsageError("there is no keys.provider." + provider.name());
        });
        bench.offer(ONE_KEY, server.raw().get(ONE_KEY));

        StepVerifier.create(bench.push(ONE_KEY)).verifyError(UsageError.class);

        assertThat(store.names()).isEmpty();
    }

    /**
     * pg_tde writes a range down only when it first writes WAL under it. Here that happens after the archiver has read the
     * ranges.
     */
    @Test
    void walKeysThatChangeMeanwhile_makeTheSegmentBeReadAgain() throws IOException {
        server.into(bench);
        Path file = bench.data.resolve("pg_tde/wal_keys");
        byte[] all = Files.readAllBytes(file);
        // Without the later ranges, the segment seems to be encrypted with the first key.
        Files.write(file, Arrays.copyOf(all, 320 + 104));
        bench.opening("a", Requirement.REQUIRED, Mono.defer(() -> {
            write(file, all);
            return Mono.just(bench.repository("a", store));
        }));
        bench.offer(PLAIN_TO_ENCRYPTED, server.raw().get(PLAIN_TO_ENCRYPTED));

        done(bench.push(PLAIN_TO_ENCRYPTED));

        assertThat(read(ObjectNames.segment(server.system(), WalFixtures.name(PLAIN_TO_ENCRYPTED))))
                .isEqualTo(server.plain().get(PLAIN_TO_ENCRYPTED));
    }

    /** Each repository notices the change by itself, and only the first of them ends the reading. */
    @Test
    void walKeysThatChangeWhileThreeRepositoriesRead_giveAllOfThemThePlainSegment() throws IOException {
        server.into(bench);
        Path file = bench.data.resolve("pg_tde/wal_keys");
        Mono<Void> change =
                Mono.<Void>fromRunnable(() -> write(file, longer(file))).cache();
        List<MemoryStore> stores = List.of(store, new MemoryStore("memory:b"), new MemoryStore("memory:c"));
        for (int i = 0; i < stores.size(); i++) {
            Repository repository = bench.repository("r" + i, stores.get(i));
            Requirement requirement = i < 2 ? Requirement.REQUIRED : Requirement.OPTIONAL;
            bench.opening(repository.name(), requirement, change.thenReturn(repository));
        }
        bench.offer(ONE_KEY, server.raw().get(ONE_KEY));
        List<Throwable> late = new CopyOnWriteArrayList<>();

        done(bench.push(ONE_KEY)
                .contextWrite(Context.of("reactor.onErrorDropped.local", (Consumer<Throwable>) late::add)));

        assertThat(late).allMatch(one -> one instanceof Detour || one instanceof TidemarkException);
        ObjectName segment = ObjectNames.segment(server.system(), WalFixtures.name(ONE_KEY));
        for (MemoryStore each : stores) {
            assertThat(read(each, segment)).isEqualTo(server.plain().get(ONE_KEY));
        }
    }

    @Test
    void walKeysThatKeepChanging_failThePush() throws IOException {
        server.into(bench);
        Path file = bench.data.resolve("pg_tde/wal_keys");
        bench.opening("a", Requirement.REQUIRED, Mono.defer(() -> {
            write(file, longer(file));
            return Mono.just(bench.repository("a", store));
        }));
        bench.offer(ONE_KEY, server.raw().get(ONE_KEY));

        StepVerifier.create(bench.push(ONE_KEY)).verifyError(PostgresFailed.class);
    }

    @Test
    void partialSegment_isStoredUpToItsLastWholeRecord() throws IOException {
        server.into(bench).required("a", store);
        int written = 300_000;
        byte[] raw = server.raw().get(ONE_KEY).clone();
        Arrays.fill(raw, written, raw.length, (byte) 0);
        bench.offer(ONE_KEY + ".partial", raw);

        done(bench.push(ONE_KEY + ".partial"));
        done(bench.push(ONE_KEY + ".partial"));

        byte[] stored = read(ObjectName.of(only(CatalogName.Kind.PARTIAL)));
        int same = Arrays.mismatch(stored, server.plain().get(ONE_KEY));
        assertThat(same).isBetween(written - 20_000, written);
        assertThat(Arrays.equals(stored, same, stored.length, new byte[stored.length], same, stored.length))
                .isTrue();
    }

    /** Behind the last record there are zeros, which decryption turns into noise. */
    @Test
    void lastSegmentOfATimelineThatWasLeft_isStoredAsPartial() throws IOException {
        server.into(bench).required("a", store).followingTimeline(2);
        int written = 300_000;
        byte[] raw = server.raw().get(ONE_KEY).clone();
        Arrays.fill(raw, written, raw.length, (byte) 0);
        bench.offer(ONE_KEY, raw);
        StepVerifier.create(bench.push(ONE_KEY)).verifyError(IntegrityFailed.class);

        Lsn left = WalSegmentName.parse(ONE_KEY).start(WalSegmentSize.MIN).plus(written);
        bench.offer("00000002.history", ("1\t" + left + "\tno reason\n").getBytes(US_ASCII));
        done(bench.push(ONE_KEY));

        assertThat(names(CatalogName.Kind.SEGMENT)).isEmpty();
        byte[] stored = read(ObjectName.of(only(CatalogName.Kind.PARTIAL)));
        assertThat(Arrays.mismatch(stored, server.plain().get(ONE_KEY))).isBetween(written - 20_000, written);
    }

    @Test
    void historyAndLabelFiles_arePlain_whateverBecomesOfTheKeys() throws IOException {
        server.into(bench).required("a", store);
        TdeServer.takeKey(bench);
        bench.offer("00000002.history", "1\t0/3000148\tno reason\n".getBytes(US_ASCII));

        done(bench.push("00000002.history"));

        assertThat(names(CatalogName.Kind.HISTORY)).hasSize(1);
        assertThat(names(CatalogName.Kind.CAPTURE)).isEmpty();
    }

    @Test
    void internalKeys_whenTheConfigurationForbidsIt_areNotKept() throws IOException {
        server.into(bench).required("a", store);
        bench.tde = new TdeSettings(TdeSettings.State.AUTO, new TreeMap<>(), TdeSettings.InternalKeys.LEFT_OUT);
        bench.offer(ONE_KEY, server.raw().get(ONE_KEY));

        done(bench.push(ONE_KEY));

        assertThat(names(CatalogName.Kind.CAPTURE)).hasSize(1);
        assertThat(names(CatalogName.Kind.CAPTURE_KEYS)).isEmpty();
    }

    @Test
    void segment_whenTdeIsOffInTheConfiguration_isStoredAsItIs() throws IOException {
        server.into(bench).required("a", store);
        bench.tde = new TdeSettings(TdeSettings.State.OFF, new TreeMap<>(), TdeSettings.InternalKeys.KEPT);
        bench.offer(ONE_KEY, server.plain().get(ONE_KEY));

        done(bench.push(ONE_KEY));

        assertThat(names(CatalogName.Kind.CAPTURE)).isEmpty();
        assertThat(names(CatalogName.Kind.SEGMENT)).hasSize(1);
    }

    /** A standby encrypts the same WAL with keys of its own. */
    @Test
    void segmentOfTwoNodesWithKeysOfTheirOwn_isOneObject() throws IOException {
        server.into(bench).required("a", store);
        bench.offer(ONE_KEY, server.raw().get(ONE_KEY));
        done(bench.push(ONE_KEY));
        try (WalRangeTable own = server.freshRange(bench, ONE_KEY)) {
            byte[] raw = TdeServer.closed(own, ONE_KEY, server.plain().get(ONE_KEY));
            assertThat(raw).isNotEqualTo(server.raw().get(ONE_KEY));
            bench.offer(ONE_KEY, raw);
        }

        done(bench.push(ONE_KEY));

        assertThat(names(CatalogName.Kind.SEGMENT)).hasSize(1);
        assertThat(names(CatalogName.Kind.RIVAL)).isEmpty();
    }

    @Test
    void laterSegments_costNoRequestForTheirCapture() throws IOException {
        server.into(bench).required("a", store);
        bench.captures = new MemoryDirectory(bench.data.resolveSibling("state"), bench.files, bench.events::add);
        bench.offer(ONE_KEY, server.raw().get(ONE_KEY));
        done(bench.push(ONE_KEY));
        String capture = only(CatalogName.Kind.CAPTURE);
        store.uproot(capture);
        bench.offer(PLAIN_TO_ENCRYPTED, server.raw().get(PLAIN_TO_ENCRYPTED));

        done(bench.push(PLAIN_TO_ENCRYPTED));

        assertThat(names(CatalogName.Kind.CAPTURE)).isEmpty();
    }

    /** A key server that accepts connections and never answers. */
    private record Silent() implements KeyProvider {
        @Override
        public String name() {
            return "silent";
        }

        @Override
        public Mono<FetchedKey> fetch(KeyReference reference) {
            return Mono.never();
        }
    }

    /** The policies in {@code deploy/policies} give archivers these rights. */
    @Test
    void archiverThatMayNotAddInternalKeys_archivesWithoutThem_andTriesOnce() throws IOException {
        // A second refusal would fail the test.
        server.into(bench)
                .required(
                        "a",
                        FaultyStore.of(
                                store,
                                Fault.put().named("/tde-keys/").nth(1).fails(new AccessRefused("403", null)),
                                Fault.put().named("/tde-keys/").from(2).fails(new StoreFull("asked again", null))));
        bench.captures = new MemoryDirectory(bench.data.resolveSibling("state"), bench.files, bench.events::add);
        for (String segment : List.of(ONE_KEY, PLAIN_TO_ENCRYPTED)) {
            bench.offer(segment, server.raw().get(segment));
            done(bench.push(segment));
        }

        assertThat(names(CatalogName.Kind.SEGMENT)).hasSize(2);
        assertThat(names(CatalogName.Kind.CAPTURE)).hasSize(1);
        assertThat(names(CatalogName.Kind.CAPTURE_KEYS)).isEmpty();
    }

    @Test
    void damagedObjectInPlaceOfACapture_doesNotStopArchiving() throws IOException {
        server.into(bench).required("a", store);
        bench.offer(ONE_KEY, server.raw().get(ONE_KEY));
        done(bench.push(ONE_KEY));
        store.plant(only(CatalogName.Kind.CAPTURE), new byte[500]);
        bench.offer(PLAIN_TO_ENCRYPTED, server.raw().get(PLAIN_TO_ENCRYPTED));

        done(bench.push(PLAIN_TO_ENCRYPTED));

        assertThat(names(CatalogName.Kind.SEGMENT)).hasSize(2);
        assertThat(bench.told()).contains("TM-ARC-010");
    }

    private static byte[] longer(Path file) {
        byte[] content = TdeServer.read(file);
        return Arrays.copyOf(content, content.length + 104);
    }

    private static void write(Path file, byte[] content) {
        try {
            Files.write(file, content, StandardOpenOption.TRUNCATE_EXISTING);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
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

    private Facts facts(ObjectName object) {
        Facts facts = bench.repository("a", store).objects().facts(object).block();
        assertThat(facts).isNotNull();
        return facts;
    }

    private byte[] read(ObjectName object) {
        return read(store, object);
    }

    private byte[] read(MemoryStore from, ObjectName object) {
        byte[] file =
                Bytes.joined(bench.repository("a", from).objects().file(object)).block();
        assertThat(file).isNotNull();
        return file;
    }
}
