package io.tidemark.pipeline.cli.repository;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.pipeline.backup.BackupOperation;
import io.tidemark.pipeline.backup.BackupOperation.Expired;
import io.tidemark.pipeline.base.failure.IntegrityFailed;
import io.tidemark.pipeline.base.failure.StoreFailed;
import io.tidemark.pipeline.maintenance.change.RunMode;
import io.tidemark.pipeline.maintenance.expire.Estate;
import io.tidemark.pipeline.maintenance.expire.ExpiryReport;
import io.tidemark.pipeline.maintenance.expire.ExpiryReport.Fate;
import io.tidemark.pipeline.maintenance.expire.ExpiryReport.Outcome;
import io.tidemark.pipeline.maintenance.expire.ExpiryVerdict;
import io.tidemark.pipeline.maintenance.expire.HoldReport;
import io.tidemark.pipeline.repository.catalog.layout.BackupLabel;
import io.tidemark.pipeline.repository.catalog.layout.SystemIdentifier;
import io.tidemark.pipeline.repository.json.Json;
import io.tidemark.sinks.AccessRefused;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The report of an expiry, for people and for scripts. */
final class ExpireTextTest {
    private static final SystemIdentifier SYSTEM = SystemIdentifier.parse("7710995161739907408");
    private static final BackupLabel OLD = new BackupLabel("20261120T020000Z-0a1b2c");
    private static final BackupLabel NEW = new BackupLabel("20261127T020000Z-0a1b2c");

    private static ExpiryReport report(List<String> problems, long refused) {
        return report(problems, refused, RunMode.APPLY);
    }

    private static ExpiryReport report(List<String> problems, long refused, RunMode mode) {
        return new ExpiryReport(
                "paris",
                mode.isDryRun(),
                List.of(
                        new Outcome(
                                OLD,
                                SYSTEM,
                                Fate.EXPIRED,
                                List.of("no rule keeps it"),
                                Instant.parse("2026-12-04T02:00:00.123Z"),
                                null),
                        new Outcome(
                                NEW,
                                SYSTEM,
                                Fate.KEPT,
                                List.of("it is the newest", "it is one of the last 1"),
                                null,
                                null)),
                12,
                3,
                3 << 20,
                2,
                List.of(),
                problems,
                refused == 0 ? List.of() : List.of("x: locked"),
                refused);
    }

    @Test
    void eachBackup_isALineWithItsReasons() {
        assertThat(ExpireText.lines(report(List.of(), 0, RunMode.DRY_RUN)))
                .containsExactly(
                        "repository \"paris\", nothing was changed",
                        "  expired       20261120T020000Z-0a1b2c  no rule keeps it; deleted after 2026-12-04T02:00:00Z",
                        "  kept          20261127T020000Z-0a1b2c  it is the newest; it is one of the last 1",
                        "  WAL           12 segments have expired, 2 would be deleted",
                        "  deleted       3 objects, 3.0 MiB would be deleted");
    }

    @Test
    void json_hasTheSame() {
        assertThat(Json.of(report(List.of(), 0)))
                .contains(
                        "\"repository\":\"paris\",\"dryRun\":false",
                        "\"fate\":\"expired\",\"reasons\":[\"no rule keeps it\"],\"until\":\"2026-12-04T02:00:00.123000Z\"",
                        "\"deletedSegments\":2");
    }

    @Test
    void damageAndRefusals_endInTheirOwnCodes() {
        assertThatCode(() -> ExpiryVerdict.requireDone(List.of(report(List.of(), 0))))
                .doesNotThrowAnyException();
        assertThatThrownBy(() -> ExpiryVerdict.requireDone(List.of(report(List.of("a manifest does not open"), 1))))
                .isInstanceOf(IntegrityFailed.class)
                .hasMessageContaining("a manifest does not open");
        assertThatThrownBy(() -> ExpiryVerdict.requireDone(List.of(report(List.of(), 1))))
                .isInstanceOf(StoreFailed.class)
                .hasMessageContaining("1 object could not be deleted");
    }

    @Test
    void afterABackupThatMayNotDelete_theReportSaysHowToExpire() {
        assertThat(ExpireText.lines(List.of(new Expired("paris", null, new AccessRefused("403", null)))))
                .containsExactly(
                        "  expiry        repository \"paris\": nothing was removed: 403. Run `tidemark expire` with an"
                                + " identity that may delete");
        assertThat(ExpireText.lines(List.of(new Expired("paris", report(List.of(), 0), null))))
                .containsExactly("  expiry        repository \"paris\": 1 expired, 0 removed, 3.0 MiB deleted");
    }

    @Test
    void backupThatWasBroughtBack_isReportedWithWhatIsMissing() {
        HoldReport report = new HoldReport("paris", OLD, HoldReport.Standing.BROUGHT_BACK, List.of("pack 3"), null);

        assertThat(ExpireText.lines(report))
                .containsExactly(
                        "backup 20261120T020000Z-0a1b2c in repository \"paris\" had expired; it is back, and held",
                        "  MISSING       pack 3");
    }

    @Test
    void walThatMustStayForAnUnfinishedBackup_isNamedInTheReportOfABackup() {
        Estate estate = new Estate();
        estate.days(2);
        BackupLabel running = estate.label();
        estate.intent(running, null, null, List.of());

        ExpiryReport report = estate.expire(Estate.keepLast(1, Duration.ofDays(7)));

        assertThat(ExpireText.lines(List.of(new BackupOperation.Expired("a", report, null))))
                .anyMatch(line -> line.contains(running.value()));
    }
}
