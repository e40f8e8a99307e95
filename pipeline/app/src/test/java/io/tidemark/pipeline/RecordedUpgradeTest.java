package io.tidemark.pipeline;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.crypto.postgres.Lsn;
import io.tidemark.crypto.postgres.TimelineId;
import io.tidemark.crypto.postgres.WalLocation;
import io.tidemark.crypto.tde.keys.WalKeyFile;
import io.tidemark.crypto.tde.wal.WalRangeTable;
import io.tidemark.pipeline.postgres.wal.MadeWal;
import io.tidemark.pipeline.postgres.wal.RmgrId;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Judges and restores a cluster that was recorded around its upgrade to PostgreSQL 18 with pg_tde 2.2.1. */
@Tag("slow")
final class RecordedUpgradeTest {
    private static final String RING = "upgrade.per";
    private static final String PLAIN = "000000010000000000000018";
    private static final String ENCRYPTED = "00000002000000000000001C";
    private static final String TABLE = "base/5/16433";
    private static final String ROW = "secret row 1";

    private RecordedCluster cluster;
    private Path copy;

    @BeforeEach
    void init(@TempDir Path directory) throws IOException {
        cluster = new RecordedCluster(directory);
        cluster.set("cluster.prod.connection=host=" + directory + " user=postgres");
        copy = directory.resolve("copy");
        RecordedCluster.write(directory.resolve(RING), RecordedCluster.file(RING));
    }

    @ParameterizedTest
    @CsvSource({
        "restored, WARN.*upgrade-unencrypted",
        "upgraded, FAIL.*wal-unencrypted",
        "promoted-upgraded, WARN.*wal-key-stuck",
        "repaired, OK.*WAL is encrypted"
    })
    void check_judgesByTheRanges(String moment, String verdict) throws IOException {
        cluster.at(moment);

        assertThat(check().lines()
                        .filter(line -> line.matches(".*(pg_tde +WAL is encrypted|UNENCRYPTED|untested-version).*")))
                .singleElement()
                .asString()
                .containsPattern(verdict);
    }

    @Test
    void plainSegmentOfTheUpgradedServer_isStored_andReported() throws IOException {
        cluster.at("upgraded");

        assertThat(push(finishedSegment())).contains("TM-ARC-025");
        assertThat(fetched()).isEqualTo(finishedSegment());
    }

    @Test
    void plainSegmentUnderAnEncryptedRange_isStored_andReported() throws IOException {
        cluster.at("upgraded").withWalRanges(RING, List.of(onFirstTimeline("0/1700000")));

        assertThat(push(finishedSegment())).contains("TM-ARC-025");
        assertThat(check()).containsPattern("FAIL.*wal-unencrypted");
        assertThat(fetched()).isEqualTo(finishedSegment());
    }

    @Test
    void segmentFromBeforeEncryptionBegan_isNoFault_alsoAfterAPromotion() throws IOException {
        cluster.at("upgraded").withWalRanges(RING, List.of(onFirstTimeline("0/1900000")));
        assertThat(push(finishedSegment())).doesNotContain("TM-ARC-025");

        cluster.withWalRanges(RING, List.of(new WalLocation(TimelineId.of(2), Lsn.parse("0/1C00000"))));
        RecordedCluster.write(
                cluster.data.resolve("pg_wal/" + ENCRYPTED), RecordedCluster.file("repaired/pg_wal/" + ENCRYPTED));
        assertThat(push(finishedSegment())).doesNotContain("TM-ARC-025");
        assertThat(check()).doesNotContain("[wal-unencrypted]");
    }

    @Test
    void rangesThatBeginInsideOfPages_areDecrypted() throws IOException {
        cluster.at("upgraded").withWalRanges(RING, List.of(onFirstTimeline("0/1800128"), onFirstTimeline("0/1806F88")));

        assertThat(push(RecordedCluster.ciphered(cluster.data, RecordedCluster.file(RING), PLAIN, finishedSegment())))
                .isEmpty();
        assertThat(fetched()).isEqualTo(finishedSegment());
    }

    @ParameterizedTest
    @CsvSource({"upgraded, " + PLAIN, "repaired, " + ENCRYPTED})
    void restore_encryptsAllWal_andCoversTimelineOneButNotTheWalOfInitdb(String moment, String segment)
            throws IOException {
        cluster.at(moment);
        // The table's sequence and its TOAST relations were not recorded.
        for (String file : List.of("16432", "16437", "16438")) {
            RecordedCluster.write(cluster.data.resolve("base/5/" + file), new byte[8192]);
        }
        cluster.backup();

        cluster.must("restore", "--to", copy.toString());

        assertThat(copy.resolve(TABLE)).hasBinaryContent(RecordedCluster.file(moment + "/" + TABLE));
        byte[] wal = Files.readAllBytes(copy.resolve("pg_wal/" + segment));
        assertThat(hasRows(wal)).isFalse();
        assertThat(hasRows(RecordedCluster.ciphered(copy, RecordedCluster.file(RING), segment, wal)))
                .isTrue();
        WalRangeTable ranges = WalRangeTable.locked(
                WalKeyFile.read(ByteBuffer.wrap(Files.readAllBytes(copy.resolve("pg_tde/wal_keys")))));
        assertThat(ranges.hasEncrypted(onFirstTimeline("0/1D00000"), 1)).isTrue();
        assertThat(ranges.hasEncrypted(onFirstTimeline("0/100000"), 16 << 20)).isFalse();
    }

    @Test
    void unknownKeyFormat_isAWarningThatCanBeSilenced() throws IOException {
        byte[] version = RecordedCluster.file("repaired/pg_tde/keys_version");
        version[3]++;
        RecordedCluster.write(cluster.at("repaired").data.resolve("pg_tde/keys_version"), version);

        assertThat(check()).containsPattern("WARN.*keys_version.*untested-version");
        cluster.set("cluster.prod.check.silence.0=untested-version");
        assertThat(check()).doesNotContain("untested-version");
    }

    @Test
    void unknownRecord_isArchived_andWarnedOf() throws IOException {
        MadeWal made = MadeWal.from(Lsn.parse("0/1800000"));
        Lsn record = made.record(RmgrId.TDE.number(), 0x70, new byte[4]);
        made.switched();
        byte[] wal = made.wholeSegments();
        // The header of the first page gets this cluster's system identifier.
        System.arraycopy(finishedSegment(), 24, wal, 24, Long.BYTES);
        cluster.at("upgraded");

        assertThat(push(wal)).contains("TM-ARC-026");
        assertThat(check()).containsPattern("WARN.*" + record + ".*untested-version");
    }

    private static byte[] finishedSegment() {
        return RecordedCluster.file("upgrade-wal/" + PLAIN);
    }

    private static boolean hasRows(byte[] wal) {
        return new String(wal, StandardCharsets.ISO_8859_1).contains(ROW);
    }

    private static WalLocation onFirstTimeline(String lsn) {
        return new WalLocation(TimelineId.FIRST, Lsn.parse(lsn));
    }

    private String push(byte[] wal) throws IOException {
        Path file = cluster.data.resolve("pg_wal/" + PLAIN);
        RecordedCluster.write(file, wal);
        return cluster.must("archive-push", file.toString()).said();
    }

    /** No range of the upgraded server covers the segment, so it arrives as it is stored. */
    private byte[] fetched() throws IOException {
        Path file = cluster.at("upgraded").data.resolve("pg_wal/RECOVERYXLOG");
        cluster.must("archive-get", PLAIN, file.toString());
        return Files.readAllBytes(file);
    }

    private String check() {
        return cluster.run("check", "--dry-run", "--verbose").said();
    }
}
