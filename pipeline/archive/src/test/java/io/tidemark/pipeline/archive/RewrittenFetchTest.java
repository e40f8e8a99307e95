package io.tidemark.pipeline.archive;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.crypto.SecretBytes;
import io.tidemark.crypto.postgres.TimelineId;
import io.tidemark.crypto.tde.keys.KeyRing;
import io.tidemark.crypto.tde.keys.PrincipalKeyHeader;
import io.tidemark.crypto.tde.keys.RelationKeyFile;
import io.tidemark.crypto.tde.wal.WalRangeTable;
import io.tidemark.pipeline.archive.Answer.Found;
import io.tidemark.pipeline.archive.Answer.InDoubt;
import io.tidemark.pipeline.base.failure.IntegrityFailed;
import io.tidemark.pipeline.base.failure.KeysFailed;
import io.tidemark.pipeline.base.failure.NotInThisVersion;
import io.tidemark.pipeline.keys.tde.TdeDirectory;
import io.tidemark.pipeline.keys.tde.TdeFiles;
import io.tidemark.pipeline.keys.tde.replay.ReplayRewrite;
import io.tidemark.pipeline.postgres.wal.MadeWal;
import io.tidemark.pipeline.postgres.wal.ReadWal;
import io.tidemark.pipeline.postgres.wal.TdeRecordSample;
import io.tidemark.pipeline.postgres.wal.WalRecord;
import io.tidemark.pipeline.postgres.wal.rmgr.MainData;
import io.tidemark.pipeline.postgres.wal.rmgr.TdeData;
import io.tidemark.pipeline.postgres.wal.rmgr.XlogData;
import io.tidemark.pipeline.repository.catalog.layout.SystemIdentifier;
import io.tidemark.sinks.testing.MemoryStore;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * archive-get for a copy that has another principal key than its origin. The origin's key rotations must have no effect in the
 * copy.
 */
@Tag("slow")
final class RewrittenFetchTest {
    private static final String ROTATIONS = "00000001000000000000000D";
    private static final String FIRST_KEY = "000000010000000000000001";
    private static final String KEY = "basic-default-2";

    private final TdeServer server = TdeServer.basic();
    private ArchiveBench bench;

    @BeforeEach
    void open(@TempDir Path directory) throws IOException {
        bench = new ArchiveBench(directory.resolve("data")).required("a", new MemoryStore("memory:a"));
        server.into(bench);
    }

    @AfterEach
    void close() {
        bench.close();
    }

    @Test
    void rotations_haveNoEffect_andLieEncryptedAsAllElse() throws IOException {
        push(ROTATIONS, server.raw().get(ROTATIONS));
        rewrite("00000001");
        try (WalRangeTable fresh = server.freshRange(bench, ROTATIONS)) {
            assertThat(fetch(ROTATIONS)).isInstanceOf(Found.class);

            List<WalRecord> was =
                    ReadWal.of(ROTATIONS, server.plain().get(ROTATIONS)).records();
            List<WalRecord> is = ReadWal.of(ROTATIONS, TdeServer.closed(fresh, ROTATIONS, bench.fetched()))
                    .records();
            assertThat(is).hasSameSizeAs(was);
            int rotations = 0;
            for (int i = 0; i < was.size(); i++) {
                boolean rotation = MainData.of(was.get(i)) instanceof TdeData.RotatePrincipalKey;
                rotations += rotation ? 1 : 0;
                assertThat(rotation ? MainData.of(is.get(i)) : is.get(i))
                        .isEqualTo(rotation ? new XlogData.Noop() : was.get(i));
            }
            assertThat(rotations).isEqualTo(3);
        }
    }

    @Test
    void firstKeyOfADatabase_isTheCopysOwn_signedForThisDatabase() throws IOException {
        pushFirstKey();
        rewrite("00000001");

        assertThat(fetch(FIRST_KEY)).isInstanceOf(Found.class);

        WalRecord added = ReadWal.of(FIRST_KEY, bench.fetched()).records().get(0);
        TdeData.PrincipalKeyName name = ((TdeData.AddPrincipalKey) MainData.of(added)).key();
        assertThat(name).isEqualTo(new TdeData.PrincipalKeyName(TdeRecordSample.DATABASE, -1, KEY));
        // Magic and padding, which the server puts in front of the record's content.
        ByteBuffer file = ByteBuffer.allocate(PrincipalKeyHeader.BYTES)
                .put(new byte[] {'T', 'D', 'E', 4, 0, 0, 0, 0})
                .put(added.mainData())
                .flip();
        try (KeyRing ring = KeyRing.read(server.ring().clone());
                SecretBytes key = ring.named(KEY).get(0).key().duplicate()) {
            RelationKeyFile.readUndamaged(file).header().orElseThrow().verify(key);
        }
    }

