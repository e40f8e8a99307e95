package io.tidemark.pipeline.restore.plan;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.pipeline.postgres.StandbySettings;
import io.tidemark.pipeline.restore.draft.ReplayedSettings;
import io.tidemark.pipeline.restore.request.ServerSetting;
import java.util.List;
import org.junit.jupiter.api.Test;

/** If these settings are lower than on the origin, the server stops or pauses in its recovery. */
final class RaisedSettingsTest {
    private static final StandbySettings ORIGIN = new StandbySettings(300, 8, 10, 0, 64);

    @Test
    void settingThatWasRaisedAfterTheBackup_isSetAsHigh() {
        RaisedSettings raised = of(0, "max_connections = 200\n", "work_mem = 5MB\n");

        assertThat(raised.settings()).containsExactly(new ServerSetting("max_connections", "300"));
        assertThat(raised.notes()).singleElement().asString().contains("max_connections is set as high");
    }

    /** Patroni and containers set these on the server's command line. */
    @Test
    void settingThatStandsInNoFile_isSetWhereItIsNoDefault() {
        assertThat(of(0, "").settings()).containsExactly(new ServerSetting("max_connections", "300"));
    }

    @Test
    void configurationThatHasEnough_staysAsItIs() {
        assertThat(of(0, "max_connections = 20\n", "max_connections = '400' # more\n")
                        .settings())
                .isEmpty();
    }

    @Test
    void segmentsWithoutFacts_areNotedInThePlan() {
        assertThat(of(7, "max_connections = 400\n").notes())
                .singleElement()
                .asString()
                .contains("for 7 WAL segments it is not known", "insufficient parameter settings");
    }

    private static RaisedSettings of(long unknown, String... configuration) {
        return RaisedSettings.of(new ReplayedSettings.Found(ORIGIN, unknown, null), List.of(configuration));
    }
}
