package io.tidemark.pipeline.cli.check;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import io.tidemark.pipeline.ExpectedOutput;
import io.tidemark.pipeline.base.config.Advice;
import io.tidemark.pipeline.base.failure.FailureKind;
import io.tidemark.pipeline.base.failure.UsageError;
import io.tidemark.pipeline.check.probe.Finding;
import io.tidemark.pipeline.cli.command.Contract;
import io.tidemark.pipeline.cli.command.DurationOption;
import io.tidemark.pipeline.cli.command.ExitCode;
import io.tidemark.pipeline.repository.json.Json;
import io.tidemark.sinks.StoreUnavailable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

final class CheckReportTest {
    private static final Finding OK = Finding.ok("fsync", "on");
    private static final Finding WARN = Finding.warning("archive_timeout", "0: days", "set it");

    private static CheckReport report(Finding... findings) {
        return new CheckReport("prod", List.of(findings), Duration.ofMillis(3200), Duration.ofSeconds(60));
    }

    private static Finding failed(FailureKind kind) {
        return Finding.failed("p", kind, "what | where", "do it");
    }

    @Test
    void warningsAndSkipped_doNotChangeTheExitCode() {
        assertThat(report(OK, WARN, Finding.skipped("x", "why")).worst()).isEqualTo(ExitCode.DONE);
    }

    @Test
    void advice_isOkForExitCodesNagiosAndScripts() {
        Finding advice = Finding.advice(Advice.PLAIN_WAL, "pg_tde", "plain", "encrypt it");
        CheckReport report = report(advice);

        assertThat(report.worst()).isEqualTo(ExitCode.DONE);
        assertThat(report.nagiosCode()).isEqualTo(ExitCode.DONE);
        assertThat(report.nagiosLine()).isEqualTo(report(OK).nagiosLine());
        assertThat(Json.of(report.json(/* dryRun= */ false)))
                .contains(
                        "{\"status\":\"ok\",\"probe\":\"pg_tde\",\"found\":\"plain\",\"hint\":\"encrypt it\",\"advice\":\"plain-wal\",\"name\":\"plain-wal\"}");
        assertThat(CheckReport.lines(advice, /* coloured= */ false))
                .containsExactly("ADVICE   pg_tde           plain [plain-wal]", "         HINT: encrypt it");
    }

    @Test
    void worstFailure_isDamage_thenKeys_thenTheStore_thenTheServer() {
        assertThat(report(failed(FailureKind.DEADLINE), failed(FailureKind.USAGE))
                        .worst())
                .isEqualTo(ExitCode.USAGE);
        assertThat(report(failed(FailureKind.POSTGRES), failed(FailureKind.USAGE))
                        .worst())
                .isEqualTo(ExitCode.USAGE);
        assertThat(report(failed(FailureKind.POSTGRES), Finding.failed("s", new StoreUnavailable("down", null)))
                        .worst())
                .isEqualTo(ExitCode.STORE);
        assertThat(report(failed(FailureKind.KEYS), failed(FailureKind.STORE)).worst())
                .isEqualTo(ExitCode.KEYS);
        assertThat(report(failed(FailureKind.KEYS), failed(FailureKind.INTEGRITY))
                        .worst())
                .isEqualTo(ExitCode.INTEGRITY);
        assertThat(report(failed(FailureKind.INTEGRITY), Finding.failed("b", new IllegalStateException("bug")))
                        .worst())
                .isEqualTo(ExitCode.BUG);
        for (FailureKind kind : FailureKind.values()) {
            assertThat(CheckReport.WORST_FIRST).contains(ExitCode.of(kind));
        }
    }

    @Test
    void orderOfExitCodes_isTheDocumentedOne() throws IOException {
        String documented =
                Files.readString(Path.of(System.getProperty("tidemark.root"), "docs/reference/exit-codes.md"));

        assertThat(documented)
                .contains(String.join(
                        ", ",
                        CheckReport.WORST_FIRST.stream()
                                .map(code -> String.valueOf(code.number()))
                                .toList()));
    }

