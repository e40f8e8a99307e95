package io.tidemark.packages.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.packages.TestHost;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;

/** Follows the page about Kubernetes on a real node: the example's server, each job of the chart, a crash, and the loss of the volume. */
@Isolated
final class ChartOnANodeTest {
    private static final String ROWS = "SELECT count(*), md5(string_agg(n || note, '' ORDER BY n)) FROM ledger";
    private static final String TIDEMARK = "kubectl exec prod-0 -c tidemark -- /opt/tidemark/bin/tidemark ";

    /** The examples, with MinIO in place of Google's store, and with requests that fit two processors. */
    private static final String FILES = """
            head -c 32 /dev/urandom >box.key; printf one >postgres; printf two >tidemark
            openssl genpkey -algorithm X25519 | openssl pkey -pubout -out recovery.key.pub
            certificate() { openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -days 99 "$@" 2>/dev/null; }
            certificate -subj /CN=authority -keyout authority.key -out authority.pem
            certificate -subj /CN=prod -keyout server.key -out server.crt -CA authority.pem -CAkey authority.key \\
                -addext basicConstraints=CA:FALSE -addext subjectAltName=DNS:prod
            sed -e 's|gcs: .*|s3: { bucket: pg-backups, endpoint: "http://minio:9000", access-key: "file:/run/keys/s3.id", secret-key: "file:/run/keys/s3.secret" }|' \\
                -e 's|backup: { schedule|backup: { args: [--checkpoint, fast], schedule|' deploy/helm/example-values.yaml >example-values.yaml
            printf '%s: { requests: { cpu: 10m } }\\n' resources rehearsalResources >>example-values.yaml
            sed 's/cpu: [^,]*,/cpu: 10m,/' deploy/helm/statefulset.yaml >server.yaml
            kubectl label namespace default pod-security.kubernetes.io/enforce=restricted
            """;

    @Test
    void server_isBackedUpByTheJobs_andRestoresItselfWithEveryCommit() throws IOException {
        boolean encrypts = !System.getProperty("tidemark.pg_tde", "").isEmpty();
        ManualPage page = ManualPage.of("kubernetes.md");
        try (Node node = Node.start(encrypts ? Node.Server.PG_TDE : Node.Server.PLAIN)) {
            node.type(FILES
                    + page.block("tidemark-keys")
                            .replace("=box.key", "=box.key --from-file=s3.id --from-file=s3.secret"));
            if (encrypts) {
                node.type(
                        page.block("--from-file=ca.crt")
                                + "sed -i 's/# tdeSecret/tdeSecret/' example-values.yaml; sed -i 's/# - --shared_preload/- --shared_preload/' server.yaml");
            }
            node.type(
                    page.block("helm install")
                            + "sed 's/NEW_CLUSTER, value: .false./NEW_CLUSTER, value: \"true\"/' server.yaml | kubectl apply -f -");
            awaitReady(node);
            makeRole(node);
            if (encrypts) {
                encrypt(node, page);
            }
            node.type(page.block("tidemark init"));
            awaitJob(node, "first-backup");
            node.type("kubectl apply -f server.yaml; kubectl rollout status statefulset/prod");
            awaitReady(node);
            sql(node, "CREATE TABLE ledger (n serial, note text)" + (encrypts ? " USING tde_heap" : ""));
            // pg_tde does not encrypt the values that ANALYZE puts into pg_statistic.
            sql(node, "ALTER TABLE ledger ALTER note SET STATISTICS 0");
            insert(node);
            runJobs(node);

            node.type("pkill -KILL -f '^postgres --archive_mode'");
            node.await("kubectl get pod prod-0 -o jsonpath={.status.containerStatuses[0].restartCount} | grep 1");
            awaitReady(node);
            // No segment is archived with these rows, so only the receiver has them.
            insert(node);
            String rows = sql(node, ROWS);
            String end = sql(node, "SELECT pg_current_wal_flush_lsn()");
            node.await(psql("SELECT flush_lsn >= '" + end + "' FROM pg_stat_replication") + " | grep t");
            node.type(
                    "pkill -STOP -f '^postgres --archive_mode'; kubectl delete pvc data-prod-0 --wait=false; kubectl delete pod prod-0 --force --grace-period 0");
            node.await("kubectl logs prod-0 -c restore");
            awaitReady(node);

            assertThat(sql(node, ROWS)).isEqualTo(rows).startsWith("40000|");
            assertThat(node.type("kubectl logs prod-0 -c restore")).doesNotContain("pg_ctl");
            assertThat(node.plainText().isEmpty()).isEqualTo(encrypts);
        }
    }

    private static void makeRole(Node node) throws IOException {
        sql(
                node,
                "CREATE ROLE tidemark LOGIN REPLICATION PASSWORD 'two' IN ROLE pg_monitor;"
                        + " GRANT EXECUTE ON FUNCTION pg_switch_wal(), pg_create_restore_point(text), pg_read_binary_file(text),"
                        + " pg_read_binary_file(text, bigint, bigint, boolean), pg_ls_dir(text, boolean, boolean), pg_stat_file(text, boolean) TO tidemark");
        node.type("printf 'hostssl %s tidemark all scram-sha-256\\n' all replication"
                + " | kubectl exec -i prod-0 -c postgresql -- sh -c 'cat >>$PGDATA/pg_hba.conf'");
        sql(node, "SELECT pg_reload_conf()");
    }

    /** The WAL is encrypted from the next start on. */
    private static void encrypt(Node node, ManualPage page) throws IOException {
        sql(
                node,
                "CREATE EXTENSION pg_tde; " + page.block("provider_kmip")
                        + "SELECT pg_tde_create_key_using_global_key_provider('one', 'kms');"
                        + " SELECT pg_tde_set_default_key_using_global_key_provider('one', 'kms');"
                        + " SELECT pg_tde_set_server_key_using_global_key_provider('one', 'kms')");
        sql(node, "ALTER SYSTEM SET pg_tde.wal_encrypt = on");
    }

    /** A rehearsal that has passed is removed with its volume. */
    private static void runJobs(Node node) throws IOException {
        for (String job : List.of("backup", "verify", "expire")) {
            node.type("kubectl create job " + job + " --from cronjob/tidemark-prod-" + job);
            awaitJob(node, job);
        }
        node.type("kubectl create job rehearse --from cronjob/tidemark-prod-rehearse");
        node.await("! kubectl get jobs,pvc -o name | grep rehearse");
        assertThat(node.type(TIDEMARK + "info")).containsPattern("rehearsal .*passed");
    }

    private static void awaitJob(Node node, String name) throws IOException {
        node.await("kubectl get job " + name + " | grep -E 'Complete|Failed'");
        assertThat(node.type("kubectl get job " + name)).contains("Complete");
    }

    private static void awaitReady(Node node) throws IOException {
        node.await(
                "kubectl get pod prod-0 | grep '2/2 *Running' && " + psql("SELECT pg_is_in_recovery()") + " | grep f");
    }

    private static void insert(Node node) throws IOException {
        sql(node, "INSERT INTO ledger (note) SELECT " + Node.MARK + " FROM generate_series(1, 20000)");
    }

    private static String sql(Node node, String statements) throws IOException {
        return node.type(psql(statements));
    }

    private static String psql(String statements) {
        return "kubectl exec prod-0 -c postgresql -- psql -U postgres -XAtq -v ON_ERROR_STOP=1 -c "
                + TestHost.quoted(statements);
    }
}
