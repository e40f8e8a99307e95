package io.tidemark.pipeline.cli.restore;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.crypto.postgres.Lsn;
import io.tidemark.crypto.postgres.TimelineId;
import io.tidemark.pipeline.base.failure.RefusedForSafety;
import io.tidemark.pipeline.base.failure.UsageError;
import io.tidemark.pipeline.cli.Commands;
import io.tidemark.pipeline.repository.catalog.layout.BackupLabel;
import io.tidemark.pipeline.restore.request.Destination;
import io.tidemark.pipeline.restore.request.RecoveryGoal;
import io.tidemark.pipeline.restore.request.RecoveryTarget;
import io.tidemark.pipeline.restore.request.RestoreRequest;
import io.tidemark.pipeline.restore.request.Standby;
import io.tidemark.pipeline.restore.time.TimeReader;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Instant;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class RestoreOptionsTest {
    private static final Path HERE = Path.of("/home/me");
    private static final TimeReader TIMES =
            new TimeReader(Clock.fixed(Instant.parse("2026-12-24T02:10:00Z"), ZoneId.of("Europe/Paris")));

    @Test
    void onlyADirectory_meansACopyWithAllArchivedWal() {
        assertThat(request()).isEqualTo(RestoreRequest.latest(Path.of("/new")));
    }

    @Test
    void relativePlace_isFromHere() {
        assertThat(asked("--to", "new").request(HERE, TIMES, null).destination().directory())
                .isEqualTo(Path.of("/home/me/new"));
    }

    @Test
    void eachTarget_isThatTarget() {
        assertThat(request("--latest").goal().target()).isEqualTo(new RecoveryTarget.Latest());
        assertThat(request("--immediate").goal().target()).isEqualTo(new RecoveryTarget.Immediate());
        assertThat(request("--time", "2026-11-22 15:00:00+01").goal().target())
                .isEqualTo(new RecoveryTarget.Time(Instant.parse("2026-11-22T14:00:00Z")));
        assertThat(request("--lsn", "16/B374D848").goal().target())
                .isEqualTo(new RecoveryTarget.Position(Lsn.parse("16/B374D848")));
        assertThat(request("--xid", "700").goal().target()).isEqualTo(new RecoveryTarget.Transaction(700));
        assertThat(request("--name", "before drop").goal().target()).isEqualTo(new RecoveryTarget.Name("before drop"));
    }

    @Test
    void action_withoutATarget_isRefused_unlessItIsWhatPostgresqlDoesThen() {
        for (String action : List.of("pause", "shutdown")) {
            assertThatThrownBy(() -> request("--latest", "--action", action))
                    .isInstanceOf(UsageError.class)
                    .hasMessageContaining("--action " + action + " has no meaning without a target");
        }
        assertThat(request("--action", "promote").destination().action()).isEqualTo(Destination.Action.PROMOTE);
    }

    @Test
    void serverAtATarget_isPromoted_unlessItIsToldToPause() {
        assertThat(request("--xid", "700", "--exclusive").destination().action())
                .isEqualTo(Destination.Action.PROMOTE);
        assertThat(request("--time", "23:26").destination().action()).isEqualTo(Destination.Action.PROMOTE);
        assertThat(request("--xid", "700", "--action", "pause").destination().action())
                .isEqualTo(Destination.Action.PAUSE);
    }

    @Test
    void otherOptions_areTakenOver() {
        RestoreRequest request = request(
                "--lsn",
                "0/3000000",
                "--exclusive",
                "--action",
                "promote",
                "--same-cluster",
                "--timeline",
                "12",
                "--at-least",
                "0/4000000",
                "--backup",
                "20261127T020000Z-0a1b2c",
                "--system-identifier",
                "7710995161739907408",
                "--tablespace-map",
                "/mnt/ts=/srv/ts");

        assertThat(request.goal().inclusion()).isEqualTo(RecoveryGoal.Inclusion.EXCLUSIVE);
        assertThat(request.destination().action()).isEqualTo(Destination.Action.PROMOTE);
        assertThat(request.destination().lineage()).isEqualTo(Destination.Lineage.SAME_CLUSTER);
        assertThat(request.goal().timeline()).isEqualTo(TimelineId.of(12));
        assertThat(request.goal().atLeast()).isEqualTo(new RecoveryTarget.Position(Lsn.parse("0/4000000")));
        assertThat(request.destination().locations()).containsEntry(Path.of("/mnt/ts"), Path.of("/srv/ts"));
    }

    @Test
    void timeline_byTheDigitsOfFileNames_isHexadecimal() {
        for (String same : List.of("12", "0000000C", "0000000c.history", "0000000C0000000100000002", "0xC")) {
            assertThat(request("--timeline", same).goal().timeline()).as(same).isEqualTo(TimelineId.of(12));
        }
    }

    @Test
    void timeline_latestAndCurrent_areReadAsPostgresqlReadsThem() {
        assertThat(request("--timeline", "latest").goal().follow()).isEqualTo(RecoveryGoal.Follow.LATEST);
        assertThat(request("--timeline", "current").goal().follow()).isEqualTo(RecoveryGoal.Follow.CURRENT);
        assertThat(request("--timeline", "latest").goal().timeline()).isNull();
        assertThatThrownBy(() -> request("--timeline", "newest"))
                .isInstanceOf(UsageError.class)
                .hasMessageContaining("latest or current");
    }

    @Test
    void timeWithoutAZone_isInTheHosts_unlessTheClocksShowItTwice() {
        assertThat(request("--time", "23:26").goal().target())
                .isEqualTo(new RecoveryTarget.Time(Instant.parse("2026-12-23T22:26:00Z")));
        assertThatThrownBy(() -> request("--time", "2026-10-25 02:30:00")).isInstanceOf(RefusedForSafety.class);
    }

    @Test
    void severalTargets_areRefused() {
        assertThatThrownBy(() -> request("--latest", "--xid", "700"))
                .isInstanceOf(UsageError.class)
                .hasMessageContaining("--latest, --xid");
    }

    @Test
    void atLeast_withATime_isReadAsTargetsAre() {
        assertThat(request("--at-least", "2026-11-22 15:00:00+01").goal().atLeast())
                .isEqualTo(new RecoveryTarget.Time(Instant.parse("2026-11-22T14:00:00Z")));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "--action=later",
                "--timeline=0",
                "--timeline=x",
                "--lsn=7",
                "--backup=yesterday",
                "--at-least=soon",
                "--tablespace-map=/mnt/ts",
                "--tablespace-map==/x",
                "--tablespace-map=/x=",
                "--system-identifier=x",
                "--xid=x"
            })
    void malformedValue_isAUsageError(String option) {
        assertThatThrownBy(() -> request(option)).isInstanceOf(UsageError.class);
    }

    @Test
    void mappingTwice_isAUsageError() {
        assertThatThrownBy(() -> request("--tablespace-map", "/a=/b", "--tablespace-map", "/a=/c"))
                .isInstanceOf(UsageError.class)
                .hasMessageContaining("twice");
    }

    @Test
    void before_allowsNoOtherTarget_andPromotes() {
        assertThat(asked("--before", "DROP TABLE shop.orders;").before(new TimeReader(Clock.systemUTC())))
                .hasToString("drop of shop.orders");
        assertThat(asked().before(new TimeReader(Clock.systemUTC()))).isNull();
        for (List<String> other : List.of(
                List.of("--time", "2026-11-22 15:00:00Z"),
                List.of("--latest"),
                List.of("--exclusive"),
                List.of("--action", "pause"))) {
            List<String> all = new ArrayList<>(List.of("--before", "truncate orders"));
            all.addAll(other);
            assertThatThrownBy(() -> request(all.toArray(String[]::new)))
                    .isInstanceOf(UsageError.class)
                    .hasMessageContaining(other.get(0));
        }
    }

    @Test
    void inPlace_takesTheConfiguredDirectory_andLeavesAServerThatWritesAndArchives() {
        RestoreRequest request = asked("--in-place").request(HERE, TIMES, Path.of("/var/lib/pg"));

        assertThat(request.destination().directory()).isEqualTo(Path.of("/var/lib/pg"));
        assertThat(request.destination().onto()).isEqualTo(Destination.Onto.RENAMED_CLUSTER);
        assertThat(request.destination().lineage()).isEqualTo(Destination.Lineage.SAME_CLUSTER);
        assertThat(request.destination().action()).isEqualTo(Destination.Action.PROMOTE);
        assertThat(request("--in-place", "--immediate", "--action", "pause")
                        .destination()
                        .action())
                .isEqualTo(Destination.Action.PAUSE);
    }

    @Test
    void withoutADirectory_theErrorNamesBothOptions() {
        assertThatThrownBy(() -> asked().request(HERE, TIMES, Path.of("/var/lib/pg")))
                .isInstanceOfSatisfying(
                        UsageError.class,
                        e -> assertThat(e.hint().orElseThrow()).contains("--to DIR", "--in-place"));
        assertThatThrownBy(() -> asked("--in-place").request(HERE, TIMES, null))
                .isInstanceOf(UsageError.class)
                .hasMessageContaining("no data-directory");
        assertThatThrownBy(() -> request("--in-place", "--delta")).isInstanceOf(UsageError.class);
    }

    private static RestoreRequest request(String... options) {
        List<String> all = new ArrayList<>(List.of("--to", "/new"));
        all.addAll(List.of(options));
        return asked(all.toArray(String[]::new)).request(HERE, TIMES, null);
    }

    private static RestoreOptions asked(String... options) {
        List<String> all = new ArrayList<>(List.of("restore"));
        all.addAll(List.of(options));
        return ((RestoreCommand) Commands.parse(all.toArray(String[]::new)).verb()).asked;
    }

    @Test
    void standby_isOfTheSameCluster_andReplaysNoWalOfTheOldDirectory() {
        RestoreRequest request = request("--standby", "--delta", "--primary", "host=db1", "--slot", "db2");
        assertThat(request.destination().standby()).isEqualTo(new Standby("host=db1", "db2"));
        assertThat(request.destination().lineage()).isEqualTo(Destination.Lineage.SAME_CLUSTER);
        assertThat(request.destination().mayReplayOldClustersWal()).isFalse();
        assertThat(request.withBackup(new BackupLabel("20261122T150000Z-0a1b2c"))
                        .destination()
                        .standby())
                .isEqualTo(request.destination().standby());
    }

    @Test
    void standby_refusesWhatWouldMakeItDifferFromItsPrimary_andAPassword() {
        for (String options : List.of(
                "--immediate",
                "--before|drop table t",
                "--database|shop",
                "--wal-from|/wal",
                "--principal-key|a:b",
                "--slot|db2",
                "--primary|host=a|--slot|Db-2",
                "--primary|host=a password=b",
                "--primary|nonsense")) {
            assertThatThrownBy(() -> request(("--standby|" + options).split("\\|", -1)))
                    .as(options)
                    .isInstanceOf(UsageError.class);
        }
        assertThatThrownBy(() -> request("--primary", "host=a")).isInstanceOf(UsageError.class);
    }
}
