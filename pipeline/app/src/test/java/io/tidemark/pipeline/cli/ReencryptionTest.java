package io.tidemark.pipeline.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.withinPercentage;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import io.tidemark.pipeline.cli.TestCommands.Ended;
import io.tidemark.pipeline.demo.scratch.ScratchDirectory;
import io.tidemark.pipeline.repository.catalog.testing.Harm;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Re-encrypts the repositories of released versions. The last of them has three backups in one chain, a hold, two timelines and a rotated keyset. */
@Tag("slow")
final class ReencryptionTest {
    private static final String FULL = "20261226T073220Z-9d289d";
    private static final String SECOND = "20261226T073320Z-eb45bc";
    private static final String THIRD = "20261226T073406Z-00224f";
    private static final String LAST_SEGMENT = "000000020000000000000019";

    @TempDir
    Path directory;

    private ReleasedRepository site;

    private void install(String release) throws IOException {
        site = new ReleasedRepository(directory, release);
        Files.createDirectory(directory.resolve("new"));
        site.keyFile("new.key", "17");
        configure(yaml -> yaml);
    }

    private void configure(UnaryOperator<String> change) throws IOException {
        Files.writeString(
                directory.resolve("new.yaml"),
                change.apply(Files.readString(directory.resolve("tidemark.yaml"))
                        .replace("/main", "/new")
                        .replace("box.key", "new.key")));
    }

    private Ended reencrypt(int code, String options) {
        return site.run(code, "reencrypt --to-config new.yaml --without-recovery-key " + options);
    }

    private Ended inNew(int code, String command) {
        return site.runWith("new.yaml", code, command);
    }

    private void requireSameFiles(String label) throws IOException {
        assertThat(site.restored("new.yaml", label))
                .isEqualTo(site.restored("tidemark.yaml", label + " --despite-notice"));
    }

    private static JsonObject system(Ended info) {
        return JsonParser.parseString(info.out())
                .getAsJsonObject()
                .getAsJsonArray("systems")
                .get(0)
                .getAsJsonObject();
    }

    @ParameterizedTest
    @ValueSource(strings = {"d375eec", "1568e9f", "63d54a3"})
    void wholeHistory_restoresAsBefore_withItsTimes_andTheSourceOnlyGetsANotice(String release) throws IOException {
        install(release);
        String source = ReleasedRepository.digest(directory.resolve("main"));

        assertThat(reencrypt(0, "--finish").out()).contains("Tidemark recovery sheet", "root: ", "--full");

        Files.delete(site.object("main", "/keys/notice"));

        assertThat(ReleasedRepository.digest(directory.resolve("main"))).isEqualTo(source);
        assertThat(site.objects("new", "/index/(?!sheet/)")).isEmpty();
        assertThat(system(inNew(0, "info --json")).toString().replaceAll("Bytes\":\\d+|/new", ""))
                .isEqualTo(system(site.run(0, "info --json")).toString().replaceAll("Bytes\":\\d+|/main", ""));
        inNew(0, "verify --deep");
        for (Path manifest : site.objects("main", "/manifest")) {
            requireSameFiles(manifest.getParent().getFileName().toString());
        }
        inNew(5, "info --set keys.provider.box.file=box.key");
    }

    @Test
    void oldKeyset_opensNoNewObject_andDigestsInNamesAreNew() throws IOException {
        install("63d54a3");
        reencrypt(0, "--finish");
        assertThat(site.object("new", "partial").getFileName())
                .isNotEqualTo(site.object("main", "partial").getFileName());

        for (Path object : site.objects("new", "/(wal|backup|hold)/")) {
            Files.copy(
                    object,
                    directory.resolve("main").resolve(directory.resolve("new").relativize(object)),
                    StandardCopyOption.REPLACE_EXISTING);
        }
        Files.delete(site.object("main", "partial.71b08437176c0bef"));

        JsonObject history = JsonParser.parseString(
                        site.run(0, "keys audit --json").out())
                .getAsJsonObject()
                .getAsJsonObject("history");
        assertThat(history.getAsJsonArray("encryptionKeys"))
                .hasSize(2)
                .allSatisfy(key -> assertThat(key.toString()).contains("\"backups\":[],\"wal\":[]"));
    }

    @Test
    void unfinishedRepository_restoresNothing_neverSaysAbsent_andInitDoesNotFinishIt() throws IOException {
        install("63d54a3");
        site.run(0, "restore --to data");

        assertThat(reencrypt(0, "").out()).contains("NOT FINISHED", "--finish").doesNotContain("recovery sheet");

        for (String command : List.of(
                "restore --to copy", "init --without-recovery-key --new-root", "keys rotate --without-recovery-key")) {
            assertThat(inNew(6, command).err()).as(command).contains("re-encryption is not finished");
        }
        assertThat(site.fetch("new.yaml", "00000002000000000000001A")).isEqualTo(205);
        reencrypt(0, "--finish");
        assertThat(site.fetch("new.yaml", "00000002000000000000001A")).isEqualTo(1);
    }

