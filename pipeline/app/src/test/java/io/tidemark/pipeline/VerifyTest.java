package io.tidemark.pipeline;

import static io.tidemark.pipeline.RecordedCluster.file;
import static io.tidemark.pipeline.RecordedCluster.segment;
import static io.tidemark.pipeline.RecordedCluster.write;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import io.tidemark.pipeline.RecordedCluster.Ended;
import io.tidemark.pipeline.base.event.Progress;
import io.tidemark.pipeline.demo.scratch.ScratchDirectory;
import io.tidemark.pipeline.maintenance.copy.Share;
import io.tidemark.pipeline.maintenance.verify.VerifyOperation;
import io.tidemark.pipeline.maintenance.verify.VerifyReport;
import io.tidemark.pipeline.maintenance.verify.VerifyRequest;
import io.tidemark.pipeline.repository.catalog.testing.Harm;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * {@code verify}, and what the other commands make of its findings, on a recorded cluster with pg_tde and two repositories. The
 * backup {@code early} is from before pg_tde was loaded. {@code last} builds on it. Segment C was archived
 * without its key, and timeline 2 comes after it.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("slow")
final class VerifyTest {
    private RecordedCluster cluster;
    private Path directory;
    private Path local;
    private String early;

    private String last;
    private int copies;

    @BeforeAll
    void fill(@TempDir Path scratch) throws IOException {
        directory = scratch;
        cluster = new RecordedCluster(directory);
        local = directory.resolve("repository");
        cluster.set("repository.second.directory=" + Files.createDirectory(directory.resolve("second")));
        cluster.must("init", "--without-recovery-key");
        early = label(cluster.at("before").backup());
        cluster.at("keys").archive("89");
        last = label(cluster.backup());
        cluster.at("crashed").archive("AB");
        cluster.leave("C");
        cluster.loseKeyRing();
        cluster.push(segment('C'));
        cluster.bringKeyRing();
        cluster.at("rekeyed");
        write(cluster.data.resolve("pg_wal/00000002.history"), file("wal/00000002.history"));
        cluster.push("00000002.history");
        for (String name : List.of("00000002000000000000000D", "00000002000000000000000E")) {
            cluster.leave(name, "other.per");
            cluster.push(name);
        }
        cluster.at("keys");
        copy(local, directory.resolve("repository.sound"));
        copy(directory.resolve("second"), directory.resolve("second.sound"));
    }

    @BeforeEach
    void soundAgain() throws IOException {
        for (String name : List.of("repository", "second")) {
            ScratchDirectory.delete(directory.resolve(name));
            copy(directory.resolve(name + ".sound"), directory.resolve(name));
        }
    }

    private static void copy(Path from, Path to) throws IOException {
        try (Stream<Path> all = Files.walk(from)) {
            for (Path path : all.toList()) {
                Files.copy(path, to.resolve(from.relativize(path)), StandardCopyOption.COPY_ATTRIBUTES);
            }
        }
    }

    private static String label(Ended backup) {
        return Pattern.compile("backup ([0-9]{8}T\\S+)")
                .matcher(backup.said())
                .results()
                .findFirst()
                .orElseThrow()
                .group(1);
    }

    private List<Path> objects(String pattern) throws IOException {
        try (Stream<Path> all = Files.walk(local)) {
            return all.filter(Files::isRegularFile)
                    .filter(file ->
                            Pattern.compile(pattern).matcher(file.toString()).find())
                    .sorted()
                    .toList();
        }
    }

    private Path object(String pattern) throws IOException {
        return objects(pattern).get(0);
    }

    private void harm(Harm harm, String pattern) throws IOException {
        harm.to(object(pattern), object("/intent/0"));
    }

    private static JsonObject system(Ended ended) {
        return JsonParser.parseString(ended.said()
                        .lines()
                        .filter(line -> line.startsWith("{"))
                        .findFirst()
                        .orElseThrow(() -> new AssertionError(ended.said())))
                .getAsJsonObject()
                .getAsJsonArray("systems")
                .get(0)
                .getAsJsonObject();
    }

    private Ended run(String command, String... more) {
        return cluster.run(Stream.concat(Stream.of(command, "--repository", "local"), Stream.of(more))
                .toArray(String[]::new));
    }

