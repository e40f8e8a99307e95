package io.tidemark.packages.kubernetes;

import static io.tidemark.packages.kubernetes.Operator.ROWS;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** The life of one Cluster with three instances, as the manual leads through it. A client writes all the time, and notes its commits. */
final class ClusterStory {
    private static final String CLIENT = """
            export PGPASSWORD=$(kubectl get secret prod-app -o jsonpath={.data.password} | base64 -d) PGCONNECT_TIMEOUT=3
            address=$(kubectl get service prod-rw -o jsonpath={.spec.clusterIP})
            for ((n = 1; ; n++)); do
                said=$(timeout 10 psql -XAtq -h $address -U app -c "INSERT INTO ledger VALUES ($n, %s)" 2>&1) && [ -z "$said" ] && echo $n >>/root/commits && date +%%s >>/root/times
                sleep 0.5
            done
            """.formatted(Node.MARK);

    private static final String SERVER = "  postgresql:\n";
    private static final String MORE_VOLUMES =
            "  walStorage: { size: 10Gi }\n  tablespaces: [{ name: fast, owner: { name: app }, storage: { size: 10Gi } }]\n";
    private static final String TIME = "targetTime: \"2026-11-22T15:00:00Z\"";
    private static final String QUICK_CHECKPOINTS = "checkpoint: fast";

    private final Operator operator;
    private final ManualPage page;
    private final Node.Server server;

    ClusterStory(Operator operator, Node.Server server) {
        this.operator = operator;
        this.page = operator.page();
        this.server = server;
    }

    void run() throws IOException {
        create();
        takeScheduledBackups();
        switchOver();
        killThePrimary();
        killTheSidecar();
        expire();
        useTheCommands();
        loseEverythingAndRecover();
    }

    private void loseEverythingAndRecover() throws IOException {
        String time = operator.sql("service/prod-rw", "SELECT to_json(now()) #>> '{}'");
        String then = operator.sql("service/prod-rw", ROWS);
        Map<String, String> others = server == Node.Server.PLAIN ? otherTargets(then) : Map.of();
        withClient("nothing", () -> {});
        String end = requireSameRowsEverywhere();
        loseTheNamespace();
        requireRefusals();
        recover("recovered", "targetTime: \"" + time + "\"", then);
        int number = 0;
        for (Map.Entry<String, String> target : others.entrySet()) {
            recover("other-" + ++number, target.getKey(), target.getValue());
        }
        recoverThroughAnOutage(end);
        if (server == Node.Server.PG_TDE) {
            assertThat(operator.node().plainText()).isEmpty();
        } else {
            assertThat(operator.node().plainText()).contains("/var/volumes/").doesNotContain("/var/minio");
        }
    }

    /** Returns the other kinds of {@code recoveryTarget}, each with the rows that it leads to. */
    private Map<String, String> otherTargets(String before) throws IOException {
        String primary = operator.primary("prod");
        Map<String, String> rows = new LinkedHashMap<>();
        assertThat(operator.backup("prod", "immediate", "primary", QUICK_CHECKPOINTS))
                .startsWith("completed");
        String label = operator.type("kubectl get backup immediate -o jsonpath={.status.backupId}");
        rows.put("backupID: " + label + ", targetImmediate: true", before);
        String delete = "DELETE FROM ledger WHERE n = (SELECT min(n) FROM ledger) RETURNING pg_current_xact_id()";
        operator.sql(primary, delete);
        operator.sql(primary, "SELECT pg_create_restore_point('release')");
        rows.put("backupID: " + label + ", targetName: release", operator.sql(primary, ROWS));
        operator.sql(primary, delete);
        String position = operator.sql(primary, "SELECT pg_logical_emit_message(false, 'test', '')");
        rows.put("targetLSN: " + position, operator.sql(primary, ROWS));
        operator.sql(primary, "CHECKPOINT");
        operator.sql(primary, delete);
        String last = operator.sql(primary, ROWS);
        rows.put(
                "backupID: " + label + ", exclusive: true, targetXID: \"" + operator.sql(primary, delete) + "\"", last);
        return rows;
    }

