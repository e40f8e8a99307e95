package io.tidemark.pipeline.restore.run;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.crypto.SecretBytes;
import io.tidemark.crypto.tde.TdeSet;
import io.tidemark.crypto.tde.keys.InternalKey;
import io.tidemark.crypto.tde.keys.PrincipalKeyHeader;
import io.tidemark.crypto.tde.keys.RelationKeyFile;
import io.tidemark.pipeline.keys.provider.FetchedKey;
import io.tidemark.pipeline.keys.tde.DatabaseKeys;
import io.tidemark.pipeline.keys.tde.TdeFiles;
import io.tidemark.pipeline.repository.catalog.manifest.ManifestLine.Capture;
import io.tidemark.pipeline.repository.catalog.testing.TestBackup;
import io.tidemark.pipeline.restore.plan.PlanText;
import io.tidemark.pipeline.restore.plan.RestorePlan;
import io.tidemark.pipeline.restore.request.Destination;
import io.tidemark.pipeline.restore.request.KeyChoice;
import io.tidemark.pipeline.restore.request.Note;
import io.tidemark.pipeline.restore.request.RecoveryGoal;
import io.tidemark.pipeline.restore.request.RecoveryTarget;
import io.tidemark.pipeline.restore.request.RestoreRequest;
import io.tidemark.pipeline.restore.tde.KeySources;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Restores of encrypted clusters whose keys lie in several places or are gone, and of clusters that change to another principal
 * key.
 */
final class ScatteredKeysTest {
    @TempDir
    private Path scratch;

    private TdeBench bench;

    @BeforeEach
    void open() {
        bench = new TdeBench(scratch);
    }

    @AfterEach
    void close() {
        bench.close();
    }

    /** The key server became unreachable during the backup, and a table was created. */
    @ParameterizedTest
    @MethodSource("withoutTheOriginsKey")
    void internalKeys_thatTheLastCaptureLacks_comeFromAnEarlierOne(KeyChoice choice) {
        TdeOrigin origin = new TdeOrigin(TdeSet.bundled("basic"), scratch);
        Capture before = origin.captured(bench.repository, TdeOrigin.Keys.KEPT);
        TdeFiles later = origin.files(Map.of("5_keys", withNewRelation(origin)));
        Capture after = origin.captured(bench.repository, later, 2, TdeOrigin.Keys.LEFT_OUT);
        bench.store(origin.backedUp(TestBackup.ofDirectory(TdeBench.STOPPED), before)
                .capture(after));

        bench.restored(TdeOrigin.sources(null, Map.of("box", bench.otherRing())), choice);

        bench.assertRelations(origin);
        RelationKeyFile there = bench.keyFiles().relationKeys(5).orElseThrow();
        origin.files()
                .relationKeys(5)
                .orElseThrow()
                .entries()
                .forEach(entry -> assertThat(there.find(entry.tablespace(), entry.relation()))
                        .isPresent());
    }

    static List<KeyChoice> withoutTheOriginsKey() {
        return List.of(TdeBench.OTHER, TdeBench.PLAIN_WAL);
    }

    private static byte[] withNewRelation(TdeOrigin origin) {
        RelationKeyFile keys = origin.files().relationKeys(5).orElseThrow();
        try (FetchedKey principal = TdeOrigin.one(
                        TdeOrigin.keysIn(origin.ring()).fetch(keys.header().orElseThrow(), origin.files()));
                InternalKey key = InternalKey.random(InternalKey.Cipher.AES_128, new SecureRandom())) {
            return keys.append(
                            List.of(new RelationKeyFile.RelationKey(1663, 99_999, key)),
                            principal.bytes(),
                            new SecureRandom())
                    .content();
        }
    }

    /** pg_tde keeps the key file of a dropped database, but its principal key may be deleted. */
    @Test
    void keys_ofADroppedDatabase_areNotAskedFor() {
        TdeOrigin origin = new TdeOrigin(TdeSet.bundled("basic"), scratch);
        PrincipalKeyHeader header =
                origin.files().relationKeys(5).orElseThrow().header().orElseThrow();
        byte[] dropped;
        try (SecretBytes gone = SecretBytes.copyOf(RandomContent.random(16, 6));
                InternalKey key = InternalKey.random(InternalKey.Cipher.AES_128, new SecureRandom())) {
            PrincipalKeyHeader.Info info =
                    new PrincipalKeyHeader.Info(77, header.info().provider(), "gone", Instant.EPOCH);
            dropped = RelationKeyFile.of(
                            PrincipalKeyHeader.signed(header.version(), info, gone, new SecureRandom()),
                            List.of(new RelationKeyFile.RelationKey(1663, 16_400, key)),
                            gone,
                            new SecureRandom())
                    .content();
        }
        Capture capture =
                origin.captured(bench.repository, origin.files(Map.of("77_keys", dropped)), 1, TdeOrigin.Keys.KEPT);
        bench.store(origin.backedUp(TestBackup.ofDirectory(TdeBench.STOPPED), capture));

        bench.restored(TdeOrigin.sources(null, Map.of("box", bench.otherRing())), TdeBench.OTHER);

        bench.assertRelations(origin);
        RelationKeyFile there = bench.keyFiles().relationKeys(77).orElseThrow();
        assertThat(there.entries()).isEmpty();
        assertThat(there.header().orElseThrow().info().name()).isEqualTo("clone");
    }