    private JsonObject verified(int code, String... more) {
        Ended ended = run(
                "verify", Stream.concat(Stream.of("--json"), Stream.of(more)).toArray(String[]::new));
        assertThat(ended.code()).as(ended.said()).isEqualTo(code);
        return system(ended);
    }

    private JsonObject info() {
        return system(run("info", "--json"));
    }

    private static List<String> texts(JsonObject json, String list) {
        return json.getAsJsonArray(list).asList().stream()
                .map(one ->
                        one.isJsonObject() ? one.getAsJsonObject().get("object").getAsString() : one.getAsString())
                .toList();
    }

    private Ended restore(String... more) {
        return run(
                "restore",
                Stream.concat(
                                Stream.of(
                                        "--to",
                                        directory.resolve("copy" + ++copies).toString()),
                                Stream.of(more))
                        .toArray(String[]::new));
    }

    @Test
    void soundRepository_isSound_andNothingIsRemembered() throws IOException {
        Ended ended = cluster.must("verify");

        assertThat(ended.said())
                .contains("repository \"local\"", "repository \"second\"", "2 manifests", "sound")
                .doesNotContain("NOT", "DAMAGED");
        assertThat(objects("/damage/")).isEmpty();
        assertThat(objects(segment('C') + ".tde.")).hasSize(1);
        assertThat(cluster.must("verify", "--quiet").said()).isEmpty();
    }

    /** Each kind of object, with the backups that need it. */
    Stream<Arguments> harms() throws IOException {
        String capture = object("/tde-keys/").getFileName().toString();
        return Stream.of(
                        Arguments.of("/" + last + "/manifest", List.of(last)),
                        Arguments.of("/" + last + "/pack/", List.of(last)),
                        Arguments.of("/tde/.*" + capture, null),
                        Arguments.of("/" + segment('B') + "$", List.of()),
                        Arguments.of("/" + segment('C') + ".tde.", List.of()),
                        Arguments.of("/00000002.history", List.of()))
                .flatMap(
                        kind -> Stream.of(Harm.values()).map(harm -> Arguments.of(harm, kind.get()[0], kind.get()[1])));
    }

    @ParameterizedTest
    @MethodSource("harms")
    void harm_isFound_remembered_andRepaired(Harm harm, String pattern, @Nullable List<String> backups)
            throws IOException {
        Path object = object(pattern);
        String file = object.getFileName().toString().replaceFirst("\\.tde\\..*", "");
        harm(harm, pattern);
        byte[] harmed = Files.exists(object) ? Files.readAllBytes(object) : null;

        JsonObject found = verified(4);

        assertThat(texts(found, "damage")).singleElement().asString().contains(file);
        assertThat(found.toString())
                .contains(harm == Harm.DELETED ? "missing" : "corrupt")
                .doesNotContain("key opens", "none of the");
        if (backups != null) {
            assertThat(texts(found, "damagedBackups")).isEqualTo(backups);
        }
        assertThat(objects("/damage/")).hasSize(1);

        assertThat(texts(verified(0, "--repair"), "repaired"))
                .singleElement()
                .asString()
                .contains(file, "second");

        if (harmed != null) {
            assertThat(object).as("nothing is overwritten").hasBinaryContent(harmed);
        }
        Ended restored = restore("--backup", last);
        assertThat(restored.code()).as(restored.said()).isZero();
        assertThat(restored.said()).doesNotContain("damaged");
    }

    @ParameterizedTest
    @EnumSource(Harm.class)
    void harmedKeys_areAttributedToTheBackupsThatNameThem(Harm harm) throws IOException {
        for (Path keys : objects("/tde-keys/")) {
            harm.to(keys, object("/intent/0"));
        }
        assertThat(texts(verified(4), "damagedBackups")).containsExactly(last);
        assertThat(texts(verified(0, "--repair"), "damage")).isEmpty();
    }

    @Test
    void deletedKeys_costNoLaterBackup() throws IOException {
        for (Path keys : objects("/tde-keys/")) {
            Files.delete(keys);
        }
        verified(4);

        String next = label(cluster.backup());

        assertThat(verified(0, "--backup", next).getAsJsonArray("damage")).isEmpty();
    }

