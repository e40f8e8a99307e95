package io.tidemark.pipeline.cli.text;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.pipeline.base.event.Event;
import io.tidemark.pipeline.base.event.EventKind;
import io.tidemark.pipeline.base.event.Severity;
import io.tidemark.pipeline.base.failure.UsageError;
import io.tidemark.pipeline.cli.console.Console;
import io.tidemark.pipeline.cli.console.Console.Sink;
import io.tidemark.pipeline.cli.console.GlobalOptions.Verbosity;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.Locale;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import reactor.test.scheduler.VirtualTimeScheduler;

final class ConsoleTextTest {
    private static final EventKind STORED = new EventKind("TM-TST-001", Severity.INFO, "file archived");
    private static final EventKind LAGS = new EventKind("TM-TST-002", Severity.WARN, "repository lags");

    private final ByteArrayOutputStream written = new ByteArrayOutputStream();

    private Console console(Sink sink, Verbosity verbosity) {
        PrintStream stream = new PrintStream(written, true, StandardCharsets.UTF_8);
        return new Console(stream, sink, stream, sink, verbosity);
    }

    private String text() {
        return written.toString(StandardCharsets.UTF_8);
    }

    @Test
    void events_areLinesWithCodeAndFields_whichCannotForgeAnother() {
        StderrEvents events = new StderrEvents(console(Sink.OTHER, Verbosity.NORMAL));

        events.report(
                Event.of(STORED).with("file", "a\ntidemark: forged \u001b[2J").with("bytes", 42));

        assertThat(text())
                .isEqualTo("tidemark: file archived file=a\\u000atidemark: forged \\u001b[2J bytes=42 (TM-TST-001)\n");
    }

    @Test
    void hintsInALoggedError_stayOnItsLine_asSentences() {
        StderrEvents events = new StderrEvents(console(Sink.OTHER, Verbosity.NORMAL));

        events.report(Event.of(LAGS).because(new UsageError("a: refused\nHINT: ask; b: gone\nHINT: mount it")));

        assertThat(text())
                .isEqualTo(
                        "tidemark: warning: repository lags why=a: refused. HINT: ask; b: gone. HINT: mount it (TM-TST-002)\n");
        assertThat(ErrorText.of(new UsageError("a: refused\nHINT: ask; b: gone\nHINT: mount it")))
                .isEqualTo("tidemark: a: refused\nHINT: ask; b: gone. HINT: mount it");
    }

    @Test
    void quiet_leavesWarnings() {
        StderrEvents events = new StderrEvents(console(Sink.OTHER, Verbosity.QUIET));

        events.report(Event.of(STORED));
        events.report(Event.of(LAGS));

        assertThat(text()).isEqualTo("tidemark: warning: repository lags (TM-TST-002)\n");
    }

    @Test
    void error_isToldWithItsHintOnALineOfItsOwn() {
        assertThat(ErrorText.of(new UsageError("no \u202e such thing", "try\u0007 another")))
                .isEqualTo("tidemark: no \\u202e such thing\nHINT: try\\u0007 another");
        assertThat(ErrorText.of(new IllegalStateException("root is gone\nHINT: mount it")))
                .isEqualTo("tidemark: root is gone\nHINT: mount it");
    }

    @Test
    void amounts_areTheSameInEveryLocale() {
        Locale before = Locale.getDefault();
        try {
            Locale.setDefault(Locale.forLanguageTag("tr-TR"));

            assertThat(Amounts.size(3L << 30)).isEqualTo("3.00 GiB");
            assertThat(Amounts.size(1536 << 10)).isEqualTo("1.5 MiB");
            assertThat(Amounts.size(999)).isEqualTo("999 B");
            assertThat(Amounts.rate(1.5 * 1048576)).isEqualTo("1.5 MiB/s");
            assertThat(Amounts.time(Duration.ofSeconds(185))).isEqualTo("3 min 05 s");
            assertThat(Amounts.time(Duration.ofMinutes(127))).isEqualTo("2 h 07 min");
        } finally {
            Locale.setDefault(before);
        }
    }

    @Test
    void progress_withoutATerminal_isALineEveryTenSeconds() {
        String text = progress(Sink.OTHER, Verbosity.NORMAL);

        assertThat(text)
                .isEqualTo("tidemark: backup: 50 %, 512.0 MiB of 1.00 GiB, 51.2 MiB/s, 10 s left\n"
                        + "tidemark: backup: 50 %, 512.0 MiB of 1.00 GiB, 25.6 MiB/s, 20 s left\n");
    }

    @Test
    void progress_thatWaits_namesTheCauseOnce_andNoTime() {
        String text = progress(Sink.OTHER, Verbosity.NORMAL, line -> {
            line.expect(1 << 30);
            line.advance(512 << 20);
            line.waitsFor("the disk is full");
        });

        assertThat(text)
                .isEqualTo("tidemark: backup: the disk is full\n"
                        + "tidemark: backup: 50 %, 512.0 MiB of 1.00 GiB, stalled\n".repeat(2));
    }

    @Test
    void progress_thatDoesNotMove_endsWithoutATime() {
        assertThat(progress(Sink.TERMINAL, Verbosity.NORMAL)).endsWith("1.00 GiB, stalled\r\u001b[K");
    }

    @Test
    void progress_atTheStart_hasNoEstimate() {
        assertThat(progress(Sink.TERMINAL, Verbosity.NORMAL).split("\r", -1)[1])
                .contains("backup: 50 %")
                .doesNotContain("left");
    }

    @Test
    void progress_onATerminal_isOneLineThatGoesAway() {
        String text = progress(Sink.TERMINAL, Verbosity.NORMAL);

        assertThat(text).contains("\r\u001b[Kbackup: 50 %").doesNotContain("\n").endsWith("\r\u001b[K");
    }

    @Test
    void progress_withQuiet_isNothing() {
        assertThat(progress(Sink.TERMINAL, Verbosity.QUIET)).isEmpty();
    }

    @Test
    void progress_amongSmallFiles_showsNoRateThatContradictsTheTime() {
        String text = progress(Sink.OTHER, Verbosity.NORMAL, line -> {
            line.expect(1 << 30, 100_000);
            line.advance(512 << 20, 10_000);
        });

        assertThat(text).contains(" left").doesNotContain("10 s left", "MiB/s");
    }

    private String progress(Sink sink, Verbosity verbosity) {
        return progress(sink, verbosity, line -> {
            line.expect(1 << 30);
            line.advance(512 << 20);
        });
    }

    /** Shows 25 s of a run that does some work at once and then hangs. */
    private String progress(Sink sink, Verbosity verbosity, Consumer<ProgressLine> work) {
        VirtualTimeScheduler time = VirtualTimeScheduler.create();
        Clock virtual = new Clock() {
            @Override
            public ZoneOffset getZone() {
                return ZoneOffset.UTC;
            }

            @Override
            public Clock withZone(ZoneId zone) {
                return this;
            }

            @Override
            public Instant instant() {
                return Instant.ofEpochMilli(time.now(TimeUnit.MILLISECONDS));
            }
        };
        ProgressLine line = new ProgressLine("backup", console(sink, verbosity), virtual, time);

        String result = line.shownDuring(() -> {
            work.accept(line);
            time.advanceTimeBy(Duration.ofSeconds(25));
            return "done";
        });
        time.advanceTimeBy(Duration.ofSeconds(25));
        assertThat(result).isEqualTo("done");
        return text();
    }
}
