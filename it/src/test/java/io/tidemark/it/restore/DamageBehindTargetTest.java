package io.tidemark.it.restore;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.it.cluster.Cluster;
import io.tidemark.it.cluster.Ledger;
import io.tidemark.it.cluster.TestEnvironment;
import io.tidemark.pipeline.demo.scratch.PostgresServer;
import io.tidemark.pipeline.demo.scratch.Programs;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/**
 * A corrupt or missing segment must not stop a restore whose target lies before it. The plan reads the last segment, and PostgreSQL reads
 * ahead of the replay.
 */
@ExtendWith(TestEnvironment.Provided.class)
final class DamageBehindTargetTest {
    private final Cluster cluster;
    private final Ledger ledger = new Ledger(40_032);
    private final List<Path> segments = new ArrayList<>();

    DamageBehindTargetTest(TestEnvironment environment) {
        cluster = Cluster.of(environment);
    }

    /** The backup has commits 1 and 2. Each of the three segments after it has two more. */
    @BeforeEach
    void archive() throws IOException, SQLException {
        cluster.initRepositories();
        PostgresServer origin = cluster.newServer(Map.of(), "--wal-segsize=1");
        origin.start();
        try (Connection session = origin.connect()) {
            ledger.create(session);
            ledger.write(session, 2);
            cluster.backup(origin);
            while (segments.size() < 3) {
                ledger.write(session, 2);
                Cluster.archiveEverything(session);
                segments.add(cluster.lastSegment("local"));
            }
        }
        origin.stopAtOnce();
    }

    @AfterEach
    void cleanUp() {
        cluster.close();
    }

    @Test
    void corruptOrMissingSegment_stopsOnlyTheRestoresThatNeedIt() throws Exception {
        cut(segments.get(2));

        assertThat(cluster.recovered("time", "--time", ledger.commit(5).time())).isEqualTo(ledger.stateAfter(5));
        assertThat(cluster.recovered("immediate", "--immediate")).isEqualTo(ledger.stateAfter(2));

        assertRefused("--latest");
        assertRefused("--time", ledger.commit(7).time());
        // Only the next transaction would show PostgreSQL that this time is reached.
        Matcher hint = Pattern.compile("--lsn (\\S+) is the last transaction")
                .matcher(assertRefused("--time", ledger.commit(6).time()));
        assertThat(hint.find()).isTrue();
        assertThat(cluster.recovered("hint", "--lsn", hint.group(1))).isEqualTo(ledger.stateAfter(6));

        Files.delete(segments.get(0));
        assertThat(cluster.recovered("before-a-gap", "--immediate")).isEqualTo(ledger.stateAfter(2));
    }

    @Test
    void damageThatVerifyHasFound_doesNotStopARecoveryThatEndsBeforeIt() throws Exception {
        cut(segments.get(1));
        assertThat(cluster.product().run("verify").exit()).isEqualTo(4);

        assertThat(cluster.recovered("xid", "--xid", ledger.commit(4).xid())).isEqualTo(ledger.stateAfter(4));
    }

    @Test
    void damageThatNobodyKnows_stopsRecovery_whichGoesOnAsTheManualSays() throws Exception {
        PostgresServer copy = cluster.restore("copy", "--xid", ledger.commit(4).xid());
        cut(segments.get(1));
        assertThat(copy.tryStart().succeeded()).isFalse();
        assertThat(copy.lastLog()).contains("exit code 205");

        Files.writeString(
                copy.dataDirectory().resolve("postgresql.auto.conf"),
                "recovery_prefetch = off\n",
                StandardOpenOption.APPEND);

        assertThat(cluster.recovered(copy)).isEqualTo(ledger.stateAfter(4));
    }

    /** Returns the error. */
    private String assertRefused(String... target) {
        Path directory = cluster.directory().resolve("refused");
        List<String> words = new ArrayList<>(List.of("--to", directory.toString()));
        words.addAll(List.of(target));

        Programs.Outcome outcome = cluster.product().run("restore", words.toArray(String[]::new));

        assertThat(outcome.exit()).as(outcome.said()).isEqualTo(4);
        assertThat(outcome.errors()).contains(segments.get(2).getFileName() + " on the way", "--lsn");
        assertThat(directory).doesNotExist();
        return outcome.errors();
    }

    private static void cut(Path object) throws IOException {
        byte[] sound = Files.readAllBytes(object);
        Files.write(object, Arrays.copyOf(sound, sound.length - 1));
    }
}
