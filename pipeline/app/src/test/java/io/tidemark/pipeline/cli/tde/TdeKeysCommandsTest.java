package io.tidemark.pipeline.cli.tde;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import io.tidemark.crypto.KeyAccess;
import io.tidemark.crypto.tde.TdeSet;
import io.tidemark.crypto.tde.keys.KeyRing;
import io.tidemark.crypto.tde.keys.KeyRingEntry;
import io.tidemark.pipeline.cli.TestCommands.Ended;
import io.tidemark.pipeline.cli.command.ExitCode;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Compares the output of {@code tde keys} and {@code tde providers} with the manifest of each set. */
final class TdeKeysCommandsTest {
    @TempDir
    Path directory;

    static List<TdeSet> sets() {
        return TdeSet.all();
    }

    @ParameterizedTest
    @MethodSource("sets")
    void keys_ofAServer_areThoseOfTheManifest_andNeverTheirBytes(TdeSet set) {
        TdeWorkplace place = new TdeWorkplace(directory, set);
        Ended ended = place.run("tde", "keys", "pg_tde", "--keyring", "keyring.per", "--json");
        Ended text = place.run("tde", "keys", "pg_tde", "--keyring", "keyring.per");

        assertThat(ended.code()).as(ended.err()).isEqualTo(ExitCode.DONE);
        assertThat(text.code()).isEqualTo(ExitCode.DONE);
        JsonObject json = JsonParser.parseString(ended.out()).getAsJsonObject();
        assertThat(list(json, "ranges"))
                .extracting(range -> text(range, "type") + " " + text(range, "timeline") + " " + text(range, "start"))
                .containsExactlyElementsOf(set.manifest("wal_ranges").stream()
                        .map(range ->
                                text(range, "type") + " " + text(range, "start_tli") + " " + text(range, "start_lsn"))
                        .toList());
        JsonObject relations = list(json, "files").stream()
                .filter(file -> text(file, "file").equals("5_keys"))
                .findFirst()
                .orElseThrow();
        assertThat(list(relations, "relations"))
                .extracting(relation -> text(relation, "relation"))
                .containsExactlyElementsOf(set.manifest("relation_keys").stream()
                        .filter(key -> text(key, "type").equals("key"))
                        .map(key -> text(key, "rel"))
                        .toList());
        assertPrincipalKeys(set, json, ended.out() + text.out());
    }

    private static void assertPrincipalKeys(TdeSet set, JsonObject json, String said) {
        try (KeyRing ring = set.keyRing()) {
            for (JsonObject file : list(json, "files")) {
                JsonObject principal = file.getAsJsonObject("principalKey");
                KeyRingEntry entry = ring.named(text(principal, "name")).get(0);
                assertThat(text(principal, "checkValue"))
                        .isEqualTo(entry.check().hex());
            }
            for (KeyRingEntry entry : ring.entries()) {
                String hex = HexFormat.of().formatHex(entry.key().copy(KeyAccess.insecure()));
                assertThat(said).doesNotContain(hex.substring(0, 16));
            }
        }
    }

    @ParameterizedTest
    @MethodSource("sets")
    void providers_ofAServer_haveTheirOptionsAndTheKeysInUse(TdeSet set) {
        TdeWorkplace place = new TdeWorkplace(directory, set);
        Ended ended = place.run("tde", "providers", "pg_tde", "--keyring", "keyring.per", "--json");

        assertThat(ended.code()).as(ended.err()).isEqualTo(ExitCode.DONE);
        List<JsonObject> providers = list(JsonParser.parseString(ended.out()).getAsJsonObject(), "providers");
        assertThat(providers).singleElement().satisfies(provider -> {
            assertThat(text(provider, "type")).isEqualTo("file");
            assertThat(text(provider.getAsJsonObject("options"), "path")).contains("keyring");
            assertThat(set.manifest("principal_keys"))
                    .extracting(key -> text(key, "name"))
                    .containsAll(provider.getAsJsonArray("keys").asList().stream()
                            .map(JsonElement::getAsString)
                            .toList());
        });
        assertThat(place.run("tde", "providers", "pg_tde", "--keyring", "lab=keyring.per")
                        .out())
                .contains("lab", "global", "path=");
    }

