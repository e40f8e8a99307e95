package io.tidemark.pipeline.archive;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.crypto.postgres.TimelineId;
import io.tidemark.pipeline.archive.Answer.Found;
import io.tidemark.pipeline.archive.Answer.InDoubt;
import io.tidemark.pipeline.base.failure.IntegrityFailed;
import io.tidemark.pipeline.base.failure.RefusedForSafety;
import io.tidemark.pipeline.keys.tde.replay.RestoredTablespaces;
import io.tidemark.pipeline.keys.tde.replay.RestoredTablespaces.Location;
import io.tidemark.pipeline.postgres.PgControl;
import io.tidemark.pipeline.postgres.wal.MadeWal;
import io.tidemark.pipeline.postgres.wal.ReadWal;
import io.tidemark.pipeline.repository.catalog.layout.SystemIdentifier;
import io.tidemark.sinks.testing.MemoryStore;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** archive-get for a restored server that replays CREATE TABLESPACE. */
final class RestoredTablespacesTest {
    private static final String SEGMENT = "000000010000000000000001";
    private static final int TABLESPACE = 16_400;

    private ArchiveBench bench;
    private Path location;
    private byte[] pushed;

    @BeforeEach
    void open(@TempDir Path directory) throws IOException {
        bench = new ArchiveBench(directory.resolve("data")).required("a", new MemoryStore("memory:a"));
        bench.system = new SystemIdentifier(MadeWal.SYSTEM);
        location = Files.createDirectory(directory.toRealPath().resolve("fast"));
        Files.createDirectory(bench.data.resolve("pg_tblspc"));
        byte[] path = location.toString().getBytes(StandardCharsets.UTF_8);
        MadeWal made = MadeWal.ofDefaults();
        made.record(
                5,
                0,
                ByteBuffer.allocate(path.length + 5)
                        .order(ByteOrder.LITTLE_ENDIAN)
                        .putInt(TABLESPACE)
                        .put(path)
                        .array());
        made.switched();
        pushed = made.bytes();
        bench.offer(SEGMENT, pushed);
        bench.push(SEGMENT).block(Duration.ofSeconds(60));
    }

    @AfterEach
    void close() {
        bench.close();
    }

    @Test
    void tablespace_inACopy_isCreatedInsideOfTheDataDirectory() throws IOException {
        restored(Location.INSIDE, "00000001");

        assertThat(fetch()).isInstanceOf(Found.class);

        ByteBuffer data = ReadWal.of(SEGMENT, bench.fetched()).records().get(0).mainData();
        assertThat(data.order(ByteOrder.LITTLE_ENDIAN).getInt(0)).isEqualTo(TABLESPACE);
        assertThat(data.get(4)).isZero();
    }

    /** For example a standby, or the original server. */
    @Test
    void serverThatNobodyRestored_getsTheWalAsItIs() throws IOException {
        assertThat(fetch()).isInstanceOf(Found.class);

        assertThat(bench.fetched()).isEqualTo(pushed);
    }

    @Test
    void tablespace_inAClusterThatReplacesItsOrigin_keepsItsPlace() throws IOException {
        restored(Location.ORIGINAL, "00000001");
        Files.createDirectory(version());

        assertThat(fetch()).isInstanceOf(Found.class);

        assertThat(bench.fetched()).isEqualTo(pushed);
    }

    @Test
    void filesOfTheOriginAtThatPlace_stopTheRecoveryBeforeItTakesThemForItsOwn() throws IOException {
        restored(Location.ORIGINAL, "00000001");
        Files.createDirectories(version().resolve("5"));

        Throwable why = ((InDoubt) fetch()).why();

        assertThat(why).isInstanceOf(RefusedForSafety.class).hasMessageContaining(location.toString());
        assertThat(((RefusedForSafety) why).hint().orElseThrow())
                .contains(version().toString());
        assertThat(bench.data.resolve("pg_wal/RECOVERYXLOG")).doesNotExist();
    }

    /** Recovery was interrupted, and goes on from an earlier point. */
    @Test
    void filesThatThisClusterHasMadeThere_areItsOwn() throws IOException {
        restored(Location.ORIGINAL, "00000001");
        Files.createDirectories(version().resolve("5"));
        Files.createSymbolicLink(bench.data.resolve("pg_tblspc/" + TABLESPACE), location);

        assertThat(fetch()).isInstanceOf(Found.class);

        assertThat(bench.fetched()).isEqualTo(pushed);
    }

    /** The tablespace was created while the backup began. So the backup contains it, and the restore has put it elsewhere. */
    @Test
    void tablespaceThatTheRestoreHasMapped_staysThere() throws IOException {
        restored(Location.ORIGINAL, "00000001");
        Path mapped = Files.createDirectory(location.resolveSibling("mapped"));
        Files.createSymbolicLink(bench.data.resolve("pg_tblspc/" + TABLESPACE), mapped);

        assertThat(fetch()).isInstanceOf(Found.class);

        assertThat(ReadWal.of(SEGMENT, bench.fetched())
                        .records()
                        .get(0)
                        .mainData()
                        .get(4))
                .isZero();
    }

    @Test
    void damagedNoteOfTheRestore_isDoubt() throws IOException {
        Files.writeString(bench.data.resolve(RestoredTablespaces.FILE), "{\"format\":1");

        assertThat(((InDoubt) fetch()).why()).isInstanceOf(IntegrityFailed.class);
    }

    private Path version() throws IOException {
        return location.resolve("PG_17_" + PgControl.read(bench.data).catalogVersion());
    }

    private void restored(Location where, String through) throws IOException {
        Files.write(
                bench.data.resolve(RestoredTablespaces.FILE),
                new RestoredTablespaces(where, TimelineId.parse(through)).content());
    }

    private Answer fetch() {
        Answer answer = bench.fetch(SEGMENT).block(Duration.ofSeconds(60));
        assertThat(answer).isNotNull();
        return answer;
    }
}
