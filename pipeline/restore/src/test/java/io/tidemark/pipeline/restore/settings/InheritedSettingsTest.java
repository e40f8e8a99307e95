package io.tidemark.pipeline.restore.settings;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.pipeline.restore.request.RestoreRequest;
import io.tidemark.pipeline.restore.request.ServerSetting;
import io.tidemark.pipeline.restore.request.Standby;
import io.tidemark.pipeline.restore.run.PresentCluster;
import io.tidemark.pipeline.restore.settings.InheritedSettings.Known;
import io.tidemark.pipeline.restore.settings.InheritedSettings.Sources;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

final class InheritedSettingsTest {
    private static final String DELAY = "recovery_min_apply_delay";
    private static final String CLEANUP = "archive_cleanup_command";
    private static final String TIME = "recovery_target_time";
    private static final List<ServerSetting> PLANNED =
            List.of(new ServerSetting(TIME, ""), new ServerSetting(DELAY, "0"), new ServerSetting(CLEANUP, ""));

    private static final RestoreRequest COPY = RestoreRequest.latest(Path.of("/srv/pg"));
    private static final RestoreRequest STANDBY = COPY.asStandby(new Standby("", ""));
    private static final RestoreRequest PRODUCTION = PresentCluster.sameCluster(Path.of("/srv/pg"), Map.of());

    private static List<String> written(RestoreRequest request, String ofBackup, String ofHost, Known known) {
        return InheritedSettings.of(
                        request.destination(), PLANNED, new Sources(List.of(ofBackup), List.of(ofHost), known))
                .settings()
                .stream()
                .map(ServerSetting::name)
                .toList();
    }

    @Test
    void withoutAValue_onlyACopyGetsTheDelay() {
        String none = DELAY + " = 1h\n" + DELAY + " = 0s\n#" + DELAY + " = 1d";

        assertThat(written(STANDBY, none, "", Known.ALL)).isEmpty();
        assertThat(written(PRODUCTION, none, "", Known.ALL)).containsExactly(TIME, CLEANUP);
        assertThat(written(COPY, none, "", Known.ALL)).containsExactly(TIME, DELAY, CLEANUP);
    }

    @Test
    void delayOfThisHost_staysForAStandby_butDoesNotHoldProductionBack() {
        assertThat(written(STANDBY, "", DELAY + " = 1d", Known.ALL)).isEmpty();
        assertThat(written(PRODUCTION, "", DELAY + " = 1d", Known.ALL)).contains(DELAY);
    }

    @Test
    void standby_getsNoTargetAndNoCommandOfTheOrigin() {
        assertThat(written(STANDBY, TIME + " = '2026-01-01'\n" + CLEANUP + " = 'rm'", "", Known.ALL))
                .containsExactly(TIME, CLEANUP);
        assertThat(written(STANDBY, "", "", Known.BACKUP)).containsExactly(TIME, CLEANUP);
    }

    @Test
    void fileThatCannotBeRead_mayHaveADelay_andTheNoteSaysSo() {
        InheritedSettings found =
                InheritedSettings.of(STANDBY.destination(), PLANNED, new Sources(List.of(), List.of(), Known.PARTS));

        assertThat(found.settings()).isEqualTo(PLANNED);
        assertThat(found.notes()).singleElement().asString().contains("could not be read may set " + DELAY + ":");
    }
}
