package io.tidemark.pipeline.daemon.schedule;

import io.tidemark.pipeline.base.config.EffectiveConfiguration;
import io.tidemark.pipeline.base.event.EventLog;
import io.tidemark.pipeline.daemon.schedule.JobMessages.Request;
import io.tidemark.pipeline.runtime.FileThreads;
import io.tidemark.pipeline.runtime.Occasion;
import io.tidemark.pipeline.runtime.Site;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.PrintStream;
import java.io.UncheckedIOException;
import java.io.Writer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** The child process of a scheduled job. {@link JobProcesses} starts it, and says how the two work together. */
public final class ScheduledJob {
    /** How long the process may clean up if the service is gone, and so cannot kill it. */
    private static final Duration TO_END = Duration.ofSeconds(10);

    /** The exit code for "interrupted". Nobody reads it. */
    private static final int INTERRUPTED = 10;

    private final Site site;
    private final BufferedReader orders;
    private final PrintStream answers;

    /** @param orders from the service; the whole process ends when they end */
    public ScheduledJob(Site site, InputStream orders, PrintStream answers) {
        this.site = site;
        this.orders = new BufferedReader(new InputStreamReader(orders, StandardCharsets.UTF_8));
        this.answers = answers;
    }

    /**
     * Does the work that is missing, and tells the service the result. Fails only if there is no request.
     *
     * @param reading makes the configuration from the service's file
     */
    public void run(@Nullable String cluster, Function<EffectiveConfiguration.Text, EffectiveConfiguration> reading) {
        Request request;
        try {
            request = JobMessages.request(orders.readLine());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        try {
            answers.println(JobMessages.line(work(cluster, reading.apply(request.file()), request)));
        } catch (RuntimeException failure) {
            answers.println(JobMessages.line(failure));
        }
    }

    private SlotWork.Outcome work(@Nullable String cluster, EffectiveConfiguration configuration, Request request) {
        Thread watch = new Thread(this::endWithTheService, "service");
        watch.setDaemon(true);
        watch.start();
        EventLog events = event -> answers.println(JobMessages.line(event));
        Site job = site.with(configuration, Occasion.COMMAND, events);
        return request.job().work().run(job, job.configuration().cluster(cluster), request.due());
    }

    /** Ends the process as SIGTERM does: the job is cancelled and cleans up. The repositories hear that a backup does not run any more. */
    private void endWithTheService() {
        try {
            orders.transferTo(Writer.nullWriter());
        } catch (IOException alsoAnEnd) {
            answers.flush();
        }
        // The engine's own timer ends while the process cleans up.
        new FileThreads("end")
                .schedule(() -> Runtime.getRuntime().halt(INTERRUPTED), TO_END.toMillis(), TimeUnit.MILLISECONDS);
        Runtime.getRuntime().exit(INTERRUPTED);
    }
}
