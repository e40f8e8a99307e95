package io.tidemark.pipeline.cli.tde;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import io.tidemark.crypto.tde.TdeSet;
import io.tidemark.pipeline.cli.TestCommands.Ended;
import io.tidemark.pipeline.cli.command.ExitCode;
import io.tidemark.pipeline.postgres.PageChecksum;
import io.tidemark.pipeline.postgres.wal.WalFixtures;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.zip.CRC32C;
import org.apache.commons.compress.archivers.tar.TarArchiveEntry;
import org.apache.commons.compress.archivers.tar.TarArchiveInputStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Checks data directories with plain and encrypted relations, without faults and with each kind of fault. */
final class TdeChecksumsCommandTest {
    private static final int PAGE = 8192;
    private static final int CHECKSUM_VERSION = 252;
    private static final int CRC = 288;

    @TempDir
    Path directory;

    private final TdeSet set = TdeSet.bundled("aes256");
    private TdeWorkplace place;

    @BeforeEach
    void makeADataDirectory() throws IOException {
        place = new TdeWorkplace(directory, set);
        place.put("global/pg_control", Arrays.copyOf(WalFixtures.clusterControl(), PAGE));
        place.put("base/5/16432", set.file("rel/16432"));
        place.put("base/5/16432_vm", set.file("rel/16432_vm"));
        place.put("base/5/2619", set.expected("16432"));
        place.put("base/5/2619.1", second(set.expected("16432")));
        place.put("base/5/PG_VERSION", new byte[] {'1', '7'});
        place.put("pg_tblspc/16500/PG_17_202406281/5/2620", set.expected("16432"));
    }

    /** Returns the same pages with the checksums that they have in the relation's second file. */
    private static byte[] second(byte[] pages) {
        PageChecksum checksum = new PageChecksum(PAGE);
        for (int at = 0; at < pages.length; at += PAGE) {
            int sum = checksum.of(pages, at, 131_072 + at / PAGE);
            pages[at + 8] = (byte) sum;
            pages[at + 9] = (byte) (sum >>> 8);
        }
        return pages;
    }

    private Ended checksums(String... more) {
        String[] args =
                Arrays.copyOf(new String[] {"tde", "checksums", ".", "--keyring", "keyring.per"}, 5 + more.length);
        System.arraycopy(more, 0, args, 5, more.length);
        return place.run(args);
    }

    @Test
    void relations_plainAndEncrypted_ofAllForksAndFiles_areValid() {
        Ended ended = checksums();

        assertThat(ended.code()).as(ended.out() + ended.err()).isEqualTo(ExitCode.DONE);
        assertThat(ended.out()).contains("5 files, 2 of them encrypted", "no fault");
    }

    @Test
    void relationWhoseKeyIsDamaged_isNamed_andTheOthersAreChecked() throws IOException {
        byte[] keys = place.get("pg_tde/5_keys");
        keys[(int) set.relationKeys().find(1663, 16432).orElseThrow().offset() + 70] ^= 1;
        place.put("pg_tde/5_keys", keys);

        Ended ended = checksums();

        assertThat(ended.code()).isEqualTo(ExitCode.INTEGRITY);
        assertThat(ended.out())
                .contains(
                        "base/5/16432: none of its 2 pages can be decrypted: pg_tde/5_keys: the key of relation base/5/16432 is damaged")
                .doesNotContain("base/5/2619", "base/5/2620");
    }

    @Test
    void eachFault_isNamedWithItsBlocks() throws IOException {
        byte[] flipped = set.file("rel/16432");
        flipped[PAGE + 5000] ^= 1;
        place.put("base/5/16432", flipped);
        byte[] plain = second(set.expected("16432"));
        plain[PAGE + 100] ^= 1;
        place.put("base/5/2619.1", plain);
        place.put("base/5/17000", set.file("rel/16432"));
        place.put("base/5/16435", set.expected("16432"));
        place.put("base/5/2620", Arrays.copyOf(set.expected("16432"), PAGE + 1));

        Ended ended = checksums();
        JsonObject json = JsonParser.parseString(checksums("--json").out()).getAsJsonObject();

        assertThat(ended.code()).isEqualTo(ExitCode.INTEGRITY);
        assertThat(ended.out())
                .contains("base/5/16432: 1 bad of 2 pages, blocks 1\n")
                .contains("base/5/2619.1: 1 bad of 2 pages, blocks 131073\n")
                .contains("base/5/17000: none of its 2 pages is a plain one, and pg_tde has no key for it")
                .contains("base/5/16435: pg_tde has a key for it, but 2 of 2 pages are plain, blocks 0-1")
                .contains("base/5/2620: ends within a page")
                .contains("faults in 5");
        assertThat(json.getAsJsonArray("faults")).hasSize(5);
        assertThat(json.getAsJsonArray("faults")
                        .get(0)
                        .getAsJsonObject()
                        .get("fault")
                        .getAsString())
                .isEqualTo("bad-pages");
    }

