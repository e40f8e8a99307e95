package io.tidemark.packages.kubernetes;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeFalse;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.tidemark.packages.Release;
import io.tidemark.packages.TestHost;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/** A test host with a Kubernetes node, MinIO and PyKMIP. The script {@code node} says more. Commands run in {@code /root}. */
record Node(TestHost host, String major) implements AutoCloseable {
    /** Every row of the tests has this text, and no statement or log has it in one piece. */
    static final String MARK = "'ZEBRA' || 'MARK'";

    private static final String DEBIANS = "/usr/lib/postgresql/15";

    /** Which server the images have. */
    enum Server {
        PLAIN,
        PG_TDE
    }

    static Node start(Server server, String... mounts) throws IOException {
        String prefix = server == Server.PLAIN ? DEBIANS : System.getProperty("tidemark.pg_tde", "");
        assumeFalse(prefix.isEmpty(), "needs: a live pg_tde that runs on Debian 12");
        assumeTrue("root".equals(System.getProperty("user.name")), "needs: root, for a host of its own");
        List<String> all = new ArrayList<>(List.of(mounts));
        all.add(programs() + ":/k8s");
        all.add(Release.ROOT + "/deploy/compose/kms:/kms");
        // A chart has a link to the alerts.
        all.add(Release.ROOT + "/deploy/helm:/root/deploy/helm");
        all.add(Release.ROOT + "/deploy/monitoring:/root/deploy/monitoring");
        if (server == Server.PG_TDE) {
            all.add(prefix + ":" + prefix);
        }
        TestHost host = TestHost.start(all.toArray(String[]::new));
        host.succeed("/scripts/node up && /scripts/node postgresql " + prefix);
        host.succeed("printf owner-of-a-test >s3.id; printf secret-of-a-test >s3.secret; cp kms/* .");
        return new Node(host, host.succeed(prefix + "/bin/postgres --version | grep -oE '[0-9]+' | head -n 1"));
    }

    private static String programs() throws IOException {
        Process process = new ProcessBuilder(Release.ROOT + "/deploy/packages/src/test/sh/node", "programs")
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start();
        String directory = new String(process.getInputStream().readAllBytes(), UTF_8).strip();
        assertThat(directory).as("the programs of Kubernetes").isNotEmpty();
        return directory;
    }

    /** Runs lines of the manual, or of the test, with the images that this node has. They must succeed. */
    String type(String lines) throws IOException {
        return host.succeed(lines.replace("/postgresql:18", "/postgresql:" + major)
                .replace("/tidemark:2.0.0", "/tidemark:" + Release.VERSION));
    }

    /** Repeats a command until it succeeds. A rewind takes minutes, because pg_tde asks PyKMIP for each file. */
    void await(String command) throws IOException {
        host.succeed("until " + command
                + "; do [ $SECONDS -lt 550 ] || { echo \"waited in vain: $said\"; exit 1; }; sleep 1; done");
    }

    /** Returns the files in which a row can be read, on all volumes that pods have or had, and in the bucket. */
    String plainText() throws IOException {
        return host.run("grep -rlsa -D skip ZEBRAMARK /var/volumes /var/minio /var/lib/kubelet/pods")
                .said();
    }

    /** Prints what the pods have said, which is gone afterwards. */
    @Override
    public void close() throws IOException {
        host.run("kubectl get pods,pvc,jobs -A; kubectl get events -A --field-selector type=Warning;"
                + " tail -n 25 /var/log/pods/*/*/*.log | cut -c 1-600");
        host.close();
    }
}
