package io.tidemark.pipeline.daemon.metrics;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import io.tidemark.pipeline.base.config.ClusterSettings;
import io.tidemark.pipeline.base.config.Requirement;
import io.tidemark.pipeline.check.health.RecoveryTime;
import io.tidemark.pipeline.repository.json.Json;
import io.tidemark.pipeline.runtime.cluster.FirstBackup;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** What {@code tidemark daemon status} shows about clusters, to people and to programs. */
final class StandingTest {
    @Test
    void text_saysHowLongTheDiskLasts_andWhatARestoreCanReach() {
        assertThat(String.join("\n", Standings.whole().text())).isEqualTo("""
            Cluster main needs attention.
            WARN     main: the scheduled backup has failed: the bucket does not answer. HINT: `tidemark daemon status` says more [job-failed]
            WARN     main: the client certificate of vault1 expires in 24 h, at 2026-12-25T03:00:00Z. HINT: `tidemark check` says more [certificate-expires]
            WARN     main: repository "paris" cannot be read: store away [repository-unreadable]
            UNKNOWN  main: the keys are being fetched for the first time

            CLUSTER  VERDICT  WINDOW  LAST COMMIT  LAST BACKUP  NEXT BACKUP  REHEARSAL         READ
            main     WARN     6 days  60 s ago     24 h ago     in 60 min    22 h ago, passed  2 min ago

            cluster main
              pg_wal      3 files wait to be archived (48.0 MiB), the oldest for 42 s; 18.0 GiB free, enough for 5 h without archiving, WAL grows by 1.0 MiB/s
              streaming   WAL is stored as the server writes it
              failures    2 store: these files were tried again
              fetched     12 files
              schedule    next backup at 2026-12-24T04:00:00Z; the last one ended 23 h ago
              schedule    next rehearsal at 2026-12-24T05:00:00Z; the last one ended 22 h ago
              repository "local" (required)
                archived  40 files, 640.0 MiB, lately 2.0 MiB/s, last 5 s ago
                errors    1 store; last 10 min ago: put in /backup: disk full
                backups   2, the last one ended at 2026-12-23T03:00:00Z
                restore   to any point in time from 2026-12-17T03:00:00Z to 2026-12-24T02:59:00Z
                rehearsal 22 h ago, passed, RTO 10 min, RPO 42 s
                space     3.0 GiB free
                read      2 min ago
              repository "paris" (optional)
                archived  40 files, 640.0 MiB, lately 2.0 MiB/s, last 5 s ago
                errors    1 store; last 10 min ago: put in /backup: disk full
                backups   2, the last one ended at 2026-12-23T03:00:00Z
                restore   to any point in time from 2026-12-17T03:00:00Z to 2026-12-24T02:59:00Z
                behind    4 segments behind another repository
                read      2 min ago; it cannot be read now

            expires next     client certificate of "vault1" at 2026-12-25T03:00:00Z\
            """);
    }

    @Test
    void withSeveralClusters_eachCommandNamesItsOwn() {
        Standing.Cluster one = Standings.of(
                        List.of(Standings.repository("local", Requirement.REQUIRED, "`tidemark init` makes it", 0)))
                .clusters()
                .get(0);
        Standing.Cluster other = new Standing.Cluster(
                new ClusterSettings("sales", null, null, null, null),
                one.wal(),
                one.failures(),
                0,
                null,
                List.of(),
                one.repositories(),
                one.receiver(),
                null,
                null,
                null,
                FirstBackup.State.DUE,
                RecoveryTime.Way.ORDINARY);
        Standing both = new Standing(
                Standings.NOW, Standings.NOW, 0, List.of(one, other), List.of(), HostMetrics.Range.EVERYTHING, null);

        assertThat(List.of(String.join("\n", both.text()), Json.of(both.json())))
                .allSatisfy(said -> assertThat(said)
                        .containsSubsequence(
                                "`tidemark init --cluster main`", "sales", "`tidemark init --cluster sales`"));
    }

    @Test
    void json_hasTheSameFigures() {
        JsonObject cluster = JsonParser.parseString(Json.of(Standings.whole().json()))
                .getAsJsonObject()
                .getAsJsonArray("clusters")
                .get(0)
                .getAsJsonObject();

        JsonObject wal = cluster.getAsJsonObject("wal");
        assertThat(wal.get("oldestWaitingSeconds").getAsLong()).isEqualTo(42);
        assertThat(wal.get("diskLastsSeconds").getAsLong()).isEqualTo(18_432);
        JsonObject repository = cluster.getAsJsonArray("repositories").get(1).getAsJsonObject();
        assertThat(repository.get("name").getAsString()).isEqualTo("paris");
        assertThat(repository.get("required").getAsBoolean()).isFalse();
        assertThat(repository.get("recoverableUntil").getAsString()).isEqualTo("2026-12-24T02:59:00.000000Z");
        assertThat(repository.get("freeBytes").isJsonNull()).isTrue();
        assertThat(repository.getAsJsonObject("errors").get("store").getAsLong())
                .isEqualTo(1);
    }

    @Test
    void json_showsForWhichClustersTheProcessTakesBackups() {
        String service = Json.of(Standings.whole().json());

        assertThat(HostMetrics.takesBackups(service, "main")).isTrue();
        assertThat(HostMetrics.takesBackups(service, "other")).isFalse();
        assertThat(HostMetrics.takesBackups(
                        "{\"running\":true,\"clusters\":[{\"name\":\"main\",\"schedule\":null}]}", "main"))
                .isFalse();
        // the status of an older version
        assertThat(HostMetrics.takesBackups("{\"running\":true,\"clusters\":[{\"name\":\"main\"}]}", "main"))
                .isFalse();
    }

    @Test
    void repositoryThatWasNeverRead_showsNothingAboutBackups() {
        Standing.Repository fresh = new Standing.Repository(
                "local", Requirement.REQUIRED, 0, 0, null, Map.of(), null, null, null, null, null, 0, -1, null);

        assertThat(Standings.of(List.of(fresh)).text()).noneMatch(line -> line.contains("backups"));
        assertThat(Sample.of(Standings.of(List.of(fresh))))
                .noneMatch(sample -> sample.figure() == Figure.BACKUPS || sample.figure() == Figure.SURVEY_SUCCESS);
    }
}
