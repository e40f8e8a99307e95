package io.tidemark.pipeline.restore.run;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.gson.JsonParser;
import io.tidemark.crypto.tde.TdeSet;
import io.tidemark.crypto.tde.keys.KeyRing;
import io.tidemark.crypto.tde.keys.KeyRingEntry;
import io.tidemark.crypto.tde.keys.ProviderFile;
import io.tidemark.crypto.tde.keys.ProviderFile.FileOptions;
import io.tidemark.crypto.tde.keys.ProviderFile.Provider;
import io.tidemark.pipeline.base.failure.KeysFailed;
import io.tidemark.pipeline.keys.tde.KeyOpening;
import io.tidemark.pipeline.keys.tde.OpenedFiles;
import io.tidemark.pipeline.keys.tde.TdeFiles;
import io.tidemark.pipeline.repository.catalog.manifest.ManifestLine.Capture;
import io.tidemark.pipeline.repository.catalog.testing.TestBackup;
import io.tidemark.pipeline.repository.catalog.testing.Wal;
import io.tidemark.pipeline.restore.plan.RestorePlan;
import io.tidemark.pipeline.restore.request.KeyChoice;
import io.tidemark.pipeline.restore.request.Note;
import io.tidemark.pipeline.restore.tde.KeySources;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * A key ring in the data directory is restored as it was at the backup. The restored server looks for its keys only there, so
 * missing keys must be added.
 */
@Tag("slow")
final class RingOfACopyTest {
    private static final int RECORD = 292;
    private static final String RING = "keyring.per";

    @TempDir
    private Path scratch;

    private TdeBench bench;
    private TdeOrigin origin;
    private byte[] ring;

    @BeforeEach
    void open() {
        bench = new TdeBench(scratch);
        origin = new TdeOrigin(TdeSet.bundled("basic"), scratch);
        ring = TdeSet.read(origin.ring());
    }

    @AfterEach
    void close() {
        bench.close();
    }

    /**
     * @param path the path of the ring as pg_tde has it
     * @param inBackup null if the backup has no ring
     */
    private void store(String path, byte[] inBackup) {
        ProviderFile providers =
                ProviderFile.read(origin.files().content("1664_providers").orElseThrow());
        Provider ringProvider = providers.providers().get(0);
        byte[] moved = providers
                .with(new Provider(ringProvider.id(), ringProvider.name(), new FileOptions(path)))
                .content();
        Capture capture = origin.captured(
                bench.repository, origin.files(Map.of("1664_providers", moved)), 1, TdeOrigin.Keys.KEPT);
        TestBackup backup = origin.backedUp(TestBackup.ofDirectory(TdeBench.STOPPED), capture);
        if (inBackup != null) {
            backup.file(RING, inBackup);
        }
        backup.store(bench.repository);
    }

    private KeySources sources() {
        return TdeOrigin.sources(origin.ring(), Map.of());
    }

    private List<String> namesInCopy() throws IOException {
        try (KeyRing copy = KeyRing.read(Files.readAllBytes(bench.target().resolve(RING)))) {
            return copy.entries().stream().map(KeyRingEntry::name).toList();
        }
    }

    private void assertCopyOpensByItself() {
        TdeFiles there = bench.keyFiles();
        try (OpenedFiles opened = TdeOrigin.one(
                new KeyOpening(TdeOrigin.keysIn(bench.target().resolve(RING))).open(there, TdeFiles.Scope.FULL))) {
            assertThat(opened.closed()).isEmpty();
        }
    }