    @Test
    void json_isOneObjectWithEveryFinding() {
        JsonObject json = JsonParser.parseString(
                        Json.of(report(OK, WARN, failed(FailureKind.KEYS)).json(/* dryRun= */ true)))
                .getAsJsonObject();

        assertThat(json.toString())
                .isEqualTo("{\"cluster\":\"prod\",\"status\":\"fail\",\"exitCode\":5,\"dryRun\":true,\"seconds\":3.2,"
                        + "\"counts\":{\"ok\":1,\"skipped\":0,\"warn\":1,\"fail\":1},\"findings\":["
                        + "{\"status\":\"ok\",\"probe\":\"fsync\",\"found\":\"on\",\"name\":\"fsync\"},"
                        + "{\"status\":\"warn\",\"probe\":\"archive_timeout\",\"found\":\"0: days\",\"hint\":\"set it\",\"name\":\"archive_timeout\"},"
                        + "{\"status\":\"fail\",\"probe\":\"p\",\"found\":\"what | where\",\"hint\":\"do it\",\"exitCode\":5,\"name\":\"p\"}"
                        + "]}");
    }

    @Test
    void nagios_isOneLineWithPerformanceDataAndItsOwnCodes() {
        assertThat(report(OK).nagiosLine())
                .isEqualTo("TIDEMARK OK - 1 checks of cluster prod | ok=1 warn=0 fail=0 skipped=0 time=3.200s;;60;0");
        assertThat(report(OK, WARN).nagiosLine()).startsWith("TIDEMARK WARNING - archive_timeout: 0: days | ");
        assertThat(report(WARN, failed(FailureKind.USAGE)).nagiosLine())
                .as("the bar is Nagios' own")
                .startsWith("TIDEMARK CRITICAL - p: what ! where | ok=0");
        assertThat(CheckReport.nagiosUnknown(new UsageError("no cluster is configured")))
                .isEqualTo("TIDEMARK UNKNOWN - no cluster is configured");

        Contract contract = Contract.of(new String[] {"--config", "x", "check", "--nagios"});
        assertThat(contract).isEqualTo(Contract.NAGIOS);
        assertThat(contract.number(report(OK).nagiosCode())).isZero();
        assertThat(contract.number(report(WARN).nagiosCode())).isEqualTo(1);
        assertThat(contract.number(report(failed(FailureKind.USAGE)).nagiosCode()))
                .isEqualTo(2);
        assertThat(contract.number(ExitCode.USAGE)).isEqualTo(3);
        assertThat(contract.number(ExitCode.BUG)).isEqualTo(3);
        assertThat(Contract.of(new String[] {"check"})).isEqualTo(Contract.TABLE);
    }

    @Test
    void text_isOneLineWithAHintBelow() {
        assertThat(CheckReport.lines(WARN, /* coloured= */ false))
                .containsExactly("WARN     archive_timeout  0: days", "         HINT: set it");
        assertThat(report(OK, WARN).summary()).isEqualTo("1 OK, 1 WARN, 0 FAIL, 0 SKIPPED in 3.2 s");
    }

    @Test
    void timeout_isAWholeNumberWithItsUnit() {
        assertThat(DurationOption.read("--timeout", "90s")).isEqualTo(Duration.ofSeconds(90));
        assertThat(DurationOption.read("--timeout", "5m")).isEqualTo(Duration.ofMinutes(5));
        assertThatThrownBy(() -> DurationOption.read("--timeout", "0s")).isInstanceOf(UsageError.class);
        assertThatThrownBy(() -> DurationOption.read("--timeout", "5")).isInstanceOf(UsageError.class);
    }

    @Test
    void healthyCheck_printsWhatTheManualShows() throws IOException {
        ExpectedOutput.require(
                "check", "recover/on-call.md", report(OK).verdict().replace("prod", "main") + "\n");
    }
}
