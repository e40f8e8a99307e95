package io.tidemark.pipeline.cli.keys;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import io.tidemark.crypto.tde.TdeSet;
import io.tidemark.pipeline.base.config.RepositoryPlace;
import io.tidemark.pipeline.base.config.RepositorySettings;
import io.tidemark.pipeline.base.config.Requirement;
import io.tidemark.pipeline.base.failure.StoreFailed;
import io.tidemark.pipeline.base.hint.ClusterHints;
import io.tidemark.pipeline.cli.command.ExitCode;
import io.tidemark.pipeline.repository.catalog.layout.CaptureName;
import io.tidemark.pipeline.repository.catalog.layout.Node;
import io.tidemark.pipeline.repository.catalog.manifest.FileState;
import io.tidemark.pipeline.repository.catalog.production.Production;
import io.tidemark.pipeline.repository.json.Json;
import io.tidemark.pipeline.search.keys.AuditedRepository;
import io.tidemark.pipeline.search.keys.KeyName;
import io.tidemark.pipeline.search.keys.PlantedRepository;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * What {@code keys audit} tells people and scripts before a principal key is destroyed. A wrong answer would make backups
 * unreadable.
 */
final class KeysAuditTextTest {
    private static final Node NODE = new Node("db1-0a1b2c");
    private static final String DAY = "2026-12-01T00:00:00Z";
    private static final TdeSet SET = TdeSet.bundled("aes256");

    @TempDir
    Path directory;

    @Test
    void text_ifInternalKeysAreKept_beginsWithTheFactThatNothingIsLost() {
        try (PlantedRepository planted = new PlantedRepository(directory)) {
            CaptureName capture = planted.capture(SET, NODE, DAY, 0, 1);
            planted.backup("20261201T020000Z-0a1b2c", 2, 3, capture, FileState.OPENED);
            planted.wal(3, DAY, "[]");

            List<String> lines = lines(planted, null);

            assertThat(lines.get(0)).contains("does NOT make backups unreadable");
            assertThat(lines.get(1)).contains("do not destroy one unless you must");
            assertThat(lines)
                    .contains(
                            "    captures  1 of node db1-0a1b2c, all were read and open, internal keys kept",
                            "    backup    20261201T020000Z-0a1b2c  a restore needs lab:fxaes256-default, lab:fxaes256-server, or --principal-key")
                    .anyMatch(line -> line.startsWith("    key       lab:fxaes256-server  file, check value "));
            assertThat(code(planted, null)).isEqualTo(ExitCode.DONE);
        }
    }

    @Test
    void text_ofAKeyThatIsInUseAndOpensWal_namesBothAndWarnsAgainstDestroyingIt() {
        try (PlantedRepository planted = new PlantedRepository(directory)) {
            CaptureName capture = planted.capture(SET, NODE, DAY, 1);
            planted.asFound(3, NODE, capture, DAY);

            List<String> lines = lines(planted, "fxaes256-server");

            assertThat(lines.get(0)).contains("except for what is still encrypted by pg_tde");
            assertThat(lines)
                    .anyMatch(line -> line.contains("AT RISK   WAL 000000010000000000000003 to"))
                    .anyMatch(line -> line.contains("IN USE    by node db1-0a1b2c for wal_keys"))
                    .last()
                    .asString()
                    .startsWith("do NOT destroy \"fxaes256-server\"");
            assertThat(code(planted, "fxaes256-server")).isEqualTo(ExitCode.REFUSED);
            JsonObject json = JsonParser.parseString(
                            Json.of(AuditReport.of(look(planted), new KeyName("fxaes256-server"), List.of())))
                    .getAsJsonObject();
            JsonObject destroying =
                    json.getAsJsonArray("systems").get(0).getAsJsonObject().getAsJsonObject("destroying");
            assertThat(destroying.get("safe").getAsBoolean()).isFalse();
            assertThat(destroying.getAsJsonArray("wal")).hasSize(1);
        }
    }

    @Test
    void code_ofAnUnknownName_isNotThatOfASafeKey() {
        try (PlantedRepository planted = new PlantedRepository(directory)) {
            planted.capture(SET, NODE, DAY, 0, 1);

            assertThat(code(planted, "fxaes256-sever")).isEqualTo(ExitCode.USAGE);
            assertThat(lines(planted, "fxaes256-sever")).last().asString().contains("nothing here names");
        }
    }

    @Test
    void code_ifARepositoryCannotBeRead_isNeverThatOfASafeKey() {
        AuditedRepository away = new AuditedRepository(
                settings(),
                "/away",
                ClusterHints.NONE,
                Production.NONE,
                List.of(),
                new StoreFailed("it is away"),
                null);

        assertThat(KeysAuditCommand.code(List.of(away), new KeyName("any"), List.of()))
                .isEqualTo(ExitCode.STORE);
        assertThat(new KeysAuditText(List.of(away), new KeyName("any"), List.of()).lines())
                .contains("  it is away")
                .last()
                .asString()
                .startsWith("do NOT destroy");
    }

    private static ExitCode code(PlantedRepository planted, @Nullable String key) {
        return KeysAuditCommand.code(List.of(look(planted)), key == null ? null : new KeyName(key), List.of());
    }

    private static List<String> lines(PlantedRepository planted, @Nullable String key) {
        return new KeysAuditText(List.of(look(planted)), key == null ? null : new KeyName(key), List.of()).lines();
    }

    private static AuditedRepository look(PlantedRepository planted) {
        return new AuditedRepository(
                settings(), "/backup/tidemark/prod", ClusterHints.NONE, Production.NONE, planted.audit(), null, null);
    }

    private static RepositorySettings settings() {
        return new RepositorySettings(
                "local", new RepositoryPlace.Directory(Path.of("/backup/tidemark")), Requirement.REQUIRED);
    }
}
