package io.tidemark.pipeline.cli.info;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import io.tidemark.crypto.tde.TdeSet;
import io.tidemark.pipeline.base.config.RepositoryPlace;
import io.tidemark.pipeline.base.config.RepositorySettings;
import io.tidemark.pipeline.base.config.Requirement;
import io.tidemark.pipeline.base.hint.ClusterHints;
import io.tidemark.pipeline.check.InfoOperation.Contents;
import io.tidemark.pipeline.repository.catalog.layout.CaptureName;
import io.tidemark.pipeline.repository.catalog.layout.Node;
import io.tidemark.pipeline.repository.catalog.manifest.FileState;
import io.tidemark.pipeline.repository.catalog.production.Production;
import io.tidemark.pipeline.repository.catalog.rehearsal.Rehearsals;
import io.tidemark.pipeline.repository.json.Json;
import io.tidemark.pipeline.search.Answer;
import io.tidemark.pipeline.search.keys.PlantedRepository;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * What {@code info} shows about a cluster that pg_tde encrypts: WAL that must still be converted, and the keys that this needs.
 */
final class InfoOfEncryptedWalTest {
    private static final Node PRIMARY = new Node("db1-0a1b2c");
    private static final Node STANDBY = new Node("db2-0a1b2c");
    private static final String BACKUP = "20261201T020000Z-0a1b2c";
    private static final String DAY = "2026-12-01T00:00:00Z";
    private static final String OUTAGE = "2026-12-02T00:00:00Z";
    private static final TdeSet SET = TdeSet.bundled("aes256");

    private PlantedRepository planted;

    @BeforeEach
    void open(@TempDir Path directory) {
        planted = new PlantedRepository(directory);
    }

    @AfterEach
    void close() {
        planted.close();
    }

    @Test
    void segmentsArchivedDuringAnOutage_areListed_untilTheyAreConverted() {
        CaptureName capture = planted.capture(SET, PRIMARY, DAY, 0, 1);
        planted.wal(2, DAY, "[]");
        planted.asFound(3, PRIMARY, capture, OUTAGE);
        planted.asFound(3, STANDBY, capture, OUTAGE);
        planted.asFound(4, PRIMARY, capture, OUTAGE);

        assertThat(text()).contains("      also    2 segments still encrypted by pg_tde");
        assertThat(timeline().get("asFound").getAsInt()).isEqualTo(2);

        planted.wal(3, OUTAGE, "[]");
        planted.wal(4, OUTAGE, "[]");
        assertThat(text()).noneMatch(line -> line.contains("still encrypted"));
        assertThat(timeline().get("asFound").getAsInt()).isZero();
        assertThat(timeline().get("segments").getAsInt()).isEqualTo(3);
    }

    @Test
    void json_ifTheServersKeyIsMissing_namesItForTheseSegmentsOnly() {
        CaptureName capture = planted.capture(SET, PRIMARY, DAY, 1);
        planted.backup(BACKUP, 1, 2, capture, FileState.OPENED);
        planted.wal(1, DAY, "[]");
        planted.wal(2, DAY, "[]");
        planted.asFound(3, PRIMARY, capture, OUTAGE);

        JsonObject stretch = only(timeline().get("pgTde"));

        assertThat(stretch.get("first").getAsString()).isEqualTo("000000010000000000000003");
        assertThat(stretch.get("asFound").getAsBoolean()).isTrue();
        assertThat(stretch.get("opensBy").getAsString()).isEqualTo("principal-key");
        assertThat(only(stretch.get("needsOneOf")).get("key").getAsString()).isEqualTo("fxaes256-server");
        JsonObject backup = only(system().get("backups")).getAsJsonObject("pgTde");
        assertThat(backup.getAsJsonArray("needs")).isEmpty();
    }

    @Test
    void json_ifTheKeysWereKept_needsNoPrincipalKeyForTheseSegments() {
        CaptureName capture = planted.capture(SET, PRIMARY, DAY, 0, 1);
        planted.asFound(3, PRIMARY, capture, OUTAGE);

        JsonObject stretch = only(timeline().get("pgTde"));

        assertThat(stretch.get("opensBy").getAsString()).isEqualTo("kept-keys");
        assertThat(stretch.getAsJsonArray("needsOneOf")).isEmpty();
    }

    /** Anybody who may write to the bucket can put an object with such a name there. */
    @Test
    void repositoryWithAnImpossibleSegmentName_isComparedWithoutADistance() {
        planted.wal(2, DAY, "[]");
        Answer<Contents> before = look();
        planted.wal(0x100, DAY, "[]");

        assertThat(new InfoText(List.of(before, look()), ClusterHints.NONE).lines())
                .anySatisfy(line -> assertThat(line).endsWith("elsewhere with 000000010000000000000100"));
    }

    private JsonObject timeline() {
        return only(system().get("timelines"));
    }

    private JsonObject system() {
        return only(JsonParser.parseString(Json.of(InfoReport.of(look(), List.of(), List.of())))
                .getAsJsonObject()
                .get("systems"));
    }

    private List<String> text() {
        return new InfoText(List.of(look()), ClusterHints.NONE).lines();
    }

    private Answer<Contents> look() {
        RepositorySettings settings = new RepositorySettings(
                "local", new RepositoryPlace.Directory(Path.of("/backup/tidemark")), Requirement.REQUIRED);
        return new Answer<>(
                settings,
                "/backup/tidemark/prod",
                new Contents(
                        planted.info(),
                        Map.of(),
                        Map.of(),
                        Map.of(),
                        planted.brief(),
                        Rehearsals.NONE,
                        Production.NONE,
                        -1,
                        null),
                null);
    }

    private static JsonObject only(JsonElement array) {
        assertThat(array.getAsJsonArray()).hasSize(1);
        return array.getAsJsonArray().get(0).getAsJsonObject();
    }
}