    /** Replay removes the key file of a database when its principal key is deleted, and the copy may have no other one. */
    @Test
    void firstKeyOfADatabase_whereNoKeyFileIsLeft_isTheCopysOwnToo() throws IOException {
        pushFirstKey();
        rewrite("00000001");
        for (String file : List.of("1663_keys", "5_keys", "wal_keys")) {
            Files.delete(bench.data.resolve("pg_tde").resolve(file));
        }

        assertThat(fetch(FIRST_KEY)).isInstanceOf(Found.class);

        WalRecord added = ReadWal.of(FIRST_KEY, bench.fetched()).records().get(0);
        assertThat(((TdeData.AddPrincipalKey) MainData.of(added)).key().name()).isEqualTo(KEY);
    }

    @Test
    void firstKeyOfADatabase_withoutTheCopysKey_isDoubt() throws IOException {
        pushFirstKey();
        rewrite("00000001");
        TdeServer.takeKey(bench);

        Answer answer = fetch(FIRST_KEY);

        assertThat(((InDoubt) answer).why()).isInstanceOf(KeysFailed.class);
        try (Stream<Path> files = Files.list(bench.data.resolve("pg_wal"))) {
            assertThat(files.map(file -> file.getFileName().toString())).containsExactly(FIRST_KEY);
        }
    }

    /** The signature is in the next segment, which another process delivers. */
    @Test
    void firstKeyThatGoesOnInTheNextSegment_isLeftToTheDefaultKey() throws IOException {
        bench.system = new SystemIdentifier(MadeWal.SYSTEM);
        push(FIRST_KEY, TdeRecordSample.ADD_KEY.acrossSegments(200).get(0));
        rewrite("00000001");

        assertThat(fetch(FIRST_KEY)).isInstanceOf(Found.class);
        Files.delete(bench.data.resolve("pg_tde/1663_keys"));
        Answer withoutDefault = fetch(FIRST_KEY);

        assertThat(((InDoubt) withoutDefault).why())
                .isInstanceOf(NotInThisVersion.class)
                .hasMessageContaining("record at 0/1FFF38");
    }

    /** These records do not need the copy's principal key. */
    @Test
    void providersOfTheOrigin_come_butForTheOneInTheCopysPlace() throws IOException {
        bench.system = new SystemIdentifier(MadeWal.SYSTEM);
        MadeWal made = MadeWal.ofDefaults();
        for (long place : new long[] {0, 1160}) {
            byte[] data = new byte[1176];
            ByteBuffer.wrap(data)
                    .order(ByteOrder.LITTLE_ENDIAN)
                    .putInt(0, 1664)
                    .putLong(8, place)
                    .putInt(16, -2);
            made.record(140, 0x30, data);
        }
        made.switched();
        push(FIRST_KEY, made.bytes());
        rewrite("00000001");
        TdeServer.takeKey(bench);

        assertThat(fetch(FIRST_KEY)).isInstanceOf(Found.class);

        List<WalRecord> records = ReadWal.of(FIRST_KEY, bench.fetched()).records();
        assertThat(MainData.of(records.get(0))).isEqualTo(new XlogData.Noop());
        assertThat(MainData.of(records.get(1))).isInstanceOf(TdeData.WriteKeyProvider.class);
    }

    @Test
    void directoryWithoutTheFile_getsTheWalAsItIs() throws IOException {
        byte[] segment = pushFirstKey();

        assertThat(fetch(FIRST_KEY)).isInstanceOf(Found.class);

        assertThat(bench.fetched()).isEqualTo(segment);
    }

    @Test
    void damagedFile_isDoubt() throws IOException {
        pushFirstKey();
        Files.writeString(bench.data.resolve("pg_tde/tidemark.json"), "{\"format\":1");

        assertThat(((InDoubt) fetch(FIRST_KEY)).why()).isInstanceOf(IntegrityFailed.class);
    }

    private byte[] pushFirstKey() throws IOException {
        bench.system = new SystemIdentifier(MadeWal.SYSTEM);
        MadeWal made = MadeWal.ofDefaults();
        TdeRecordSample.ADD_KEY.in(made);
        made.switched();
        push(FIRST_KEY, made.bytes());
        return made.bytes();
    }

    private void rewrite(String through) throws IOException {
        PrincipalKeyHeader header = TdeDirectory.read(bench.data, TdeFiles.Scope.WAL)
                .relationKeys(5)
                .orElseThrow()
                .header()
                .orElseThrow();
        assertThat(header.info().name()).isEqualTo(KEY);
        Files.write(
                bench.data.resolve("pg_tde").resolve(ReplayRewrite.FILE),
                new ReplayRewrite("lab", 0, ReplayRewrite.Header.of(header), TimelineId.parse(through)).content());
    }

    private void push(String segment, byte[] content) throws IOException {
        bench.offer(segment, content);
        bench.push(segment).block(Duration.ofSeconds(60));
    }

    private Answer fetch(String file) {
        Answer answer = bench.fetch(file).block(Duration.ofSeconds(60));
        assertThat(answer).isNotNull();
        return answer;
    }
}
