package io.tidemark.pipeline;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import io.tidemark.pipeline.runtime.cluster.FirstBackup;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** {@code check} without {@code --cluster}. No server answers here, so each check also fails for its connection. */
@Tag("slow")
final class CheckOfAHostTest {
    @TempDir
    Path directory;

    private RecordedCluster cluster;

    @BeforeEach
    void archiveWithoutABackup() throws IOException {
        cluster = new RecordedCluster(directory);
        cluster.set("cluster.prod.connection=host=" + directory);
        cluster.at("keys").archive("89");
    }

    private String check(String... options) {
        return cluster.run(Stream.concat(Stream.of("check", "--dry-run"), Stream.of(options))
                        .toArray(String[]::new))
                .said();
    }

    private JsonObject json(String... options) {
        return JsonParser.parseString(check(
                        Stream.concat(Stream.of("--json"), Stream.of(options)).toArray(String[]::new)))
                .getAsJsonObject();
    }

    private void addSales() {
        cluster.set("default-cluster=prod");
        cluster.set("cluster.sales.data-directory=" + directory.resolve("sales"));
        cluster.set("cluster.sales.connection=host=" + directory);
        cluster.must("init", "--without-recovery-key", "--cluster=sales");
    }

    @Test
    void clusterWithoutABackup_fails_unlessAnotherRepositoryCanRestoreIt() throws IOException {
        assertThat(check()).containsPattern("FAIL +restore .*\\[no-backup]");
        assertThat(cluster.run("info").said()).startsWith("prod: FAIL");

        cluster.backup();
        cluster.set("repository.second.directory=" + Files.createDirectory(directory.resolve("second")));
        cluster.must("init", "--without-recovery-key");

        assertThat(check())
                .containsPattern("WARN +restore .*second.*\\[no-backup]")
                .doesNotContainPattern("FAIL +restore");
    }

    @Test
    void clusterThatSetupHasMade_mayWaitOneDay_forItsFirstBackupOnly() {
        FirstBackup.State waiting = cluster.with(context -> {
            new FirstBackup(context.site(), context.cluster()).expect();
            return new FirstBackup(context.site(), context.cluster()).state();
        });

        assertThat(waiting).isEqualTo(FirstBackup.State.AWAITED);
        assertThat(check()).containsPattern("WARN +restore .*\\[no-backup]");
        cluster.later(Duration.ofHours(25));
        assertThat(check()).containsPattern("FAIL +restore .*\\[no-backup]");

        cluster.later(Duration.ZERO);
        cluster.backup();
        FirstBackup.State after = cluster.with(context -> new FirstBackup(context.site(), context.cluster()).state());
        assertThat(after).isEqualTo(FirstBackup.State.DUE);
    }

    @Test
    void secondCluster_isCheckedToo_inEachForm() throws IOException {
        cluster.backup();
        addSales();
        Files.createDirectory(directory.resolve("sales"));

        assertThat(check())
                .containsSubsequence("\nprod: ", "[no-backup]", "`tidemark backup --cluster sales`", "\nsales: FAIL");
        assertThat(check("--nagios").lines())
                .singleElement()
                .asString()
                .contains("CRITICAL", "prod: connection", "; sales: ");
        JsonObject all = json();
        assertThat(all.get("status").getAsString()).isEqualTo("fail");
        assertThat(all.getAsJsonArray("clusters"))
                .extracting(one -> one.getAsJsonObject().get("cluster").getAsString())
                .containsExactly("prod", "sales");
        assertThat(all.toString()).contains("`tidemark backup --cluster sales`");
        assertThat(json("--cluster=sales").keySet())
                .containsExactly("cluster", "status", "exitCode", "dryRun", "seconds", "counts", "findings");
    }

    @Test
    void clusterOfAnotherHost_isNamed_butNotJudged() {
        addSales();

        assertThat(check()).contains("\nsales: UNKNOWN", "`tidemark check --cluster sales`");
    }
}
