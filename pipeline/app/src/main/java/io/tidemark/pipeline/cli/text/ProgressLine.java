package io.tidemark.pipeline.cli.text;

import io.tidemark.pipeline.base.event.Progress;
import io.tidemark.pipeline.cli.console.Console;
import io.tidemark.pipeline.cli.console.GlobalOptions.Verbosity;
import io.tidemark.pipeline.runtime.report.Printable;
import java.time.Clock;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import reactor.core.Disposable;
import reactor.core.publisher.Flux;
import reactor.core.scheduler.Scheduler;

/**
 * Shows the progress of a command on standard error. On a terminal it is one line that changes; elsewhere a new line follows
 * every ten seconds. With {@code --quiet} nothing is shown. The command passes this object on to the work, and wraps the work
 * in {@link #shownDuring}.
 */
public final class ProgressLine implements Progress {
    private static final Duration ON_TERMINAL = Duration.ofMillis(500);
    private static final Duration ELSEWHERE = Duration.ofSeconds(10);
    private static final int RATE_SAMPLES = 20;

    /**
     * The first seconds are slower than the rest, because Java still compiles and connections are opened. So the time that is left is
     * shown only after this long with a tenth of the work done, or else after {@link #ENOUGH_ALONE}.
     */
    private static final Duration ENOUGH_WITH_A_TENTH = Duration.ofSeconds(3);

    private static final Duration ENOUGH_ALONE = Duration.ofMinutes(1);

    /** After this time without progress, neither the rate nor the time that is left means anything. */
    private static final Duration STALL = Duration.ofSeconds(15);

    private final String what;
    private final Console console;
    private final Clock clock;
    private final Scheduler ticker;
    private final AtomicLong expected = new AtomicLong();
    private final AtomicLong done = new AtomicLong();
    private final AtomicLong expectedSteps = new AtomicLong();
    private final AtomicLong steps = new AtomicLong();
    private volatile @Nullable String cause;
    /** The last samples, as a ring buffer. Only the ticks of the ticker use these fields, and ticks do not overlap. */
    private final long[] sampleTimes = new long[RATE_SAMPLES];

    private final long[] sampleBytes = new long[RATE_SAMPLES];
    private int samples;
    private long sampledSteps;
    private long measuredMillis;
    private long stillMillis;
    private @Nullable String shownCause;
    private final TimeLeft left = new TimeLeft();

    /**
     * @param what begins the line, for example {@code backup}
     * @param ticker scheduler that draws the line; the CPU scheduler will do
     */
    public ProgressLine(String what, Console console, Clock clock, Scheduler ticker) {
        this.what = what;
        this.console = console;
        this.clock = clock;
        this.ticker = ticker;
    }

    @Override
    public void expect(long bytes) {
        expected.set(bytes);
    }

    @Override
    public void expect(long bytes, long inSteps) {
        expected.set(bytes);
        expectedSteps.set(inSteps);
    }

    @Override
    public void advance(long bytes) {
        advance(bytes, 1);
    }

    @Override
    public void advance(long bytes, long inSteps) {
        done.addAndGet(bytes);
        steps.addAndGet(inSteps);
    }

    @Override
    public void waitsFor(@Nullable String newCause) {
        cause = newCause;
    }

    /** Runs steps on this thread, and shows the line meanwhile. */
    public <T> T shownDuring(Supplier<T> steps) {
        if (console.verbosity() == Verbosity.QUIET) {
            return steps.get();
        }
        Disposable ticks = start();
        try {
            return steps.get();
        } finally {
            stop(ticks);
        }
    }

    private Disposable start() {
        sample();
        return Flux.interval(console.errIsTerminal() ? ON_TERMINAL : ELSEWHERE, ticker)
                .onBackpressureDrop()
                .subscribe(tick -> draw());
    }

    private void stop(Disposable ticks) {
        ticks.dispose();
        console.erase();
    }

    private void draw() {
        sample();
        String line = text();
        // The cause gets a line of its own, because one that is wider than the terminal cannot be overwritten.
        String why = cause;
        if (why != null && !why.equals(shownCause)) {
            console.erase();
            console.err().println(Printable.of("tidemark: " + what + ": " + why));
        }
        shownCause = why;
        if (console.errIsTerminal()) {
            console.over(line);
        } else {
            console.err().println("tidemark: " + line);
        }
    }

    private void sample() {
        int slot = samples % RATE_SAMPLES;
        int last = (samples + RATE_SAMPLES - 1) % RATE_SAMPLES;
        long now = clock.millis();
        long bytes = done.get();
        long nowSteps = steps.get();
        // A wait before the first byte, as for the server's checkpoint, says nothing about the pace.
        if (samples > 0 && bytes > 0) {
            boolean isStill = bytes == sampleBytes[last] && nowSteps == sampledSteps;
            stillMillis = isStill ? stillMillis + now - sampleTimes[last] : 0;
            measuredMillis += now - sampleTimes[last];
            left.add(now - sampleTimes[last], bytes - sampleBytes[last], nowSteps - sampledSteps);
        }
        sampledSteps = nowSteps;
        sampleTimes[slot] = now;
        sampleBytes[slot] = bytes;
        samples++;
    }

    /** Returns a line such as {@code backup: 42 %, 1.30 GiB of 3.10 GiB, 118.2 MiB/s, 15 s left}. */
    String text() {
        long now = done.get();
        long all = expected.get();
        double rate = rate();
        StringBuilder line = new StringBuilder(what).append(": ");
        if (all > 0) {
            line.append(Math.min(100, now * 100 / all)).append(" %, ");
        }
        line.append(Amounts.size(now));
        if (all > 0) {
            line.append(" of ").append(Amounts.size(all));
        }
        if (cause != null || (all > now && stillMillis >= STALL.toMillis())) {
            return line.append(", stalled").toString();
        }
        Duration enough = now >= all / 10 ? ENOUGH_WITH_A_TENTH : ENOUGH_ALONE;
        double milliseconds =
                all > now && measuredMillis >= enough.toMillis() ? left.of(all - now, stepsLeft(all - now)) : -1;
        // Among many small files, the rate of bytes would contradict the time.
        if (milliseconds < 0 || Math.abs(milliseconds / 1000 * rate - (all - now)) <= (all - now) / 3.0) {
            line.append(", ").append(Amounts.rate(rate));
        }
        if (milliseconds >= 0) {
            line.append(", ")
                    .append(Amounts.time(Duration.ofMillis((long) milliseconds + 500)))
                    .append(" left");
        }
        return line.toString();
    }

    /** Returns how many steps are left. If the total is not known, the rest is taken for large files. */
    private double stepsLeft(long bytesLeft) {
        long all = expectedSteps.get();
        long did = steps.get();
        return all > 0
                ? Math.max(0, all - did)
                : bytesLeft / Math.max(TimeLeft.STEP_BYTES, (double) done.get() / Math.max(1, did));
    }

    private double rate() {
        if (samples < 2) {
            return 0;
        }
        int newest = (samples - 1) % RATE_SAMPLES;
        int oldest = samples <= RATE_SAMPLES ? 0 : samples % RATE_SAMPLES;
        long milliseconds = sampleTimes[newest] - sampleTimes[oldest];
        return milliseconds <= 0 ? 0 : (sampleBytes[newest] - sampleBytes[oldest]) * 1000.0 / milliseconds;
    }
}