    private void create() throws IOException {
        operator.type(page.block("head -c 32"));
        operator.makeNamespace();
        // A commit that the client has noted must survive the loss of the primary.
        String cluster = page.block("cat > prod.yaml")
                .replace(SERVER, MORE_VOLUMES + SERVER + "    synchronous: { method: any, number: 1 }\n")
                .replace("  instances: 3\n", "  instances: 3\n  smartShutdownTimeout: 5\n");
        String alone = cluster.replace("instances: 3", "instances: 1").replaceAll("    synchronous.*\n", "");
        if (server == Node.Server.PG_TDE) {
            operator.type(encrypting(alone).replaceAll("    parameters: \\{ pg_tde.*\n", ""));
            operator.type(page.block("CREATE EXTENSION"));
            operator.type(encrypting(alone));
            operator.awaitSql("prod-1", "SHOW pg_tde.wal_encrypt", "on");
        } else {
            addThePluginLater(alone);
        }
        operator.type(server == Node.Server.PG_TDE ? encrypting(cluster) : cluster);
        operator.awaitHealthy("prod", 3);
        operator.awaitSql("prod-1", "SELECT count(*) FROM pg_tablespace WHERE spcname = 'fast'", "1");
        // pg_tde does not encrypt the values that ANALYZE puts into pg_statistic.
        operator.sql(
                "prod-1",
                "SET ROLE app; CREATE TABLE ledger (n int PRIMARY KEY, note text) TABLESPACE fast; ALTER TABLE ledger ALTER note SET STATISTICS 0;"
                        + " INSERT INTO ledger SELECT -n, " + Node.MARK + " FROM generate_series(1, 20000) n");
    }

    /** A Cluster that has run without Tidemark keeps its WAL until a person has made the repository. */
    private void addThePluginLater(String cluster) throws IOException {
        operator.type(cluster.replaceAll("(?s)  plugins:.*?END", "END"));
        operator.archiveAll("prod");
        operator.node().await("kubectl exec prod-1 -c postgres -- sh -c '[ ! -e $PGDATA/.check-empty-wal-archive ]'");
        operator.type(cluster);
        operator.node().await("kubectl exec service/prod-rw -c tidemark -- true");
        operator.awaitHealthy("prod", 1);
        operator.sql("prod-1", "SELECT pg_logical_emit_message(true, 'test', ''), pg_switch_wal()");
        assertThat(operator.awaitField(
                        "cluster prod",
                        ".status.conditions[?(@.type==\"ContinuousArchiving\")].message",
                        "tidemark init"))
                .contains("kubectl exec -n shop prod-1 -c tidemark");
        operator.type(page.block("tidemark init"));
        operator.archiveAll("prod");
    }

    private String encrypting(String cluster) {
        return cluster.replace(SERVER, page.block("projectedVolumeTemplate"));
    }

    private void takeScheduledBackups() throws IOException {
        operator.type(page.block("kind: ScheduledBackup")
                .replace("{ name: tidemark }", "{ name: tidemark, parameters: { " + QUICK_CHECKPOINTS + " } }"));
        operator.node().await("kubectl get backups -o name | grep nightly");
        assertThat(operator.awaitBackup(operator.type("basename $(kubectl get backups -o name)")))
                .startsWith("completed")
                .contains("\"kind\":\"full\"", "\"read\":\"files\"");
        withClient("backups", () -> {
            operator.type(
                    "kubectl patch scheduledbackup nightly --type merge -p '{\"spec\":{\"schedule\":\"*/20 * * * * *\"}}'");
            operator.awaitField("backups", ".items[*].status.pluginMetadata.kind", "incremental");
            operator.type("kubectl delete scheduledbackup nightly");
        });
        operator.node()
                .await(
                        "! kubectl get backups -o jsonpath='{.items[*].status.phase}' | grep -E 'pending|started|running'");
        assertThat(operator.backup("prod", "mistyped", "primary", "knd: full"))
                .startsWith("failed")
                .contains("unknown parameter 'knd'", "kind, checkpoint");
    }

    /** The old primary is rewound, and comes back as a standby. */
    private void switchOver() throws IOException {
        withClient("a switchover", () -> {
            operator.switchOver("prod", "prod-2");
            operator.awaitHealthy("prod", 3);
        });
    }