    @Test
    void keys_withoutTheirPrincipalKey_areListedAndEndWithFive() throws IOException {
        TdeWorkplace place = new TdeWorkplace(directory, TdeSet.bundled("basic"));
        place.put("other.per", TdeSet.bundled("aes256").file("keyring.per"));

        Ended ended = place.run("tde", "keys", "pg_tde", "--keyring", "other.per");

        assertThat(ended.code()).isEqualTo(ExitCode.KEYS);
        assertThat(ended.out()).contains("basic-server-2", "not decrypted", "00000001:0/900000  encrypted");
    }

    @Test
    void keys_ofADamagedFile_endInFour() throws IOException {
        TdeWorkplace place = new TdeWorkplace(directory, TdeSet.bundled("basic"));
        byte[] cut = place.get("pg_tde/wal_keys");
        place.put("pg_tde/wal_keys", Arrays.copyOf(cut, cut.length - 1));

        Ended ended = place.run("tde", "keys", "pg_tde", "--keyring", "keyring.per");

        assertThat(ended.code()).isEqualTo(ExitCode.INTEGRITY);
        assertThat(ended.out()).contains("damaged: pg_tde/wal_keys", "at byte", "12 relations");
        assertThat(place.run("tde", "keys", "none").code()).isEqualTo(ExitCode.KEYS);
    }

    @Test
    void keys_ofWhichOneIsDamaged_areListed_andItsRelationIsNamed() throws IOException {
        TdeWorkplace place = new TdeWorkplace(directory, TdeSet.bundled("basic"));
        byte[] keys = place.get("pg_tde/5_keys");
        int entry = (int) TdeSet.bundled("basic")
                .relationKeys()
                .find(1663, 16445)
                .orElseThrow()
                .offset();
        keys[entry + 70] ^= 1;
        place.put("pg_tde/5_keys", keys);

        Ended ended = place.run("tde", "keys", "pg_tde", "--keyring", "keyring.per");

        assertThat(ended.code()).isEqualTo(ExitCode.INTEGRITY);
        assertThat(ended.out())
                .contains("12 relations", "4 ranges of WAL")
                .contains("damaged: pg_tde/5_keys: the key of relation base/5/16445 is damaged");
    }

    @Test
    void keys_ofANewerPgTde_endInThree_besideThoseThatAreKnown() throws IOException {
        TdeWorkplace place = new TdeWorkplace(directory, TdeSet.bundled("basic"));
        byte[] newer = place.get("pg_tde/wal_keys");
        newer[3] = 9;
        place.put("pg_tde/wal_keys", newer);

        Ended ended = place.run("tde", "keys", "pg_tde", "--keyring", "keyring.per");

        assertThat(ended.code()).isEqualTo(ExitCode.NOT_IN_THIS_VERSION);
        assertThat(ended.out()).contains("12 relations", "WEK version 9 is not known");
    }

    @Test
    void standIns_thatContradictOrAreEmpty_areRefused() {
        TdeWorkplace place = new TdeWorkplace(directory, TdeSet.bundled("basic"));
        assertThat(place.run("tde", "keys", "pg_tde", "--keyring", "a", "--keyring", "b")
                        .code())
                .isEqualTo(ExitCode.USAGE);
        assertThat(place.run("tde", "keys", "pg_tde", "--key-provider", "lab").code())
                .isEqualTo(ExitCode.USAGE);
        assertThat(place.run("tde", "keys", "pg_tde", "--key-provider", "lab=nobody")
                        .err())
                .contains("nobody");
    }

    private static List<JsonObject> list(JsonObject json, String name) {
        return json.getAsJsonArray(name).asList().stream()
                .map(JsonElement::getAsJsonObject)
                .toList();
    }

    private static String text(JsonObject json, String name) {
        return json.get(name).getAsString();
    }
}
