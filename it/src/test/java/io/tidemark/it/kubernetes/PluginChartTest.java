package io.tidemark.it.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonObject;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class PluginChartTest {
    private static final String REHEARSAL =
            "{'namespace': 'shop', 'cluster': 'prod', 'secret': 's', 'image': 'i', 'schedule': '0 5 * * 0', 'storage': '1Gi'}"
                    .replace('\'', '"');

    @ParameterizedTest
    @ValueSource(
            strings = {"certificates.certManager=true", "certificates.serverSecret=one,certificates.clientSecret=other"
            })
    void twoRenderings_areEqual(String values) throws Exception {
        assertThat(Chart.pluginTemplate("--set", values).succeeded())
                .isEqualTo(Chart.pluginTemplate("--set", values).succeeded())
                .doesNotContain("tls.key");
    }

    @Test
    void oneSecretAlone_isRefused() throws Exception {
        assertThat(Chart.pluginTemplate("--set", "certificates.serverSecret=one")
                        .errors())
                .contains("needs both");
    }

    @Test
    void secondRehearsal_leavesTheFirst() throws Exception {
        assertThat(Chart.pluginTemplate(
                                "--set-json", "rehearsals.a=" + REHEARSAL, "--set-json", "rehearsals.b=" + REHEARSAL)
                        .succeeded())
                .contains("tidemark-a-rehearse", "tidemark-b-rehearse");
        assertThat(Chart.pluginTemplate("--set-json", "rehearsals=[" + REHEARSAL + "]")
                        .succeeded())
                .contains("tidemark-prod-rehearse");
        assertThat(Chart.pluginTemplate("--set-json", "rehearsals=[" + REHEARSAL + "," + REHEARSAL + "]")
                        .errors())
                .contains("the same CronJob");
    }

    @Test
    void monitoring_hasTheAlerts_andScrapesTheDeclaredPort() throws Exception {
        List<JsonObject> objects = Chart.parsed(
                Chart.pluginTemplate("--set", "monitoring.enabled=true").succeeded());

        assertThat(Chart.find(objects, "PrometheusRule", "tidemark-cnpg").toString())
                .contains("tidemark_finding");
        assertThat(Chart.find(objects, "PodMonitor", "tidemark-cnpg").toString())
                .contains("\"port\":\"tidemark\"");
    }
}
