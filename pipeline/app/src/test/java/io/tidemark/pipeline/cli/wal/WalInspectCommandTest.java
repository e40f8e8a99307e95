package io.tidemark.pipeline.cli.wal;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import io.tidemark.pipeline.base.failure.IntegrityFailed;
import io.tidemark.pipeline.cli.TestCommands;
import io.tidemark.pipeline.cli.TestCommands.Ended;
import io.tidemark.pipeline.cli.command.ExitCode;
import io.tidemark.pipeline.postgres.wal.WalFixtures;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Inspects segments that a real server wrote. */
final class WalInspectCommandTest {
    private static final String FIRST = WalFixtures.BASIC.get(0);
    private static final String SECOND = WalFixtures.BASIC.get(1);

    @TempDir
    Path directory;

    private TestCommands bench;

    @BeforeEach
    void open() throws IOException {
        bench = new TestCommands(directory);
        for (String segment : List.of(FIRST, SECOND)) {
            Files.write(directory.resolve(segment), WalFixtures.basic(segment));
        }
    }

    private Ended inspect(String... arguments) {
        String[] all = new String[arguments.length + 2];
        all[0] = "wal";
        all[1] = "inspect";
        System.arraycopy(arguments, 0, all, 2, arguments.length);
        return bench.run(all);
    }

    @Test
    void records_areAsManyAsInPgWaldump_oneOnEachLine() {
        Ended ended = inspect("./" + FIRST);

        assertThat(ended.code()).as(ended.err()).isEqualTo(ExitCode.DONE);
        assertThat(ended.out().lines().skip(1)).hasSameSizeAs(WalFixtures.basicDump(FIRST));
        assertThat(ended.out()).contains("  XLOG          CHECKPOINT_");
    }

    @Test
    void conditions_areAllMet_inJsonToo() {
        List<JsonObject> commits = inspect("./" + FIRST, "--manager", "transaction", "--json")
                .out()
                .lines()
                .map(line -> JsonParser.parseString(line).getAsJsonObject())
                .toList();
        long xid = commits.get(0).get("xid").getAsLong();
        List<JsonObject> one = inspect("./" + FIRST, "--manager", "Transaction", "--xid", Long.toString(xid), "--json")
                .out()
                .lines()
                .map(line -> JsonParser.parseString(line).getAsJsonObject())
                .toList();

        assertThat(commits)
                .isNotEmpty()
                .allSatisfy(record ->
                        assertThat(record.get("resourceManager").getAsString()).isEqualTo("Transaction"));
        assertThat(one)
                .contains(commits.get(0))
                .allSatisfy(record -> assertThat(record.get("xid").getAsLong()).isEqualTo(xid));
    }

    @Test
    void statistics_addUpToAllRecords() {
        long records = inspect("./" + FIRST, "--statistics", "--json")
                .out()
                .lines()
                .mapToLong(line -> JsonParser.parseString(line)
                        .getAsJsonObject()
                        .get("records")
                        .getAsLong())
                .sum();

        assertThat(records).isEqualTo(WalFixtures.basicDump(FIRST).size());
    }

    @Test
    void damagedRecord_endsWithExitCode4_afterTheRecordsBeforeIt() throws IOException {
        byte[] damaged = WalFixtures.basic(FIRST);
        damaged[damaged.length / 2 + 100] ^= 1;
        Files.write(directory.resolve(FIRST), damaged);

        Ended ended = inspect("./" + FIRST);

        assertThat(ended.code()).isEqualTo(ExitCode.of(new IntegrityFailed("")));
        assertThat(ended.err()).contains("cannot be read further", "CRC-32C differs");
        assertThat(ended.out().lines()).hasSizeGreaterThan(10);
    }

    @Test
    void fileThatIsNoSegment_isRefusedWithAHint() throws IOException {
        Files.writeString(directory.resolve("notes"), "text");

        assertThat(inspect("./notes").err()).contains("does not have the name of a WAL segment");
        assertThat(inspect("notes").err()).contains("'notes' is not the name of a WAL segment", "./notes");
        assertThat(inspect("./" + FIRST, "--manager", "Heep").err())
                .contains("no resource manager is called 'Heep'", "Heap,");
        assertThat(inspect("./" + FIRST, "--relation", "orders").err()).contains("pg_relation_filepath");
    }
}