    /** The store is away until the client commits again. */
    private void killThePrimary() throws IOException {
        withClient("a failover without the store", () -> {
            operator.takeStoreAway();
            operator.kill("prod-2");
            operator.node()
                    .await("kubectl get cluster prod -o jsonpath={.status.currentPrimary} | grep -E 'prod-[13]'");
            awaitCommits();
            operator.bringStoreBack();
            operator.awaitHealthy("prod", 3);
        });
    }

    private void killTheSidecar() throws IOException {
        String primary = operator.primary("prod");
        withClient("the death of a sidecar", () -> {
            operator.type("kill -KILL $(" + Operator.sidecarOf(primary) + ")");
            operator.archiveAll("prod");
        });
        assertThat(operator.type("kubectl logs " + primary + " -c tidemark")).contains("has ended with 137");
        assertThat(operator.primary("prod")).isEqualTo(primary);
    }

    private void expire() throws IOException {
        String primary = operator.primary("prod");
        String first = operator.type(
                "kubectl get backups -o jsonpath='{.items[*].status.backupId}' | xargs -n 1 | sort | head -n 1");
        // The first backup after a long break does not count for the retention.
        for (String target : List.of("primary", "prefer-standby")) {
            assertThat(operator.backup("prod", "on-" + target, target, "kind: full, " + QUICK_CHECKPOINTS))
                    .startsWith("completed");
        }
        String tidemark = "kubectl exec " + primary + " -c tidemark -- tidemark ";
        assertThat(operator.type(tidemark + "config show")).containsPattern("window.*14d");
        operator.type(tidemark + "expire --set cluster.prod.retention.window=1s --set cluster.prod.retention.grace=0s");
        assertThat(operator.type(tidemark + "info")).doesNotContain(first);
        assertThat(operator.backup("prod", "next", "prefer-standby", QUICK_CHECKPOINTS))
                .startsWith("completed");
        assertThat(operator.type("kubectl get backups -o jsonpath='{.items[*].status.backupId}'"))
                .doesNotContain(first);
        assertThat(operator.type("kubectl get backups -o name")).contains("on-prefer-standby");
    }

    private String requireSameRowsEverywhere() throws IOException {
        String rows = operator.sql("service/prod-rw", ROWS);
        for (String pod : List.of("prod-1", "prod-2", "prod-3")) {
            operator.awaitSql(pod, ROWS, rows);
        }
        assertThat(operator.sql("service/prod-rw", "SELECT n FROM ledger WHERE n > 0")
                        .lines()
                        .toList())
                .containsAll(operator.type("cat commits").lines().toList());
        operator.archiveAll("prod");
        return rows;
    }

    private void useTheCommands() throws IOException {
        assertThat(operator.type(page.block("tidemark sheet"))).contains("root");
        String tidemark = "kubectl exec service/prod-rw -c tidemark -- tidemark ";
        operator.sql("service/prod-rw", "CREATE TABLE lost AS SELECT 42 AS answer");
        operator.sql("service/prod-rw", "DROP TABLE lost");
        operator.archiveAll("prod");
        assertThat(operator.type(tidemark + "wal find --dropped=lost")).contains("lost");
        operator.type(page.block("tidemark extract"));
        assertThat(operator.sql("service/prod-rw", "TABLE lost")).isEqualTo("42");
        assertThat(operator.type("curl -s http://$(kubectl get pod " + operator.primary("prod")
                        + " -o jsonpath={.status.podIP}):9797/metrics | grep -m 9 ^tidemark"))
                .contains("tidemark_");
        operator.type(page.block("rehearsals:").replace("storage: 100Gi", "storage: 100Gi, tdeSecret: prod-tde"));
        operator.type("kubectl create job rehearsal --from cronjob/tidemark-prod-rehearse");
        operator.node()
                .await("! kubectl get pvc -o name | grep rehearsal && " + tidemark
                        + "info | grep -i 'rehears.*passed'");
    }

    private void loseTheNamespace() throws IOException {
        operator.type("kubectl delete namespace shop --wait=false; kubectl delete pods --all --force --grace-period 0");
        operator.node().await("! kubectl get namespace shop");
        operator.makeNamespace();
    }

    /** Returns the manual's lines for a recovery, without the wait. */
    private String recovery(String name) {
        String lines = page.block("cat > recovered.yaml")
                .replace("recovered", name)
                .replace(SERVER, MORE_VOLUMES + SERVER)
                .replaceAll("kubectl -n shop wait.*\n", "");
        return server == Node.Server.PG_TDE ? encrypting(lines) : lines;
    }

