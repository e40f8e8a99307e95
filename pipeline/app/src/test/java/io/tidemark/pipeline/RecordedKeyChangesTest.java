package io.tidemark.pipeline;

import static io.tidemark.pipeline.RecordedCluster.file;
import static io.tidemark.pipeline.RecordedCluster.segment;
import static io.tidemark.pipeline.RecordedCluster.write;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.crypto.tde.keys.PrincipalKeyHeader;
import io.tidemark.pipeline.demo.scratch.ScratchDirectory;
import io.tidemark.pipeline.keys.tde.TdeDirectory;
import io.tidemark.pipeline.keys.tde.TdeFiles;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Restores of a recorded cluster whose key ring has moved twice since the backup, and whose tenants have keys of their own. */
@Tag("slow")
final class RecordedKeyChangesTest {
    private static final long T1 = 16_437;
    private static final long T2 = 16_491;
    private static final long GONE = 16_545;

    @TempDir
    private Path directory;

    private RecordedCluster cluster;
    private Path copy;

    /** The directory of t2 as the backup has read it: the recorded files, and the catalogs that {@link RecordedCluster#at} adds. */
    private Path backedUpT2;

    @BeforeEach
    void archive() throws IOException {
        cluster = new RecordedCluster(directory);
        copy = directory.resolve("copy");
        for (String ring : List.of("first", "second", "third", "t1", "t2", "gone")) {
            write(directory.resolve(ring + ".per"), file("tenants-rings/" + ring + ".per"));
        }
        cluster.at("tenants").backup();
        backedUpT2 = Files.move(cluster.data.resolve("base/" + T2), directory.resolve("backed-up-t2"));
        cluster.at("tenants-later");
        for (char digit : "ABC".toCharArray()) {
            write(cluster.data.resolve("pg_wal/" + segment(digit)), file("tenants-wal/" + segment(digit)));
            cluster.push(segment(digit));
        }
        ScratchDirectory.delete(cluster.data);
        lose("gone");
    }

    private void lose(String... rings) throws IOException {
        for (String ring : rings) {
            Files.delete(directory.resolve(ring + ".per"));
        }
    }

    private RecordedCluster.Ended restore(String... options) {
        return cluster.run(Stream.concat(Stream.of("restore", "--to", copy.toString()), Stream.of(options))
                .toArray(String[]::new));
    }

    private String restored(String... options) {
        RecordedCluster.Ended ended = restore(options);
        assertThat(ended.code()).as(ended.said()).isZero();
        return ended.said();
    }

    /** Runs the command at the end of a message, as a user would on the same host. */
    private String printed(String said) {
        Matcher command = Pattern.compile(": tidemark (restore --to.*)").matcher(said);
        assertThat(command.find()).as(said).isTrue();
        RecordedCluster.Ended ended = cluster.runOnNewHost(command.group(1).split(" ", -1));
        assertThat(ended.code()).as(ended.said()).isZero();
        return ended.said();
    }

    private TdeFiles keyFiles() {
        return TdeDirectory.read(copy, TdeFiles.Scope.FULL);
    }

    /** Returns the key of a file in the copy, and the key ring where the server will look for it. */
    private String keyOf(String file) {
        PrincipalKeyHeader.Info key =
                requireNonNull(keyFiles().headers().get(file), file).info();
        String ring = requireNonNull(
                keyFiles().provider(key).orElseThrow().options().fields().get("path"));
        return key.name() + " in " + Path.of(ring).getFileName();
    }

    /** Returns a segment as archive-get gives it to the copy. */
    private String fetched(char digit) throws IOException {
        Path file = copy.resolve("pg_wal/RECOVERYXLOG");
        cluster.set("cluster.prod.data-directory=" + copy);
        cluster.must("archive-get", segment(digit), file.toString());
        return Files.readString(file, StandardCharsets.ISO_8859_1);
    }

    private static String recorded(char digit) {
        return new String(file("tenants-wal/" + segment(digit)), StandardCharsets.ISO_8859_1);
    }

    @Test
    void providerThatWorks_isKept_andADroppedDatabaseNeedsNoKey() throws IOException {
        assertThat(restored()).doesNotContain("other options", "WARNING");

        assertThat(keyOf("wal_keys")).isEqualTo("first in first.per");
        assertThat(keyFiles().databases()).contains(T1, T2).doesNotContain(GONE);
        assertThat(fetched('B').equals(recorded('B'))).isTrue();
    }

    @ParameterizedTest
    @ValueSource(strings = {"early", "between"})
    void providerThatHasMoved_getsALaterRecord_alsoInTheWal(String point) throws IOException {
        lose("first", "second");

        assertThat(restored("--name", point)).contains("key provider \"ring\" gets other options", "path=../third.per");

        assertThat(keyOf("wal_keys")).isEqualTo("first in third.per");
        assertThat(fetched('B').contains("../second.per")).isEqualTo(point.equals("early"));
        assertThat(fetched('B').contains("../third.per")).isEqualTo(point.equals("between"));
    }