    /** The ring was copied before the keys were changed. The key files in the backup already need the new keys. */
    @ParameterizedTest
    @ValueSource(strings = {"keyring.per", "TARGET/keyring.per"})
    void ringThatIsOlderThanTheKeys_getsThoseThatTheServerWillAskFor(String path) throws IOException {
        byte[] old = Arrays.copyOf(ring, RECORD);
        store(path.replace("TARGET", bench.target().toString()), old);
        bench.repository.wal(1, 3, 5);

        RestorePlan plan = bench.plan(sources(), KeyChoice.ORIGINS);
        TdeBench.run(plan, sources());

        assertThat(Note.texts(plan.notes()))
                .anyMatch(note -> note.startsWith("the key ring 'keyring.per' in the backup is older"));
        assertThat(Files.readAllBytes(bench.target().resolve(RING))).startsWith(old);
        assertThat(namesInCopy()).contains("basic-server-2", "basic-default-2").doesNotHaveDuplicates();
        assertCopyOpensByItself();
        assertThat(PosixFilePermissions.toString(
                        Files.getPosixFilePermissions(bench.target().resolve(RING))))
                .isEqualTo("rw-------");
        assertThat(Files.readAllBytes(origin.ring())).as("the origin's own").isEqualTo(ring);
    }

    /** Replay asks for this key in the middle of the recovery. */
    @Test
    void keyThatTheWalChangesTo_isAddedToo() throws IOException {
        store(RING, ring);
        byte[] later = TdeBench.record("of next year", RandomContent.random(32, 7));
        byte[] now = Arrays.copyOf(ring, ring.length + RECORD);
        System.arraycopy(later, 0, now, ring.length, RECORD);
        Files.write(origin.ring(), now);
        bench.repository.walWith(
                Wal.segment(1, 4),
                facts -> facts.with(
                        "tdeRecords",
                        JsonParser.parseString("[{\"lsn\":\"0/4000050\",\"what\":\"rotate-key\",\"database\":1664,"
                                + "\"provider\":-1,\"key\":\"of next year\"}]")));
        bench.repository.wal(1, 3, 3).wal(1, 5, 5);

        bench.restored(sources(), KeyChoice.ORIGINS);

        assertThat(Files.readAllBytes(bench.target().resolve(RING))).isEqualTo(now);
    }

    @Test
    void keyThatIsNowhere_isRefusedBeforeAnythingIsWritten() throws IOException {
        byte[] withoutTheLast = Arrays.copyOf(ring, ring.length - RECORD);
        store(RING, withoutTheLast);
        bench.repository.wal(1, 3, 5);
        Files.write(origin.ring(), withoutTheLast);

        assertThatThrownBy(() -> bench.plan(sources(), KeyChoice.ORIGINS))
                .isInstanceOfSatisfying(
                        KeysFailed.class,
                        failed -> assertThat(failed.hint().orElseThrow())
                                .contains("cluster.<name>.tde.providers", "--principal-key"))
                .hasMessageContaining("\"basic-default-2\" in its own key ring 'keyring.per'");
        assertThat(bench.target()).doesNotExist();
    }

    /** The origin's directory and its key ring are gone. The backup has a key ring as well. */
    @Test
    void ringInTheBackup_isEnough_whereTheOriginIsGone() throws IOException {
        store(RING, ring);
        bench.repository.wal(1, 3, 5);

        bench.restored(TdeOrigin.sources(null, Map.of()), KeyChoice.ORIGINS);

        assertThat(Files.readAllBytes(bench.target().resolve(RING))).isEqualTo(ring);
        assertCopyOpensByItself();
    }

    /** pg_tde refuses a ring that ends with half a record, and with it all of its keys. */
    @Test
    void ringThatWasReadWhileAKeyWasAdded_isWholeAgain() throws IOException {
        store(RING, Arrays.copyOf(ring, ring.length - 100));
        bench.repository.wal(1, 3, 5);

        bench.restored(sources(), KeyChoice.ORIGINS);

        assertThat(Files.size(bench.target().resolve(RING)) % RECORD).isZero();
        assertCopyOpensByItself();
    }

    @Test
    void ringThatIsNotInTheBackup_isMade() throws IOException {
        store(RING, null);
        bench.repository.wal(1, 3, 5);

        bench.restored(sources(), KeyChoice.ORIGINS);

        assertThat(namesInCopy()).containsExactlyInAnyOrder("basic-server-2", "basic-default-2");
        assertCopyOpensByItself();
    }
}