    /** A kill leaves whole objects only, so each of these states can follow one. */
    @ParameterizedTest
    @ValueSource(
            strings = {
                "/index/|/manifest",
                "/index/|/manifest|/pack/0[23]",
                "/manifest|/pack/03|/wal/00000002",
                "/index/|/backup/|/wal/|/keys/0"
            })
    void interruptedRun_isContinued(String notWrittenYet) throws IOException {
        install("63d54a3");
        reencrypt(0, "");
        site.objects("new", notWrittenYet).forEach(ScratchDirectory::delete);

        reencrypt(0, "--finish");

        inNew(0, "verify --deep");
        requireSameFiles(THIRD);
    }

    @Test
    void laterPass_readsNoPackAgain_andFollowsAReleaseAndAnExpiry() throws IOException {
        install("63d54a3");
        Path third = site.object("main", THIRD + "/manifest").getParent();
        Path aside = Files.move(third, directory.resolve("aside"));
        reencrypt(0, "");
        Files.move(aside, third);
        String expected = site.restored("tidemark.yaml", THIRD);
        site.run(0, "expire --release " + FULL);
        for (int run = 0; run < 2; run++) {
            site.run(0, "expire --set cluster.shop.retention.keep-last=1 --set cluster.shop.retention.grace=0s");
        }
        Harm.FLIPPED_BIT.to(site.object("main", FULL + "/pack"), aside);

        reencrypt(0, "--finish");

        assertThat(site.restored("new.yaml", THIRD)).isEqualTo(expected);
        assertThat(inNew(0, "info").out()).doesNotContain("held");
        inNew(0, "verify --deep");
    }

    @Test
    void incrementalBackups_stillShareTheirPacks() throws IOException {
        install("63d54a3");
        reencrypt(0, "--finish");

        assertThat(site.objects("new", "/pack/")).hasSize(3);
        assertThat(Files.size(site.object("new", FULL + "/pack")))
                .isCloseTo(Files.size(site.object("main", FULL + "/pack")), withinPercentage(2));
    }

    @ParameterizedTest
    @EnumSource(Harm.class)
    void damagedPack_isNamed_stopsOnlyItsBackups_andMayBeRepairedLater(Harm harm) throws IOException {
        install("63d54a3");
        Path pack = site.object("main", SECOND + "/pack");
        byte[] sound = Files.readAllBytes(pack);
        harm.to(pack, site.object("main", LAST_SEGMENT));

        assertThat(reencrypt(4, "--finish").out()).contains("NOT FINISHED", "NOT COPIED", SECOND + "/pack");

        assertThat(site.objects("new", FULL + "/manifest|" + LAST_SEGMENT)).hasSize(2);
        assertThat(site.objects("main", "/damage/")).isEmpty();
        Files.write(pack, sound);
        reencrypt(0, "--finish");
        requireSameFiles(THIRD);
    }

    @Test
    void acceptedDamage_staysDamage_andTheRestIsUsable() throws IOException {
        install("63d54a3");
        site.run(0, "restore --to data");
        Harm.FLIPPED_BIT.to(site.object("main", THIRD + "/pack"), directory);
        Harm.FLIPPED_BIT.to(site.object("main", LAST_SEGMENT), directory);

        assertThat(reencrypt(4, "--finish --accept-damage").out())
                .contains("can be used", THIRD + "/manifest", LAST_SEGMENT);

        assertThat(site.fetch("new.yaml", LAST_SEGMENT)).isEqualTo(205);
        assertThat(site.objects("new", THIRD + "/manifest")).isEmpty();
        requireSameFiles(SECOND);
    }

    @Test
    void repairedObjects_becomeOrdinaryOnes() throws IOException {
        install("63d54a3");
        String second = site.addSecond();
        for (String object : List.of(FULL + "/pack", THIRD + "/manifest", LAST_SEGMENT)) {
            Harm.FLIPPED_BIT.to(site.object("main", object), directory);
        }
        site.run(0, "verify --repair" + second);
        Files.delete(site.object("main", LAST_SEGMENT + "$"));

        reencrypt(0, "--finish");

        assertThat(site.objects("new", "again|/damage/")).isEmpty();
        assertThat(site.objects("new", LAST_SEGMENT)).hasSize(1);
        inNew(0, "verify --deep");
    }

