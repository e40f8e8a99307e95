package io.tidemark.packages.kubernetes;

import static org.junit.jupiter.api.Assumptions.assumeFalse;

import io.tidemark.packages.TestHost;
import java.io.IOException;
import java.util.stream.Stream;

/** CloudNativePG on a node, with our plugin. The methods work in the namespace {@code shop}. */
record Operator(Node node, ManualPage page) implements AutoCloseable {
    static final String ROWS = "SELECT count(*), md5(string_agg(n || note, '' ORDER BY n)) FROM ledger";
    static final String OUTAGE = "INPUT -p tcp --dport 9000 -j REJECT --reject-with tcp-reset";

    /** {@code -Dtidemark.cnpg=DIR} names the operator: its program {@code manager} and its manifest. */
    static Operator start(Node.Server server, String... mounts) throws IOException {
        String operator = System.getProperty("tidemark.cnpg", "");
        assumeFalse(operator.isEmpty(), "needs: CloudNativePG's operator");
        String[] all =
                Stream.concat(Stream.of(operator + ":/cnpg"), Stream.of(mounts)).toArray(String[]::new);
        Operator started = new Operator(Node.start(server, all), ManualPage.of("cloudnativepg.md"));
        // The node has two processors to give away.
        started.type("/scripts/node operator /cnpg\n"
                + started.page.block("helm install").strip() + " --set replicas=1,sidecarResources.requests.cpu=10m");
        started.type("kubectl config set-context --current --namespace shop");
        return started;
    }

    String type(String lines) throws IOException {
        return node.type(lines);
    }

    /** Makes the namespace and its Secrets from the files in the host. No pod may have more rights than the standard {@code restricted} gives. */
    void makeNamespace() throws IOException {
        type(page.block("kubectl create namespace") + page.block("secret generic prod-tde")
                + "kubectl label namespace shop pod-security.kubernetes.io/enforce=restricted");
    }

    String primary(String cluster) throws IOException {
        return type("kubectl get cluster " + cluster + " -o jsonpath={.status.currentPrimary}");
    }

    String sql(String pod, String statements) throws IOException {
        return type(psql(pod, statements));
    }

    static String psql(String pod, String statements) {
        return "kubectl exec " + pod + " -c postgres -- psql -XAtq -v ON_ERROR_STOP=1 app -c "
                + TestHost.quoted(statements);
    }

    void awaitSql(String pod, String query, String expected) throws IOException {
        node.await("said=$(" + psql(pod, query) + ") && [ \"$said\" = " + TestHost.quoted(expected) + " ]");
    }

    /** Waits until a field of an object has these words, and returns the field. */
    String awaitField(String object, String path, String words) throws IOException {
        String get = "kubectl get " + object + " -o jsonpath=" + TestHost.quoted("{" + path + "}");
        node.await("said=$(" + get + ") && [[ $said = *" + TestHost.quoted(words) + "* ]]");
        return type(get);
    }

    String awaitCondition(String cluster, String type, String words) throws IOException {
        return awaitField("cluster " + cluster, ".status.conditions[?(@.type==\"" + type + "\")].message", words);
    }

    /** Lets the store refuse all connections. */
    void takeStoreAway() throws IOException {
        type("iptables -I " + OUTAGE);
    }

    /** Does the same for one pod. Returns the command that ends it. */
    String takeStoreFrom(String pod) throws IOException {
        String rule = OUTAGE + " -s " + type("kubectl get pod " + pod + " -o jsonpath={.status.podIP}");
        type("iptables -I " + rule);
        return "iptables -D " + rule;
    }

    void bringStoreBack() throws IOException {
        type("iptables -D " + OUTAGE);
    }

    /** This is what {@code kubectl cnpg promote} does. */
    void switchOver(String cluster, String pod) throws IOException {
        type("kubectl patch cluster " + cluster
                + " --subresource status --type merge -p '{\"status\":{\"targetPrimary\":\"" + pod
                + "\",\"phase\":\"Switchover in progress\"}}'");
        awaitField("cluster " + cluster, ".status.currentPrimary", pod);
    }

    /** Returns the command that prints the process of a pod's sidecar, as the host sees it. */
    static String sidecarOf(String pod) {
        return "for p in $(pgrep -f '[M]ain cnpg sidecar'); do ! grep -qz ^POD_NAME=" + pod
                + " /proc/$p/environ || echo $p; done";
    }

    /** Sends a signal to those processes of a pod whose command lines match. */
    void signal(String pod, String signal, String pattern) throws IOException {
        type("kill -" + signal + " $(pgrep --ns $(" + sidecarOf(pod) + ") --nslist pid -f '" + pattern + "')");
    }

    void kill(String pod) throws IOException {
        signal(pod, "KILL", "^(/controller/manager|postgres)");
        type("kubectl delete pod " + pod + " --force --grace-period 0");
    }

    /** Waits until the primary streams to all other instances, and the operator has nothing left to do. */
    void awaitHealthy(String cluster, int instances) throws IOException {
        awaitSql(
                "service/" + cluster + "-rw",
                "SELECT count(*) FROM pg_stat_replication WHERE state = 'streaming' AND application_name <> 'pg_basebackup'",
                Integer.toString(instances - 1));
        awaitField(
                "cluster " + cluster,
                ".status.readyInstances} {.status.phase",
                instances + " Cluster in healthy state");
    }

    /** Returns when the archive has every commit up to now. */
    void archiveAll(String cluster) throws IOException {
        String primary = primary(cluster);
        String last =
                sql(primary, "SELECT pg_walfile_name(pg_logical_emit_message(true, 'test', '')), pg_switch_wal()");
        awaitSql(primary, "SELECT last_archived_wal >= '" + last.substring(0, 24) + "' FROM pg_stat_archiver", "t");
    }

    /** Returns the phase of the Backup, its metadata and its error, when it has ended. */
    String backup(String cluster, String name, String target, String parameters) throws IOException {
        type("""
                kubectl apply -f - <<END
                apiVersion: postgresql.cnpg.io/v1
                kind: Backup
                metadata: { name: %s }
                spec: { cluster: { name: %s }, target: %s, method: plugin, pluginConfiguration: { name: tidemark, parameters: { %s } } }
                END""".formatted(name, cluster, target, parameters));
        return awaitBackup(name);
    }

    String awaitBackup(String name) throws IOException {
        node.await("kubectl get backup " + name + " -o jsonpath={.status.phase} | grep -E 'completed|failed'");
        return type("kubectl get backup " + name
                + " -o jsonpath='{.status.phase} {.status.pluginMetadata} {.status.error}'");
    }

    @Override
    public void close() throws IOException {
        node.host().run("kubectl get clusters,backups -o jsonpath='{range .items[*]}{.status}{\"\\n\"}{end}'");
        node.close();
    }
}
