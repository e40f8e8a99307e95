package io.tidemark.packages.kubernetes;

import static io.tidemark.packages.kubernetes.Operator.ROWS;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;

/** Mistakes and outages in a Cluster without synchronous replication. */
record FaultScenes(Operator operator) {
    private static final String PARAMETERS = "secret: tidemark, retention: 14d";
    private static final String PROTECTED = "TidemarkProtected";

    void run() throws IOException {
        create(manifest(2, PARAMETERS));
        showTheWindow();
        switchOverWithoutTheStore();
        failOverWithoutTheStore();
        makeMistakes();
        refuseAnotherNamespace();
        deleteAndRecover();
    }

    void upgrade(String newer) throws IOException {
        String guaranteed = "  resources: { requests: &r { cpu: 200m, memory: 1Gi }, limits: *r }\n  storage:";
        create(manifest(1, PARAMETERS + ", sidecarCPU: 200m, sidecarMemory: 1Gi")
                .replace("  storage:", guaranteed));
        assertThat(operator.type("kubectl get pod prod-1 -o jsonpath={.status.qosClass}"))
                .isEqualTo("Guaranteed");
        String major = operator.type("/scripts/node postgresql " + newer + " >/dev/null; " + newer
                + "/bin/postgres --version | grep -oE '[0-9]+' | head -n 1");
        operator.node()
                .host()
                .succeed(
                        "kubectl patch cluster prod --type merge -p '{\"spec\":{\"imageName\":\"registry.example.com/postgresql:"
                                + major + "\"}}'");
        operator.awaitSql("service/prod-rw", "SELECT current_setting('server_version_num')::int / 10000", major);
        operator.awaitHealthy("prod", 1);
        operator.archiveAll("prod");
        assertThat(operator.backup("prod", "upgraded", "primary", "checkpoint: fast"))
                .startsWith("completed");
    }

    private String manifest(int instances, String parameters) {
        return operator.page()
                .block("cat > prod.yaml")
                .replace("instances: 3\n", "instances: " + instances + "\n  smartShutdownTimeout: 5\n")
                .replace(PARAMETERS, parameters)
                .replaceAll("kubectl -n shop wait.*\n", "");
    }

    private void create(String manifest) throws IOException {
        operator.type(operator.page().block("head -c 32"));
        operator.makeNamespace();
        operator.type(manifest);
        operator.awaitHealthy("prod", manifest.contains("instances: 2") ? 2 : 1);
        operator.sql("service/prod-rw", "CREATE TABLE ledger (n serial PRIMARY KEY, note text)");
        write("prod", 100);
        assertThat(operator.backup("prod", "first", "primary", "checkpoint: fast"))
                .startsWith("completed");
    }

    private String write(String cluster, int rows) throws IOException {
        String primary = operator.primary(cluster);
        operator.sql(primary, "INSERT INTO ledger (note) SELECT 'row' FROM generate_series(1, " + rows + ")");
        return operator.sql(primary, ROWS);
    }

    private void showTheWindow() throws IOException {
        operator.awaitCondition("prod", PROTECTED, "can be restored from");
        operator.awaitField("cluster prod", ".status.lastSuccessfulBackup", "Z");
        operator.node()
                .await("curl -s http://$(kubectl get pod prod-1 -o jsonpath={.status.podIP}):9187/metrics"
                        + " | grep '^cnpg_tidemark_backup_last_timestamp_seconds{repository=\"main\"} 1'");
    }

    private void switchOverWithoutTheStore() throws IOException {
        operator.takeStoreAway();
        String rows = write("prod", 100);
        operator.switchOver("prod", "prod-2");
        assertThat(operator.sql("prod-2", ROWS)).isEqualTo(rows);
        assertThat(operator.type("kubectl logs prod-2 -c tidemark")).contains("has the shutdown checkpoint");
        operator.bringStoreBack();
        operator.awaitHealthy("prod", 2);
    }

    /** The archive has commits that the standby lacks. */
    private void failOverWithoutTheStore() throws IOException {
        String rows = write("prod", 100);
        operator.awaitSql("prod-1", ROWS, rows);
        operator.signal("prod-2", "STOP", "^postgres.*walsender");
        String repair = operator.takeStoreFrom("prod-1");
        write("prod", 7);
        operator.archiveAll("prod");
        // The operator would start the old primary again, which then needs no failover.
        operator.type("kubectl cordon testhost");
        operator.kill("prod-2");

        assertThat(operator.awaitCondition("prod", "TidemarkPromotion", "promotion: availability"))
                .contains("prod-1", "cannot be read");
        assertThat(operator.sql("prod-1", "SELECT pg_is_in_recovery()")).isEqualTo("t");
        operator.type(manifest(2, PARAMETERS + ", promotion: availability"));
        operator.awaitField("cluster prod", ".status.currentPrimary", "prod-1");
        assertThat(operator.sql("prod-1", ROWS)).isEqualTo(rows);

        operator.type(repair + "; kubectl uncordon testhost");
        operator.awaitHealthy("prod", 2);
        operator.archiveAll("prod");
        assertThat(operator.backup("prod", "later", "primary", "checkpoint: fast"))
                .startsWith("completed");
        operator.awaitCondition("prod", PROTECTED, "commits-left-out");
        assertThat(operator.type("kubectl get cluster prod -o jsonpath={.status.conditions[*].type}"))
                .doesNotContain("TidemarkPromotion");
        assertThat(
                        operator.type(
                                "kubectl exec prod-1 -c tidemark -- sh -c 'tidemark expire; tidemark restore --timeline 2 --to /var/tmp/old --dry-run; tidemark info'"))
                .contains("of timeline 2 [commits-left-out]");
    }