    @Test
    void laterRecord_withAnotherKeyOfThatName_isNotUsed() throws IOException {
        lose("first", "second");
        byte[] ring = file("tenants-rings/third.per");
        ring[260] ^= 1;
        write(directory.resolve("third.per"), ring);

        RecordedCluster.Ended refused = restore();

        assertThat(refused.code()).as(refused.said()).isEqualTo(5);
        assertThat(copy).doesNotExist();
        printed(refused.said());
        assertThat(keyOf("wal_keys")).endsWith(" in copy.keyring").isEqualTo(keyOf(T2 + "_keys"));
    }

    @Test
    void lostKeyOfATenant_isRefused_andThePrintedCommandLeavesTheOthersAlone() throws IOException {
        lose("t2");

        RecordedCluster.Ended refused = restore("--name", "between");

        assertThat(refused.code()).as(refused.said()).isEqualTo(5);
        assertThat(refused.said()).contains("database t2", "--allow-missing-keys");
        assertThat(copy).doesNotExist();
        assertThat(printed(refused.said())).contains("database t2 comes back READABLE");
        assertThat(keyOf(T2 + "_keys")).endsWith(" in copy.keyring");
        assertThat(keyOf(T1 + "_keys")).isEqualTo("mine in t1.per");
        assertThat(keyOf("wal_keys")).isEqualTo("first in first.per");
        assertSameFiles(copy.resolve("base/" + T2), backedUpT2);
        assertThat(fetched('A').equals(recorded('A')))
                .as("t2's rotation is replayed")
                .isFalse();
        assertThat(fetched('B').equals(recorded('B')))
                .as("the server's rotation is replayed")
                .isTrue();
    }

    private static void assertSameFiles(Path restored, Path original) throws IOException {
        assertThat(names(restored)).hasSizeGreaterThan(2).isEqualTo(names(original));
        for (Path name : names(restored)) {
            assertThat(restored.resolve(name)).hasSameBinaryContentAs(original.resolve(name));
        }
    }

    private static List<Path> names(Path directory) throws IOException {
        try (Stream<Path> files = Files.list(directory)) {
            return files.map(Path::getFileName).sorted().toList();
        }
    }

    @Test
    void userWhoInsists_isWarned() throws IOException {
        lose("t2");

        assertThat(restored("--allow-missing-keys")).contains("WARNING", "MISSING", "--principal-key t2=");
        assertThat(keyOf(T2 + "_keys")).isEqualTo("mine in t2.per");
    }

    @Test
    void databasesThatAreLeftOutOrDropped_getTheServersKey() throws IOException {
        lose("t1", "t2");

        assertThat(restored("--database", "postgres"))
                .contains("database t2 is left out")
                .doesNotContain("WARNING");

        assertThat(keyOf(T2 + "_keys")).isEqualTo("first in first.per").isEqualTo(keyOf(T1 + "_keys"));
        assertThat(keyFiles().relationKeys(T2).orElseThrow().entries())
                .as("replay must encrypt their pages")
                .isNotEmpty();
    }

    @Test
    void tenantThatIsDroppedBeforeTheTarget_needsNoKey_butOneThatIsNotDoes() throws IOException {
        lose("t1");

        assertThat(restore("--name", "between", "--dry-run").code()).isEqualTo(5);
        assertThat(restored()).contains("is dropped before the target");
    }

    @Test
    void keyRingThatOnlyTidemarkFinds_isAWarning_andThePrintedCommandTellsTheServer() throws IOException {
        Files.move(directory.resolve("t2.per"), directory.resolve("elsewhere.per"));
        cluster.set("keys.provider.moved.file=" + directory.resolve("elsewhere.per"));
        cluster.set("cluster.prod.tde.providers.own=moved");

        String plan = restored("--dry-run");
        printed(plan);
        assertThat(copy).as("the offered command is a dry run too").doesNotExist();
        printed(plan.replace(" --dry-run", ""));

        assertThat(keyOf(T2 + "_keys")).isEqualTo("mine in elsewhere.per");
        assertThat(keyOf(T1 + "_keys")).isEqualTo("mine in t1.per");
    }

    @Test
    void moveToAes256_namesThePrincipalKeysOf128Bits() {
        assertThat(restored("--dry-run", "--new-internal-keys", "--cipher", "aes-256"))
                .containsPattern("principal keys have 128 bits.*\"second\" of ring")
                .doesNotContainPattern("principal keys have 128 bits.*\"first\"");
        assertThat(restored("--dry-run")).doesNotContain("128 bits");
    }

    @Test
    void mistakesInTheKeyOfADatabase_areNamed() {
        assertThat(restore("--principal-key", "t3=other:elsewhere").said())
                .contains("no such database", "there are: postgres, t2");
        assertThat(restore("--principal-key", "t2=other:a", "--principal-key", "t2=other:b")
                        .said())
                .contains("twice for database t2");
        assertThat(restore("--principal-key", "t2=elsewhere").said()).contains("expected PROVIDER:NAME");
        assertThat(copy).doesNotExist();
    }
}