    @Test
    void forgottenNode_isFound_andItsWalIsCopied() throws IOException {
        install("63d54a3");
        Path segment = site.object("main", LAST_SEGMENT);
        Path aside = Files.move(segment, directory.resolve("aside"));
        reencrypt(0, "--finish");
        Files.move(aside, segment);

        Ended compared = reencrypt(9, "");

        assertThat(compared.err()).contains("node db");
        assertThat(site.objects("new", LAST_SEGMENT)).hasSize(1);
        assertThat(reencrypt(0, "").out()).as("without a full backup").contains("do NOT delete");
    }

    @Test
    void severalRepositories_areComparedOnTheOldSide_andFilledOnTheNew() throws IOException {
        install("63d54a3");
        String second = site.addSecond();
        Path far = Files.createDirectory(directory.resolve("far"));
        configure(yaml -> yaml.replace("repository:\n", "repository:\n  other: { directory: " + far + " }\n"));
        Files.delete(site.object("main", LAST_SEGMENT));

        assertThat(reencrypt(8, "--finish" + second).err())
                .contains("lacks the commits from WAL " + LAST_SEGMENT, "copy --to main");
        inNew(6, "info --repository other");
        site.run(0, "copy --to main" + second);
        reencrypt(0, "--finish" + second);

        assertThat(site.objects("far", "/(wal|pack|hold)/")).hasSameSizeAs(site.objects("main", "/(wal|pack|hold)/"));
        inNew(0, "verify --deep");
    }

    @Test
    void export_hasOneBackupWithItsOwnWal_andItsKeyOpensNothingInTheSource() throws IOException {
        install("63d54a3");

        assertThat(reencrypt(0, "--backup " + THIRD).out())
                .contains("exported", "give this page to its receiver", "tidemark restore --config /dev/null")
                .doesNotContain("every host");

        assertThat(site.objects("new", "/backup/"))
                .allMatch(object -> object.toString().contains(THIRD));
        assertThat(site.objects("new", "/wal/"))
                .map(object -> object.getFileName().toString())
                .containsExactlyInAnyOrder(
                        "00000002.history", "000000020000000000000016", "000000020000000000000016.00000028.backup");
        assertThat(Files.size(site.object("new", "/pack/01"))).isLessThan(Files.size(site.object("main", "/pack/01")));
        requireSameFiles(THIRD);
        inNew(0, "verify --deep");
        inNew(0, "restore --to latest");
        site.run(5, "info --set keys.provider.box.file=new.key");
        assertThat(reencrypt(8, "--finish").err()).contains("begun by another run", THIRD);
    }

    @Test
    void recipientOfTheSource_isRefused_underAnotherNameAndAfterAPrune() throws IOException {
        install("63d54a3");
        site.keyFile("later.key", "42");
        String later = " --set keys.provider.later.file=later.key --set keys.recipients.0.provider=later";
        site.run(0, "keys rotate --without-recovery-key" + later);
        site.run(0, "keys prune --yes" + later);
        configure(yaml -> yaml.replace("box", "safe").replace("new.key", "box.key"));

        assertThat(reencrypt(8, later).err()).contains("--not-stolen safe");

        assertThat(site.objects("new", "")).isEmpty();
        reencrypt(0, "--not-stolen safe" + later);
    }

    @Test
    void mistakesInTheNewConfiguration_areNamed_andWriteNothing() throws IOException {
        install("63d54a3");
        configure(yaml -> yaml.replace("/new }", "/main }"));
        assertThat(reencrypt(2, "").err()).contains("both configurations name");
        configure(yaml -> yaml.replace("node: db2", "root: " + "ab".repeat(16)));
        assertThat(reencrypt(2, "").err()).contains("remove that line");
        configure(yaml -> yaml);
        assertThat(reencrypt(2, "--backup 20261226T073220Z-000000").err()).contains("no complete backup");
        assertThat(site.objects("new", "")).isEmpty();

        inNew(0, "init --without-recovery-key");
        assertThat(reencrypt(8, "").err()).contains("is not empty");
    }

    @Test
    void audit_keepsTheDates_throughAPruneAndAReencryption() throws IOException {
        install("63d54a3");
        String before = site.run(0, "keys audit").out();
        assertThat(before)
                .containsPattern(
                        "encryption key 1\n +replaced +in use from 2026-12-26T\\S+ to 2026-12-26T\\S+\n +backups +"
                                + FULL);

        site.run(0, "keys prune --yes");
        assertThat(site.run(0, "keys audit").out()).isEqualTo(before);

        reencrypt(0, "--finish");
        assertThat(inNew(0, "keys audit").out())
                .contains("to 2026-12-26T12:00:00Z", "nothing here: the repository was re-encrypted")
                .doesNotContain("encryption key 2");
    }
}
