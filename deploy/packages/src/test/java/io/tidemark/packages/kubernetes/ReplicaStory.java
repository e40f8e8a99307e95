package io.tidemark.packages.kubernetes;

import static io.tidemark.packages.kubernetes.Operator.ROWS;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;

/** A replica cluster with another bucket and another key, as the manual leads through it. */
record ReplicaStory(Operator operator, Node.Server server) {
    private static final String SERVER = "  postgresql:\n";

    void run() throws IOException {
        ManualPage page = ManualPage.of("cloudnativepg-replicas.md");
        create(page);
        operator.type(encrypting(page.block("cat > dr.yaml"))
                .replace("instances: 2\n", "instances: 2\n  smartShutdownTimeout: 5\n"));
        operator.awaitHealthy("dr", 2);
        requireFollowing("prod", "dr");

        String switching = page.block("demotionToken");
        switchOver("prod", "dr", switching);
        assertThat(operator.backup("dr", "second", "primary", "checkpoint: fast"))
                .startsWith("completed");
        switchOver(
                "dr",
                "prod",
                switching.replace("prod", "@").replace("dr", "prod").replace("@", "dr"));

        loseTheFirstRegion();
        if (server == Node.Server.PG_TDE) {
            assertThat(operator.node().plainText()).isEmpty();
        }
    }

    private void create(ManualPage replicas) throws IOException {
        ManualPage page = operator.page();
        operator.type(page.block("head -c 32"));
        operator.makeNamespace();
        operator.type("""
                mkdir /var/minio/second dr; cp s3.* recovery.key.pub dr; sed s/pg-backups/second/ tidemark.yaml >dr/tidemark.yaml
                head -c 32 /dev/urandom >dr/box.key; kubectl create secret generic tidemark-dr --from-file=dr""");
        String cluster = encrypting(page.block("cat > prod.yaml"))
                .replace("instances: 3\n", "instances: 1\n  smartShutdownTimeout: 5\n");
        if (server == Node.Server.PG_TDE) {
            operator.type(cluster.replaceAll("    parameters: \\{ pg_tde.*\n", ""));
            operator.type(page.block("CREATE EXTENSION"));
        }
        operator.type(cluster);
        operator.type(replicas.block("source: dr"));
        operator.node().await("kubectl exec prod-1 -c tidemark -- test -d /etc/tidemark-secrets/tidemark-dr");
        operator.awaitHealthy("prod", 1);
        // pg_tde does not encrypt the values that ANALYZE puts into pg_statistic.
        operator.sql(
                "prod-1",
                "CREATE TABLE ledger (n serial PRIMARY KEY, note text); ALTER TABLE ledger ALTER note SET STATISTICS 0");
        write("prod");
        assertThat(operator.backup("prod", "first", "primary", "checkpoint: fast"))
                .startsWith("completed");
    }

    private String encrypting(String cluster) {
        return server == Node.Server.PG_TDE
                ? cluster.replace(SERVER, operator.page().block("projectedVolumeTemplate"))
                : cluster;
    }

    private String write(String cluster) throws IOException {
        String primary = operator.primary(cluster);
        operator.sql(primary, "INSERT INTO ledger (note) SELECT " + Node.MARK + " FROM generate_series(1, 1000)");
        return operator.sql(primary, ROWS);
    }

    private void requireFollowing(String primary, String replica) throws IOException {
        String rows = write(primary);
        operator.archiveAll(primary);
        operator.awaitSql(operator.primary(replica), ROWS, rows);
    }

    /** The last rows are in no archive when the switch begins. */
    private void switchOver(String from, String to, String commands) throws IOException {
        String rows = write(from);
        operator.type(commands);
        requirePromoted(to, rows);
        requireFollowing(to, from);
    }

    private void requirePromoted(String cluster, String rows) throws IOException {
        operator.awaitSql(operator.primary(cluster), "SELECT pg_is_in_recovery()", "f");
        assertThat(operator.sql(operator.primary(cluster), ROWS)).isEqualTo(rows);
        operator.awaitHealthy(cluster, cluster.equals("dr") ? 2 : 1);
    }

    /** The replica has not fetched the last segment when it is promoted, and must wait for it. */
    private void loseTheFirstRegion() throws IOException {
        operator.awaitHealthy("dr", 2);
        String repair = operator.takeStoreFrom(operator.primary("dr"));
        String rows = write("prod");
        operator.archiveAll("prod");
        operator.type(
                "kubectl delete cluster prod; kubectl patch cluster dr --type merge -p '{\"spec\": {\"replica\": {\"primary\": \"dr\"}}}'");
        operator.awaitCondition("dr", "TidemarkPromotion", "waits");
        operator.type(repair);
        requirePromoted("dr", rows);
        write("dr");
        operator.archiveAll("dr");
        assertThat(operator.backup("dr", "third", "primary", "checkpoint: fast"))
                .startsWith("completed");
        operator.awaitField("cluster dr", ".status.conditions[?(@.type==\"TidemarkProtected\")].status", "True");
        operator.type("kubectl exec service/dr-rw -c tidemark -- tidemark wal gaps");
    }
}