    @Test
    void missingPrincipalKey_leavesItsFilesUnchecked_andEndsWithFive() throws IOException {
        place.put("other.per", TdeSet.bundled("basic").file("keyring.per"));

        Ended ended = place.run("tde", "checksums", ".", "--keyring", "other.per");

        assertThat(ended.code()).as(ended.out()).isEqualTo(ExitCode.KEYS);
        assertThat(ended.out()).contains("base/5/16432: encrypted, and not checked", "faults in 2");
    }

    @Test
    void lostKeyFiles_makeEncryptedRelationsAFault_neverPlainOnes() throws IOException {
        Files.delete(place.path("pg_tde/5_keys"));
        Files.delete(place.path("pg_tde/1663_keys"));
        Files.delete(place.path("pg_tde/wal_keys"));

        Ended own = checksums();
        Ended named = checksums("--pg-tde", "pg_tde");

        assertThat(own.code()).isEqualTo(ExitCode.INTEGRITY);
        assertThat(own.out()).contains("base/5/16432: none of its 2 pages is a plain one");
        assertThat(named.code()).isEqualTo(ExitCode.KEYS);
        assertThat(named.out()).isEmpty();
    }

    @Test
    void clusterWithoutDataChecksums_isReported_andItsHeadersAreChecked() throws IOException {
        ByteBuffer control = ByteBuffer.wrap(place.get("global/pg_control")).order(ByteOrder.LITTLE_ENDIAN);
        control.putInt(CHECKSUM_VERSION, 0);
        CRC32C crc = new CRC32C();
        crc.update(control.array(), 0, CRC);
        control.putInt(CRC, (int) crc.getValue());
        place.put("global/pg_control", control.array());
        Ended whole = checksums();
        place.put("base/5/17000", set.file("rel/16432"));

        Ended lost = checksums();

        assertThat(whole.code()).as(whole.out()).isEqualTo(ExitCode.DONE);
        assertThat(whole.out()).contains("not checksummed");
        assertThat(lost.code()).isEqualTo(ExitCode.INTEGRITY);
        assertThat(lost.out()).contains("base/5/17000: none of its 2 pages is a plain one");
    }

    @Test
    void whatCannotBeChecked_isRefused() throws IOException {
        Files.createSymbolicLink(place.path("pg_tblspc/16501"), Path.of("/nowhere/at/all"));
        Ended noTablespace = checksums();
        place.put("postmaster.pid", (ProcessHandle.current().pid() + "\n").getBytes(StandardCharsets.US_ASCII));
        Files.delete(place.path("pg_tblspc/16501"));

        assertThat(noTablespace.code()).isEqualTo(ExitCode.REFUSED);
        assertThat(noTablespace.err()).contains("16501 is a broken link");
        assertThat(place.run("tde", "checksums", "base").code()).isEqualTo(ExitCode.USAGE);
    }

    @Test
    void cluster_ofTheFixtures_isValid() throws IOException {
        Path fixture = TdeSet.whole().resolve("cluster");
        try (TarArchiveInputStream tar =
                new TarArchiveInputStream(new ByteArrayInputStream(TdeSet.unpacked(fixture.resolve("base.tar.zst"))))) {
            for (TarArchiveEntry entry = tar.getNextEntry(); entry != null; entry = tar.getNextEntry()) {
                if (entry.isFile()) {
                    place.put("cluster/" + entry.getName(), tar.readAllBytes());
                }
            }
        }
        place.put("cluster/keyring.per", TdeSet.read(fixture.resolve("keyring.per")));

        Ended ended = place.run("tde", "checksums", "cluster");

        assertThat(ended.code()).as(ended.out() + ended.err()).isEqualTo(ExitCode.DONE);
        assertThat(ended.out()).contains("of them encrypted", "no fault");
    }
}