    /** The header of such a database has a positive number, and a file of its own describes the provider. */
    @Test
    void keysOfADatabaseWithAProviderOfItsOwn_comeBackUnderItOrUnderAnother() {
        TdeOrigin origin = new TdeOrigin(TdeSet.bundled("basic"), scratch);
        Map<String, byte[]> own = atItsOwnProvider(origin);
        Capture capture = origin.captured(bench.repository, origin.files(own), 1, TdeOrigin.Keys.KEPT);
        bench.store(origin.backedUp(TestBackup.ofDirectory(TdeBench.STOPPED), capture));
        KeySources sources = TdeOrigin.sources(origin.ring(), Map.of("box", bench.otherRing()));

        RestorePlan plan = bench.plan(sources, KeyChoice.ORIGINS);
        TdeBench.run(plan, sources);

        bench.assertRelations(origin);
        assertThat(String.join("\n", PlanText.lines(plan, ZoneOffset.UTC)))
                .contains("\"basic-default-2\" of own (database 5), for 5_keys");
        own.forEach((name, content) ->
                assertThat(bench.keyFiles().content(name)).as(name).contains(ByteBuffer.wrap(content)));

        bench = bench.anotherTarget();
        bench.restored(sources, TdeBench.OTHER);

        bench.assertRelations(origin);
        PrincipalKeyHeader.Info now = bench.keyFiles().headers().get("5_keys").info();
        assertThat(now.provider()).as("a global one").isNegative();
        assertThat(bench.keyFiles().provider(now)).isPresent();
    }

    private static Map<String, byte[]> atItsOwnProvider(TdeOrigin origin) {
        RelationKeyFile keys = origin.files().relationKeys(5).orElseThrow();
        PrincipalKeyHeader header = keys.header().orElseThrow();
        try (FetchedKey principal =
                TdeOrigin.one(TdeOrigin.keysIn(origin.ring()).fetch(header, origin.files()))) {
            List<RelationKeyFile.RelationKey> all = keys.entries().stream()
                    .map(entry -> new RelationKeyFile.RelationKey(
                            entry.tablespace(), entry.relation(), keys.unwrap(entry, principal.bytes())))
                    .toList();
            return DatabaseKeys.files(5, origin.ring(), header.info().name(), principal.bytes(), all);
        }
    }

    /** The repository already has these segments with their original content, so it would refuse the rewritten ones. */
    @Test
    void anotherPrincipalKey_inTheOriginsPlace_doesNotArchiveWhatItReplays() throws IOException {
        TdeOrigin origin = new TdeOrigin(TdeSet.bundled("basic"), scratch);
        Capture capture = origin.captured(bench.repository, TdeOrigin.Keys.KEPT);
        bench.store(origin.backedUp(TestBackup.ofDirectory(TdeBench.STOPPED), capture)
                .file("postgresql.conf", "archive_mode = on\nArchive_Mode 'Always' # standbys too\n"));
        KeySources sources = TdeOrigin.sources(origin.ring(), Map.of("box", bench.otherRing()));
        RestoreRequest request = inTheOriginsPlace();

        assertThat(bench.plan(sources, request).settings())
                .noneMatch(setting -> setting.name().equals("archive_mode"));
        RestorePlan plan = bench.plan(sources, Requests.withKeys(request, TdeBench.OTHER));
        TdeBench.run(plan, sources);

        assertThat(Files.readString(bench.target().resolve("postgresql.auto.conf")))
                .contains("\narchive_mode = 'on'\n");
        assertThat(Note.texts(plan.notes())).anyMatch(note -> note.contains("from always to on"));
    }

    private RestoreRequest inTheOriginsPlace() {
        return Requests.of(
                bench.target(),
                new RecoveryTarget.Latest(),
                RecoveryGoal.Inclusion.INCLUSIVE,
                Destination.Action.PROMOTE,
                Destination.Lineage.SAME_CLUSTER,
                null,
                null,
                null,
                null,
                Map.of(),
                KeyChoice.ORIGINS);
    }
}