    private void makeMistakes() throws IOException {
        String before = operator.type("kubectl get pod prod-1 -o jsonpath={.metadata.uid}");
        operator.type(manifest(1, "secret: tidemark, retention: \"30\", retension: 7d")
                .replace("      isWALArchiver: true\n", ""));
        operator.node()
                .await("uid=$(kubectl get pod prod-1 -o jsonpath={.metadata.uid}) && [ $uid != " + before + " ]");
        operator.awaitHealthy("prod", 1);
        operator.awaitCondition("prod", PROTECTED, "unknown parameter 'retension'");
        operator.archiveAll("prod");
        assertThat(operator.backup("prod", "mistaken", "primary", "checkpoint: fast"))
                .startsWith("failed")
                .contains("is stored, but");
        operator.type(manifest(1, "secret: tidemark, retention: 3m").replace("      isWALArchiver: true\n", ""));
        operator.awaitCondition("prod", PROTECTED, "lacks isWALArchiver");
        operator.type(manifest(1, "secret: tidemark, retention: 3m"));
        operator.awaitCondition("prod", PROTECTED, "retention: 3m, so nothing expires");
    }

    private void refuseAnotherNamespace() throws IOException {
        operator.type((operator.page().block("kubectl create namespace") + manifest(1, PARAMETERS))
                .replace("shop", "staging"));
        assertThat(operator.awaitCondition(
                        "prod -n staging", "ContinuousArchiving", "belongs to a Cluster in the namespace shop"))
                .doesNotContain("--new-system");
        assertThat(operator.node()
                        .host()
                        .run("kubectl -n staging exec prod-1 -c tidemark -- tidemark init --new-system")
                        .said())
                .contains("cluster: staging-db", "exit code 8");
        operator.type("kubectl delete namespace staging --wait=false");
    }

    /** The recovery has only the sheet, the recovery key and the bucket's key. The new Cluster gets another repository key. */
    private void deleteAndRecover() throws IOException {
        String sheet = operator.type("kubectl exec prod-1 -c tidemark -- tidemark sheet");
        String rows = write("prod", 500);
        assertThat(delete("prod")).doesNotContain("wiped");
        operator.type(
                between(sheet, "  kubectl create secret", "Add these lines").replace("/PATH", "/root"));
        operator.type(
                "head -c 32 /dev/urandom >box.key; kubectl delete secret tidemark;"
                        + " kubectl create secret generic tidemark --from-file={tidemark.yaml,box.key,recovery.key.pub,s3.id,s3.secret}");
        String recovery = manifest(1, PARAMETERS + ", cluster: prod-2")
                .replace("  plugins:", between(sheet, "  bootstrap:", "Give the plugin") + "  plugins:");

        operator.type(recovery.replace(
                "source: prod }", "source: prod, recoveryTarget: { targetTime: \"2026-11-22 15:00:00\" } }"));
        operator.node().await("grep -s 'has no time zone' /var/log/pods/shop_prod*recovery*/tidemark/*");
        operator.type("kubectl delete cluster prod --cascade=foreground");
        operator.type(recovery);
        operator.awaitHealthy("prod", 1);
        assertThat(operator.sql("prod-1", ROWS)).isEqualTo(rows);

        write("prod", 900);
        assertThat(operator.backup("prod", "recovered", "primary", "checkpoint: fast"))
                .startsWith("completed");
        assertThat(operator.type("kubectl get backups -o name")).contains("/later");
        delete("prod");
        operator.type(recovery);
        operator.node()
                .await(
                        "grep -s 'give the external cluster the parameter cluster: prod-2' /var/log/pods/shop_prod*recovery*/tidemark/*");
    }

    /** Returns the log of the first pod's sidecar. */
    private String delete(String cluster) throws IOException {
        String log = operator.type(
                "kubectl logs -f " + cluster + "-1 -c tidemark & kubectl delete cluster " + cluster + "; wait");
        operator.node().await("[ -z \"$(kubectl get pods,pvc -o name)\" ]");
        return log;
    }

    private static String between(String text, String first, String after) {
        return text.substring(text.indexOf(first), text.indexOf(after));
    }
}
