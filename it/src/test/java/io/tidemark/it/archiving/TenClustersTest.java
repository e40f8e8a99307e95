package io.tidemark.it.archiving;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import io.tidemark.it.cluster.Cluster;
import io.tidemark.it.cluster.TestEnvironment;
import io.tidemark.it.s3.Identity;
import io.tidemark.it.s3.S3Server;
import io.tidemark.it.s3.S3Servers;
import io.tidemark.it.s3.proxy.ChaosProxy;
import io.tidemark.it.s3.proxy.Gate;
import io.tidemark.it.s3.proxy.HttpHead;
import io.tidemark.pipeline.demo.Product;
import io.tidemark.pipeline.demo.scratch.Programs;
import io.tidemark.pipeline.postgres.wal.WalFixtures;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.extension.ExtendWith;

/**
 * Ten clusters archive through one daemon, and the store never answers for one of them. The others must not be delayed, and the
 * daemon's status must name the one that hangs. There are only data directories and no servers, because PostgreSQL would only
 * run the same command.
 */
@ExtendWith({TestEnvironment.Provided.class, S3Servers.Provided.class})
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class TenClustersTest {
    private static final Duration LIMIT = Duration.ofMinutes(2);
    private static final String SEGMENT = WalFixtures.CLUSTER.get(0);
    private static final String HANGING = "hanging";
    private static final List<String> OTHERS =
            IntStream.range(1, 10).mapToObj(number -> "well" + number).toList();

    private final Cluster cluster;
    private final ChaosProxy proxy;
    private final Product product;
    private final SilentFor silence = new SilentFor(HANGING);

    /** The object store with a proxy in front of it. */
    private record Behind(S3Server server, ChaosProxy proxy) implements S3Server {
        @Override
        public String name() {
            return server.name() + " behind a proxy";
        }

        @Override
        public URI endpoint() {
            return proxy.endpoint();
        }

        @Override
        public Identity owner() {
            return server.owner();
        }

        @Override
        public Optional<Path> authority() {
            return Optional.empty();
        }

        @Override
        public String newBucket() {
            return server.newBucket();
        }
    }

    /** Holds back every request for one cluster until the test allows it. */
    private record SilentFor(String name, CountDownLatch asked, CountDownLatch over) implements Gate {
        SilentFor(String name) {
            this(name, new CountDownLatch(1), new CountDownLatch(1));
        }

        @Override
        public Verdict on(HttpHead request) {
            if (request.firstLine().contains(name)) {
                asked.countDown();
                try {
                    over.await();
                } catch (InterruptedException closed) {
                    Thread.currentThread().interrupt();
                }
            }
            return new Verdict(request, null);
        }

        @Override
        public @Nullable Refusal onMissing(HttpHead request) {
            return null;
        }
    }

    TenClustersTest(TestEnvironment environment, S3Servers servers) {
        S3Server server = servers.s3proxy().http();
        proxy = new ChaosProxy(server.endpoint());
        cluster = new Cluster(environment, 17, List.of("far"))
                .withOwnProcesses()
                .inBucket("far", new Behind(server, proxy));
        product = cluster.productWith("ten.yaml", configuration());
    }

    private String configuration() {
        List<String> all = new ArrayList<>(OTHERS);
        all.add(HANGING);
        return all.stream()
                        .map(name -> "  %s: { data-directory: %s }\n".formatted(name, directory(name)))
                        .collect(Collectors.joining("", "cluster:\n", ""))
                + "repository: { far: { " + cluster.bucket("far") + " } }\n"
                + cluster.keys()
                + "archive-push: { deadline: 20s }\ndaemon: { start: never, metrics: off }\n";
    }

    private Path directory(String name) {
        return cluster.directory().resolve(name);
    }

    @BeforeAll
    void makeClusters() {
        for (String name : OTHERS) {
            makeCluster(name);
        }
        makeCluster(HANGING);
    }

    private void makeCluster(String name) {
        cluster.newDirectory(name);
        cluster.newDirectory(name + "/global");
        cluster.newDirectory(name + "/pg_wal");
        cluster.newFile(name + "/global/pg_control", Arrays.copyOf(WalFixtures.clusterControl(), 8192));
        cluster.newFile(name + "/pg_wal/" + SEGMENT, WalFixtures.cluster(SEGMENT));
        Programs.Outcome init = product.run("init", "--cluster", name, "--without-recovery-key");
        assertThat(init.exit()).as(init.said()).isZero();
    }

    @AfterAll
    void cleanUp() {
        silence.over().countDown();
        product.run("daemon", "stop");
        proxy.close();
        cluster.close();
    }

    private String[] push(String name) {
        return new String[] {"--cluster", name, "pg_wal/" + SEGMENT};
    }

    private JsonObject status() {
        Programs.Outcome status = product.run("daemon", "status", "--json");
        return JsonParser.parseString(status.output()).getAsJsonObject();
    }

    /** Returns the status of a cluster's repository. */
    private static JsonObject repository(JsonObject status, String name) {
        for (JsonElement each : status.getAsJsonArray("clusters")) {
            JsonObject shown = each.getAsJsonObject();
            if (shown.get("name").getAsString().equals(name)) {
                return shown.getAsJsonArray("repositories").get(0).getAsJsonObject();
            }
        }
        throw new AssertionError("the status knows no cluster " + name);
    }

    @Test
    void storeThatNeverAnswersForOneCluster_delaysNoOther_andIsReported() throws Exception {
        Programs.Running daemon = cluster.watch(product.start("daemon"));
        while (!status().get("running").getAsBoolean()) {
            assertThat(daemon.endsWithin(Duration.ofMillis(100)))
                    .as("the daemon")
                    .isFalse();
        }
        proxy.setGate(silence);
        Programs.Running hanging = product.in(directory(HANGING)).start("archive-push", push(HANGING));
        assertThat(silence.asked().await(LIMIT.toSeconds(), TimeUnit.SECONDS)).isTrue();

        for (String name : OTHERS) {
            Programs.Outcome pushed = product.in(directory(name)).run("archive-push", push(name));
            assertThat(pushed.exit()).as(pushed.said()).isZero();
        }

        // Either the store's error or the command's deadline can come first. PostgreSQL runs the command again in both
        // cases.
        assertThat(hanging.outcome(LIMIT).exit()).isIn(6, 10);
        JsonObject status = status();
        assertThat(status.getAsJsonObject("calls").get("declined").getAsInt()).isZero();
        for (String name : OTHERS) {
            assertThat(repository(status, name).get("archivedFiles").getAsInt())
                    .as(name)
                    .isEqualTo(1);
            assertThat(repository(status, name).getAsJsonObject("errors").size())
                    .as(name)
                    .isZero();
        }
        assertThat(repository(status, HANGING).get("archivedFiles").getAsInt()).isZero();
        assertThat(repository(status, HANGING).getAsJsonObject("errors").size()).isPositive();
        assertThat(repository(status, HANGING).get("lastError").getAsString()).isNotEmpty();

        silence.over().countDown();

        Programs.Outcome again = product.in(directory(HANGING)).run("archive-push", push(HANGING));
        assertThat(again.exit()).as(again.said()).isZero();
    }
}
