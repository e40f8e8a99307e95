package io.tidemark.pipeline.postgres;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.crypto.postgres.Lsn;
import io.tidemark.crypto.postgres.TimelineId;
import io.tidemark.crypto.postgres.WalSegmentSize;
import io.tidemark.pipeline.base.failure.IntegrityFailed;
import io.tidemark.pipeline.base.failure.NotInThisVersion;
import io.tidemark.pipeline.postgres.wal.WalFixtures;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Arrays;
import java.util.Objects;
import java.util.zip.CRC32C;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Control files of real servers, and what can be read from one of an imaginary PostgreSQL 20. */
final class PgControlTest {
    private static final long SYSTEM_OF_19 = 7_722_677_582_863_751_633L;
    private static final int CRC_OF_19 = 308;
    private static final int VERSION = 8;

    @TempDir
    private Path data;

    @BeforeEach
    void makeDirectories() throws IOException {
        Files.createDirectories(data.resolve("global"));
        Files.createDirectories(data.resolve("pg_wal"));
    }

    /** The expected values come from {@code pg_control_system()} and similar functions on that standby. */
    @Test
    void controlFileOfAStandbyOfVersion19_saysWhatTheServerSays() throws IOException {
        PgControl control = PgControl.parse(ByteBuffer.wrap(of19()), "standby");

        assertThat(control)
                .isEqualTo(new PgControl(
                        SYSTEM_OF_19,
                        1905,
                        202_610_061,
                        DatabaseState.IN_ARCHIVE_RECOVERY,
                        Instant.parse("2026-12-24T01:41:49Z"),
                        Lsn.parse("0/05608F30"),
                        Lsn.parse("0/05608ED8"),
                        TimelineId.FIRST,
                        Instant.parse("2026-12-24T01:41:48Z"),
                        Lsn.parse("0/05608FB0"),
                        1,
                        8192,
                        131_072,
                        8192,
                        new WalSegmentSize(16 << 20),
                        1));
    }

    @Test
    void controlFile_saysWhatAStandbyNeeds() throws IOException {
        assertThat(PgControl.standbySettings(ByteBuffer.wrap(of19()), "standby"))
                .isEqualTo(new StandbySettings(100, 8, 10, 5, 128));
    }

    @Test
    void damagedByte_isFoundWhereverItLies() throws IOException {
        byte[] control = of19();
        control[60] ^= 1;

        assertThatThrownBy(() -> PgControl.parse(ByteBuffer.wrap(control), "it"))
                .isInstanceOf(IntegrityFailed.class)
                .hasMessageContaining("CRC is wrong");
    }

    @Test
    void controlFileOfALaterForm_stillIdentifiesItsCluster() throws IOException {
        install("20", later(of19()));

        assertThatThrownBy(() -> PgControl.read(data)).isInstanceOf(NotInThisVersion.class);
        assertThat(ClusterIdentity.read(data))
                .isEqualTo(new ClusterIdentity(20, SYSTEM_OF_19, new WalSegmentSize(16 << 20)));
    }

    @Test
    void knownFormats_areFoundByWhatAllVersionsShare() throws IOException {
        install("20", Arrays.copyOf(WalFixtures.clusterControl(), PgControl.FILE_BYTES));
        assertThat(ClusterIdentity.read(data))
                .isEqualTo(new ClusterIdentity(20, WalFixtures.CLUSTER_SYSTEM, WalSegmentSize.MIN));

        install("20", of19());
        assertThat(ClusterIdentity.read(data).segmentSize().bytes()).isEqualTo(16 << 20);
    }

    @Test
    void laterControlFileWithTwoPossibleSizes_isDecidedByTheSegmentsThatAreThere() throws IOException {
        byte[] control = of19();
        // Like a build whose relations continue in another file after 8 GB.
        ByteBuffer.wrap(control).order(ByteOrder.LITTLE_ENDIAN).putInt(228, 1 << 20);
        install("20", later(control));
        assertThatThrownBy(() -> ClusterIdentity.read(data))
                .isInstanceOf(NotInThisVersion.class)
                .hasMessageContaining("does not say how large a WAL segment is");

        Files.write(data.resolve("pg_wal/000000010000000000000001"), new byte[16 << 20]);

        assertThat(ClusterIdentity.read(data).segmentSize().bytes()).isEqualTo(16 << 20);
    }

    @Test
    void laterControlFileThatIsDamaged_isNotBelieved() throws IOException {
        byte[] control = later(of19());
        control[3] ^= 1;
        install("20", control);

        assertThatThrownBy(() -> ClusterIdentity.read(data)).isInstanceOf(IntegrityFailed.class);

        install("20", new byte[PgControl.FILE_BYTES]);
        assertThatThrownBy(() -> ClusterIdentity.read(data)).isInstanceOf(IntegrityFailed.class);
        install("20", new byte[0]);
        assertThatThrownBy(() -> ClusterIdentity.read(data)).isInstanceOf(IntegrityFailed.class);
    }

    @Test
    void laterFormUnderAVersionThatIsKnown_isRefused() throws IOException {
        install("19", later(of19()));

        assertThatThrownBy(() -> ClusterIdentity.read(data))
                .isInstanceOf(NotInThisVersion.class)
                .hasMessageContaining("control file of version 2001");
    }

    private void install(String version, byte[] control) throws IOException {
        Files.writeString(data.resolve("PG_VERSION"), version + "\n", StandardCharsets.US_ASCII);
        Files.write(data.resolve(PgControl.PATH), control);
    }

    private static byte[] of19() throws IOException {
        try (InputStream in = PgControlTest.class.getResourceAsStream("/postgres/pg_control-19")) {
            return Arrays.copyOf(Objects.requireNonNull(in).readAllBytes(), PgControl.FILE_BYTES);
        }
    }

    /** Returns the file in the format of a later version, whose checkpoint has 16 more bytes. */
    private static byte[] later(byte[] control) {
        ByteBuffer longer = ByteBuffer.allocate(PgControl.FILE_BYTES).order(ByteOrder.LITTLE_ENDIAN);
        longer.put(control, 0, 136).putLong(1 << 20).putLong(8192).put(control, 136, CRC_OF_19 - 136);
        longer.putInt(VERSION, 2001);
        CRC32C crc = new CRC32C();
        crc.update(longer.array(), 0, longer.position());
        return longer.putInt((int) crc.getValue()).array();
    }
}
