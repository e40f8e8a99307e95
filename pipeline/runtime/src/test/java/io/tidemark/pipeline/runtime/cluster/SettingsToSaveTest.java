package io.tidemark.pipeline.runtime.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.pipeline.base.config.reading.ConfigurationReader;
import io.tidemark.pipeline.repository.catalog.heads.SavedSettings;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class SettingsToSaveTest {
    private static SavedSettings saved(String... settings) {
        return SettingsToSave.of(
                ConfigurationReader.read("/dev/null", List.of(settings), Map.of(), Path.of("/")), "prod", List.of());
    }

    @Test
    void settings_areThoseOfOneClusterAndThoseThatAllShare() {
        SavedSettings saved = saved(
                "default-cluster=sales",
                "cluster.sales.retention.keep-last=9",
                "cluster.prod.retention.window=14d",
                "cluster.prod.connection=host=db1 user=tidemark passfile=/etc/tidemark/pgpass sslkey=/etc/db.key",
                "keys.recovery-key=/run/safe/recovery.key",
                "notify.webhook=file:/etc/tidemark/webhook.url",
                "notify.heartbeat=env:HEARTBEAT",
                "backup.format=1");

        assertThat(saved.values())
                .containsOnlyKeys(
                        "cluster.prod.retention.window",
                        "cluster.prod.connection",
                        "notify.webhook",
                        "notify.heartbeat",
                        "backup.format");
        assertThat(saved.withheld()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "cluster.prod.connection=host=db1 oauth_client_secret=hunter2",
                "cluster.prod.connection=host=db1 scram_client_key = hunter2",
                "cluster.prod.connection=postgresql://db1?oauth_client_s%65cret=hunter2",
                "cluster.prod.receive.connection=options='-c app.token=hunter2'",
                "cluster.prod.rehearse.server-settings.0=primary_conninfo=user=a password=hunter2",
                "cluster.prod.rehearse.sql.far=SELECT dblink_connect('postgresql://a:hunter2@db2/shop') = 'OK'",
                "cluster.prod.rehearse.sql.hook=SELECT ping('https://hooks.example.com/hunter2')",
                "notify.webhook=env:https://hooks.example.com/hunter2",
                "notify.webhook=file:/services/T0/hunter2Xq7Zp2Lm9Kd4Rw8",
            })
    void secretInsideOfAValue_isNotSaved_butItsSettingIsNamed(String setting) {
        SavedSettings saved = saved("cluster.prod.retention.window=14d", setting);

        assertThat(saved.toString()).doesNotContain("hunter2");
        assertThat(saved.withheld()).containsExactly(setting.substring(0, setting.indexOf('=')));
    }

    @Test
    void queryThatIsTooLong_leavesRoomForTheOtherSettings() {
        SavedSettings saved = saved(
                "cluster.prod.rehearse.sql.long=SELECT true" + " ".repeat(SettingsToSave.MOST_CHARACTERS - 50) + ";",
                "cluster.prod.retention.window=14d",
                "backup.format=1");

        assertThat(saved.values()).containsOnlyKeys("cluster.prod.retention.window", "backup.format");
        assertThat(saved.withheld()).containsExactly("cluster.prod.rehearse.sql.long");
    }
}
