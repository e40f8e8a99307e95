package io.tidemark.it.repository;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import io.tidemark.it.cluster.Cluster;
import io.tidemark.it.cluster.Effort;
import io.tidemark.it.cluster.Ledger;
import io.tidemark.it.cluster.TestEnvironment;
import io.tidemark.pipeline.demo.scratch.PostgresServer;
import io.tidemark.pipeline.demo.scratch.Programs;
import io.tidemark.pipeline.repository.catalog.testing.Harm;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** Sixty backups of a real server whose tables come and go. Then each kind of object is harmed in each way, and shards look for it. */
@ExtendWith(TestEnvironment.Provided.class)
final class SixtyDaysTest {
    private static final int TABLES = 6;

    private final Cluster cluster;
    private final Ledger ledger = new Ledger(36_060);

    SixtyDaysTest(TestEnvironment environment) {
        cluster = new Cluster(environment, 17, List.of("local", "second"));
    }

    @AfterEach
    void cleanUp() {
        cluster.close();
    }

    @Test
    void keptPacks_stayBelowTwiceTheirLiveData_andEveryHarmIsFoundAndRepaired() throws Exception {
        assumeTrue(Effort.atLeast(2), "needs -Dtidemark.effort=2: it takes sixty backups");
        cluster.initRepositories();
        PostgresServer server = cluster.newServer(Map.of(), "--wal-segsize=1");
        server.start();
        double worst = 0;
        try (Connection session = server.connect()) {
            ledger.create(session);
            for (int day = 0; day < 60; day++) {
                Cluster.execute(session, "DROP TABLE IF EXISTS t" + (day - TABLES + 100));
                Cluster.execute(
                        session,
                        "CREATE TABLE t" + (day + 100) + " AS SELECT gen_random_uuid() FROM generate_series(1, 50000)");
                ledger.write(session, 2);
                cluster.backup(
                        server,
                        "--set",
                        "cluster.prod.retention.keep-last=2",
                        "--set",
                        "cluster.prod.retention.grace=0s");
                JsonObject packs = system(cluster.run("info", "--repository", "local", "--json"));
                worst = Math.max(
                        worst,
                        1
                                + packs.get("deadBytes").getAsDouble()
                                        / packs.get("liveBytes").getAsDouble());
            }
            Cluster.archiveEverything(session);
        }
        server.stop();
        System.out.println("the packs of the kept backups were at most " + worst + " times their live data");
        assertThat(worst).isLessThan(2);

        long objects = 0;
        for (int shard = 1; shard <= 4; shard++) {
            objects += system(verify("--shard", shard + "/4")).get("objects").getAsLong();
        }
        assertThat(objects).isEqualTo(system(verify()).get("objects").getAsLong());

        List<String> kinds = new ArrayList<>(List.of("/manifest$", "/pack/", "/wal/.*/[0-9A-F]{24}$"));
        kinds.addAll(cluster.isEncrypted() ? List.of("/tde/", "/tde-keys/") : List.of());
        for (String kind : kinds) {
            for (Harm harm : Harm.values()) {
                isFoundAndRepaired(harm, kind);
            }
        }
        assertThat(cluster.recovered("restored", "--repository", "local"))
                .isEqualTo(ledger.last().state());
    }

    private void isFoundAndRepaired(Harm harm, String kind) throws IOException {
        Path object = newest(kind);
        byte[] sound = Files.readAllBytes(object);
        harm.to(object, newest("/intent/0"));
        ownLikeItsDirectory(object);

        Programs.Outcome found = verify();
        assertThat(found.exit())
                .as(harm + " of " + object + ": " + found.said())
                .isEqualTo(4);
        assertThat(system(found).get("damage").toString())
                .contains(object.getFileName().toString());
        Programs.Outcome repaired = verify("--repair");
        assertThat(repaired.exit()).as(repaired.said()).isZero();

        // The next harm must meet a repository without a second object.
        try (Stream<Path> beside = Files.list(object.getParent())) {
            for (Path again :
                    beside.filter(file -> file.toString().contains(".again.")).toList()) {
                Files.delete(again);
            }
        }
        Files.write(object, sound);
    }

    private static void ownLikeItsDirectory(Path object) throws IOException {
        if (Files.exists(object)) {
            Files.setOwner(object, Files.getOwner(object.getParent()));
        }
    }

    private Path newest(String kind) throws IOException {
        Pattern pattern = Pattern.compile(kind);
        try (Stream<Path> all = Files.walk(cluster.repository("local"))) {
            return all.filter(Files::isRegularFile)
                    .filter(file -> pattern.matcher(file.toString()).find())
                    .max(Comparator.naturalOrder())
                    .orElseThrow();
        }
    }

    private Programs.Outcome verify(String... options) {
        return cluster.product()
                .run(
                        "verify",
                        Stream.concat(Stream.of("--repository", "local", "--json"), Stream.of(options))
                                .toArray(String[]::new));
    }

    private static JsonObject system(Programs.Outcome outcome) {
        return JsonParser.parseString(outcome.output())
                .getAsJsonObject()
                .getAsJsonArray("systems")
                .get(0)
                .getAsJsonObject();
    }
}