    private void requireRefusals() throws IOException {
        operator.type(recovery("prod"));
        operator.awaitField("cluster prod", ".status.phaseReason", "would archive under the same name");
        operator.type("kubectl delete cluster prod");
        operator.type(recovery("unmarked").replace("      isWALArchiver: true\n", ""));
        operator.awaitField("cluster unmarked", ".status.phaseReason", "add isWALArchiver: true");
        operator.type("kubectl delete cluster unmarked");
        if (server == Node.Server.PG_TDE) {
            operator.type(recovery("weaker")
                    .replace("pg_tde.wal_encrypt: \"on\", ", "")
                    .replaceAll(" +recoveryTarget.*\n", ""));
            operator.node()
                    .await("grep -s 'would encrypt less.*pg_tde.wal_encrypt' /var/log/pods/shop_weaker*/tidemark/*");
            operator.type("kubectl delete cluster weaker");
        }
    }

    private void recover(String name, String target, String rows) throws IOException {
        operator.type(recovery(name).replace(TIME, target));
        requireRecovered(name, rows);
    }

    private void requireRecovered(String name, String rows) throws IOException {
        operator.awaitHealthy(name, 1);
        assertThat(operator.sql(name + "-1", ROWS)).isEqualTo(rows);
        operator.sql(name + "-1", "INSERT INTO ledger VALUES (0, " + Node.MARK + ")");
        operator.archiveAll(name);
        assertThat(operator.backup(name, name, "primary", QUICK_CHECKPOINTS)).startsWith("completed");
        operator.type("kubectl delete cluster " + name);
    }

    /** The store goes away between the restore of the files and the replay. */
    private void recoverThroughAnOutage(String rows) throws IOException {

        operator.type("""
                echo 'archive-get: { deadline: 10s, patience: 0s }' >>tidemark.yaml
                kubectl create secret generic tidemark --from-file={tidemark.yaml,box.key,recovery.key.pub,s3.id,s3.secret} \\
                    --dry-run=client -o yaml | kubectl replace -f -
                before=$(ls /var/volumes/*/pgdata/pgsql_tmp.tidemark-recovery 2>/dev/null || true)
                """ + recovery("latest").replaceAll(" +recoveryTarget.*\n", "") + """
                until [ "$(ls /var/volumes/*/pgdata/pgsql_tmp.tidemark-recovery 2>/dev/null)" != "$before" ]; do sleep 0.05; done
                iptables -I\s""" + Operator.OUTAGE);
        operator.awaitField("pods -l cnpg.io/jobRole=full-recovery", ".items[*].status.phase", "Failed");
        assertThat(operator.type("kubectl get cluster latest")).doesNotContain("healthy");
        operator.bringStoreBack();
        requireRecovered("latest", rows);
        assertThat(operator.type(
                        "find /var/volumes -maxdepth 2 -name 'pgdata_*' -o -name 'pg_wal_*' -o -name 'data_*'"))
                .isEmpty();
    }

    private interface Steps {
        void run() throws IOException;
    }

    /** Lets the client commit before, during and after these steps. Its numbers go on where the table ends. */
    private void withClient(String what, Steps steps) throws IOException {
        String next = operator.sql("service/prod-rw", "SELECT greatest(max(n), 0) + 1000 FROM ledger");
        operator.node().host().write("/root/client", CLIENT.replace("n = 1;", "n = " + next + ";"));
        operator.type(
                "touch commits; : >times; systemd-run --quiet --collect --unit client --setenv HOME=/root bash /root/client");
        awaitCommits();
        steps.run();
        awaitCommits();
        operator.type("systemctl stop client");
        System.out.println(
                "longest pause of writes during " + what + ", in seconds: "
                        + operator.type(
                                "awk 'NR > 1 && $1 - last > most { most = $1 - last } { last = $1 } END { print most + 0 }' times"));
        operator.awaitSql("service/prod-rw", "SELECT count(*) FROM pg_stat_activity WHERE usename = 'app'", "0");
    }

    private void awaitCommits() throws IOException {
        operator.node()
                .await("[ $(wc -l <commits) -gt " + (Integer.parseInt(operator.type("wc -l <commits")) + 2) + " ]");
    }
}