    @Test
    void sharedPack_isAttributedToEachBackupThatNeedsIt_andTheNextBackupDoesWithoutIt() throws IOException {
        harm(Harm.SWAPPED, "/" + early + "/pack/");

        JsonObject found = verified(4);
        assertThat(texts(found, "damagedBackups")).containsExactlyInAnyOrder(early, last);
        assertThat(found.getAsJsonArray("lost")
                        .get(0)
                        .getAsJsonObject()
                        .get("until")
                        .isJsonNull())
                .isTrue();
        assertThat(info().get("recoverableFrom").isJsonNull()).isTrue();
        assertThat(run("timeline").said()).contains("cannot be restored");

        String next = label(cluster.backup());

        assertThat(verified(0, "--backup", next).getAsJsonArray("damage")).isEmpty();
        assertThat(restore().said()).contains("backup      " + next, "restored ");
        assertThat(texts(verified(4), "damagedBackups")).doesNotContain(next);
    }

    /** Nobody has run verify. This is how every backup was lost, while each command ended with 0. */
    @Test
    void backup_readsBackWhatItBuildsOn_andRecordsTheDamage() throws IOException {
        harm(Harm.FLIPPED_BIT, "/" + last + "/pack/");

        String next = label(cluster.backup());

        assertThat(texts(info(), "damage")).singleElement().asString().contains(last + "/pack/");
        assertThat(verified(0, "--backup", next).getAsJsonArray("damage")).isEmpty();
    }

    @Test
    void restore_thatMeetsDamage_recordsIt_andTheNextPlanAvoidsIt() throws IOException {
        harm(Harm.SWAPPED, "/" + last + "/pack/");
        assertThat(restore("--dry-run").code()).isEqualTo(4);
        assertThat(objects("/damage/")).as("records of a dry run").isEmpty();

        assertThat(restore().code()).isEqualTo(4);
        Ended again = restore();

        assertThat(again.code()).as(again.said()).isZero();
        assertThat(again.said()).contains("backup      " + early, "backup " + last + " is damaged");
        assertThat(restore("--immediate").code())
                .as("an earlier backup would have other rows")
                .isEqualTo(4);
    }

    @Test
    void corruptWal_endsTheRecoverableTime_andIsRefusedByAPlan_unlessAnotherRepositoryHasIt() throws IOException {
        String from = info().get("recoverableFrom").getAsString();
        harm(Harm.FLIPPED_BIT, "/" + segment('9') + "$");

        assertThat(verified(4).getAsJsonArray("lost")).hasSize(1);

        assertThat(info().get("recoverableFrom").getAsString()).isGreaterThan(from);
        assertThat(run("timeline").said()).contains("WAL is damaged: " + segment('9'));
        assertThat(restore("--backup", early).code()).isEqualTo(4);
        cluster.must(
                "restore",
                "--backup",
                early,
                "--to",
                directory.resolve("from-both").toString());
    }

    @Test
    void recordOfDamage_thatIsOutOfDate_refusesNoRestore_andIsSupersededByTheNextRun() throws IOException {
        harm(Harm.FLIPPED_BIT, "/" + segment('B') + "$");
        harm(Harm.FLIPPED_BIT, "/" + early + "/pack/");
        verified(4);
        for (Path object : List.of(object("/wal/.*" + segment('B') + "$"), object("/" + early + "/pack/"))) {
            Files.copy(
                    directory.resolve("repository.sound").resolve(local.relativize(object)),
                    object,
                    StandardCopyOption.REPLACE_EXISTING);
        }

        assertThat(restore("--backup", early).code()).isZero();
        verified(0);
        assertThat(texts(info(), "damage")).isEmpty();
    }

    @Test
    void expire_keepsTheLastSoundBackup() throws IOException {
        harm(Harm.SWAPPED, "/" + last + "/pack/");
        verified(4);

        Ended expired = run(
                "expire", "--set", "cluster.prod.retention.keep-last=1", "--set", "cluster.prod.retention.grace=0s");

        assertThat(expired.code()).as(expired.said()).isZero();
        assertThat(objects("/manifest$")).hasSize(2);
        assertThat(restore().said()).contains("backup      " + early, "restored ");
    }

    @Test
    void walThatVanishesFromTheEnd_isMissed_becauseItWasVerified() throws IOException {
        verified(0);
        harm(Harm.DELETED, "/00000002000000000000000E$");

        assertThat(texts(verified(4), "damage")).singleElement().asString().endsWith("00000002000000000000000E");
        verified(0, "--repair");
    }

    @Test
    void fourShards_readEachObjectOnce_andOneOfThemFindsTheDamage() throws IOException {
        JsonObject whole = verified(0);
        harm(Harm.FLIPPED_BIT, "/" + early + "/pack/");
        long objects = 0;
        int damaged = 0;

        for (int shard = 1; shard <= 4; shard++) {
            Ended ended = run("verify", "--json", "--shard", shard + "/4");
            objects += system(ended).get("objects").getAsLong();
            damaged += ended.code() == 4 ? 1 : 0;
            for (Path record : objects("/damage/")) {
                Files.delete(record);
            }
        }

        assertThat(objects).isEqualTo(whole.get("objects").getAsLong());
        assertThat(damaged).isEqualTo(1);
    }

    @Test
    void runsWithoutTime_comeRound() throws IOException {
        harm(Harm.FLIPPED_BIT, "/00000002000000000000000E$");
        VerifyOperation.Options options = new VerifyOperation.Options(
                null, null, Duration.ZERO, Share.WHOLE, VerifyOperation.Repairing.NO, VerifyRequest.Digests.SAMPLED);
        int runs = 0;
        VerifyReport report;

        do {
            report = cluster.with(context -> new VerifyOperation(context.site(), context.cluster())
                            .run(context.configuration().repositories(List.of("local")), options, Progress.silent()))
                    .get(0)
                    .systems()
                    .get(0);
            assertThat(report.left()).isPositive();
            assertThat(++runs).isLessThan(20);
        } while (report.damage().isEmpty());

        assertThat(runs).as("the newest WAL comes last").isGreaterThan(5);
    }

    @Test
    void missingKeyOfPgTde_isNoDamage(@TempDir Path scratch) throws IOException {
        RecordedCluster keyless = new RecordedCluster(scratch);
        keyless.set("cluster.prod.tde.keep-internal-keys=false");
        keyless.must("init", "--without-recovery-key");
        keyless.at("keys").archive("89");
        keyless.backup();
        keyless.at("crashed").archive("AB");
        keyless.leave("C");
        keyless.loseKeyRing();
        keyless.push(segment('C'));

        Ended ended = keyless.run("verify", "--json");

        assertThat(ended.code()).as(ended.said()).isEqualTo(5);
        assertThat(texts(system(ended), "notChecked")).hasSize(1);
        assertThat(texts(system(ended), "damage")).isEmpty();
        try (Stream<Path> all = Files.walk(scratch.resolve("repository"))) {
            assertThat(all).noneMatch(file -> file.toString().contains("/damage/"));
        }
    }

    /** Such pages, as those of a backup without pg_tde's key, are expanded in pieces that end anywhere. */
    @Test
    void pagesThatDoNotCompress_areNoDamage(@TempDir Path scratch) throws IOException {
        RecordedCluster noisy = new RecordedCluster(scratch);
        noisy.must("init", "--without-recovery-key");
        noisy.at("keys").archive("89");
        byte[] noise = new byte[2 << 20];
        new Random(9402).nextBytes(noise);
        write(noisy.data.resolve("noise"), noise);
        noisy.backup();
        noise[100 * 8192]++;
        write(noisy.data.resolve("noise"), noise);
        noisy.later(Duration.ofMinutes(1));
        noisy.backup();

        Ended ended = noisy.run("verify");

        assertThat(ended.code()).as(ended.said()).isZero();
    }

    @Test
    void copy_takesARepairedObject_andEndsWith0() throws IOException {
        harm(Harm.CUT, "/" + last + "/pack/");
        verified(0, "--repair");
        Path lost = directory.resolve("second").resolve(local.relativize(object("/" + last + "/pack/")));

        cluster.must("copy", "--to", "local");
        Files.delete(lost);
        cluster.must("copy", "--to", "second");

        assertThat(lost).exists();
        cluster.must("verify");
    }

    @Test
    void mistakes_areRefusedWithAHint() {
        assertThat(run("verify", "--shard", "5/4").code()).isEqualTo(2);
        assertThat(run("verify", "--max-time", "soon").said()).contains("--max-time 'soon'");
        assertThat(run("verify", "--backup", "20200101T000000Z-000000").said()).contains("no repository has a backup");
    }
}
