package io.tidemark.pipeline.server.running;

import static java.util.Objects.requireNonNull;

import io.tidemark.pipeline.base.config.ClusterSettings;
import io.tidemark.pipeline.base.event.Progress;
import io.tidemark.pipeline.base.failure.Busy;
import io.tidemark.pipeline.base.failure.HintedMessage;
import io.tidemark.pipeline.base.failure.PostgresFailed;
import io.tidemark.pipeline.base.failure.RefusedForSafety;
import io.tidemark.pipeline.base.failure.StoreFailed;
import io.tidemark.pipeline.base.failure.SystemWords;
import io.tidemark.pipeline.base.hint.ShownCommand;
import io.tidemark.pipeline.base.host.lock.LockFile;
import io.tidemark.pipeline.postgres.DatabaseState;
import io.tidemark.pipeline.postgres.PgControl;
import io.tidemark.pipeline.postgres.PromotionFiles;
import io.tidemark.pipeline.postgres.RunningServer;
import io.tidemark.pipeline.postgres.UnfinishedRestore;
import io.tidemark.pipeline.repository.stage.DurableFile;
import io.tidemark.pipeline.restore.plan.LostState;
import io.tidemark.pipeline.restore.settings.Gate;
import io.tidemark.pipeline.runtime.Site;
import io.tidemark.pipeline.server.corrections.Corrections;
import io.tidemark.pipeline.server.corrections.DatabaseStates;
import io.tidemark.pipeline.server.corrections.NoLogin;
import io.tidemark.pipeline.server.corrections.StandbySurvey;
import io.tidemark.pipeline.server.start.Access;
import io.tidemark.pipeline.server.start.ForeignServer;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Corrects the indexes and partitions of a server without a restart, which a pg_tde server might not survive while its key server is away. One process at a
 * time does that, until it closes this object. The methods block.
 */
public final class RunningCorrections implements AutoCloseable {
    /** Patroni promotes at once after {@code pre_promote}, or not at all. */
    private static final Duration TO_BE_PROMOTED = Duration.ofMinutes(5);

    private static final String LIBRARY_PATH = "current_setting('dynamic_library_path')";

    private final Path data;
    private final Access access;
    private final Clock clock;
    private @Nullable LockFile lock;

    public RunningCorrections(Site site, ClusterSettings cluster, Path data) {
        this.data = data;
        this.access = Access.of(site, cluster);
        this.clock = site.clock();
    }

    private interface Steps<T> {
        T run() throws IOException;
    }

    private <T> T writing(Steps<T> steps) {
        try {
            return steps.run();
        } catch (IOException | UncheckedIOException e) {
            throw new StoreFailed(
                    "the state of the corrections cannot be kept in '" + data + "': " + SystemWords.of(e),
                    "remove the cause, and run this command again",
                    e);
        }
    }

    private boolean tryLock() throws IOException {
        if (lock == null) {
            Files.createDirectories(data.resolve(UnfinishedRestore.DIRECTORY));
            DurableFile.syncDirectoryOf(data.resolve(UnfinishedRestore.DIRECTORY));
            lock = LockFile.take(data.resolve(UnfinishedRestore.LOCK)).orElse(null);
        }
        return lock != null;
    }

    private void lock() throws IOException {
        if (!tryLock()) {
            throw new Busy("the daemon or another command is correcting the server on " + data, "wait for its end");
        }
    }

    private boolean isStandby() {
        return Files.exists(data.resolve("standby.signal"));
    }

    /**
     * Looks at a standby just before its promotion. For proved damage, it keeps the server read-only and its subscriptions off until {@link #finish}. A doubt is only recorded.
     *
     * @param mayClose whether proved damage may delay the first write
     * @return what the user should know
     */
    List<String> beforePromotion(boolean mayClose) {
        return writing(() -> {
            ForeignServer server = new ForeignServer(data, access);
            StandbySurvey survey = StandbySurvey.of(server.asAnyRole(), clock);
            if (survey.damage() != null && mayClose) {
                keepWritersOut(server, survey.damage());
                return List.of(survey.damage() + ", so the server is read-only until that is corrected");
            }
            if (RunningRecord.isIn(data)) {
                lock();
                open(server);
            }
            String why = survey.damage() == null ? survey.doubt() : survey.damage();
            if (why == null) {
                return Stream.ofNullable(survey.refusal())
                        .map(refusal -> "the versions of the collations were not compared in each database: " + refusal)
                        .toList();
            }
            try {
                RunningRecord.of(why).storeIn(data);
            } catch (IOException diskIsFull) {
                // That must not delay the failover, and the note says the same.
            }
            return List.of(why + ", so queries may miss rows until you run " + RunningRecord.FINISH
                    + ". That checks the indexes while clients work; writes wait only for an index that is rebuilt");
        });
    }

    private void keepWritersOut(ForeignServer server, String damage) throws IOException {
        lock();
        RunningRecord.of(damage).storeIn(data);
        Gate.withoutSubscriptions(data, server.value(LIBRARY_PATH)).readOnly().close(data);
        server.reload();
        if (!server.value(LIBRARY_PATH).contains(UnfinishedRestore.DIRECTORY)) {
            open(server);
            throw new RefusedForSafety(
                    "the standby is not promoted: " + damage
                            + ", and the server has not taken the settings that keep writers out",
                    "correct the errors in pg_file_settings, and run this command again. "
                            + ShownCommand.of("promote", "--force") + " opens the server without a correction");
        }
    }

    /** The record goes last, so that a run after a kill repeats the reload. */
    private void open(ForeignServer server) throws IOException {
        Gate.open(data);
        if (RunningRecord.isIn(data)) {
            server.reload();
        }
        Gate.remove(data);
    }

    /** Returns whether the server waits for {@link #finish}. */
    boolean isClosed() {
        return RunningRecord.isIn(data) && Gate.isClosed(data);
    }

    /** Checks and corrects a primary, with or without a record, and opens it. Returns what the user should know. */
    List<String> finish(Progress progress) {
        return writing(() -> {
            if (isStandby() || Files.exists(data.resolve("recovery.signal"))) {
                throw new RefusedForSafety(
                        "the server on " + data + " is still in recovery, where nothing can be corrected");
            }
            if (Files.exists(data.resolve(UnfinishedRestore.RECORD))) {
                throw new RefusedForSafety(
                        "the restore in " + data + " has not finished",
                        "`tidemark check` names the command that finishes it");
            }
            ForeignServer server = new ForeignServer(data, access);
            lock();
            RunningRecord done = correct(server, progress);
            Collection<DatabaseStates.Unchecked> unchecked =
                    done.databases().unchecked().values();
            if (unchecked.isEmpty()) {
                open(server);
                return done.databases().notes();
            }
            Gate.open(data);
            server.reload();
            throw new PostgresFailed(
                    "the server is open, but these databases allow no connections, because they could not be checked: "
                            + LostState.named(unchecked.stream()
                                    .map(one -> one.name() + " (" + one.why() + ")")
                                    .toList()),
                    "install the missing locale or library, and run " + RunningRecord.FINISH);
        });
    }

    private RunningRecord correct(ForeignServer server, Progress progress) throws IOException {
        RunningRecord first = RunningRecord.in(data).orElseGet(() -> RunningRecord.of("their check has not finished"));
        AtomicReference<RunningRecord> last = new AtomicReference<>(first);
        try {
            new Corrections(
                            data,
                            Set.of(Corrections.Kind.COLLATIONS),
                            server.asSuperuser(),
                            first.databases(),
                            next -> {
                                RunningRecord record = new RunningRecord(first.why(), next);
                                last.set(writing(() -> {
                                    record.storeIn(data);
                                    return record;
                                }));
                            })
                    .run(progress);
            return requireNonNull(last.get());
        } catch (NoLogin refused) {
            throw unfinished(
                    new PostgresFailed(
                            "no superuser can log in: " + refused.getMessage(),
                            "let the owner of the data directory in with the method peer, or give the cluster a superuser's connection"));
        } catch (PostgresFailed failure) {
            throw unfinished(failure);
        }
    }

    private PostgresFailed unfinished(PostgresFailed why) {
        return new PostgresFailed(
                (isClosed() ? "the server stays closed to writers: " : "the corrections have not finished: ")
                        + HintedMessage.read(String.valueOf(why.getMessage())).text(),
                why.hint().map(remedy -> remedy + ". ").orElse("")
                        + (isClosed()
                                ? "Your own session can write after SET default_transaction_read_only = off. "
                                : "")
                        + "Then run " + RunningRecord.FINISH
                        + (isClosed() ? ". With --force, it opens the server as it is" : ""),
                why);
    }

    /** Opens the server without its corrections. The record stays, so that {@code check} still asks for them. */
    void openUnchecked() {
        var unused = writing(() -> {
            ForeignServer server = new ForeignServer(data, access);
            lock();
            Gate.open(data);
            server.reload();
            return server;
        });
    }

    /**
     * For the daemon. Finishes a closed server that another program has promoted, and forgets the record of a standby that was not promoted after all. An open server is
     * left to its user, because a rebuilt index makes writers wait.
     *
     * @return what the user should know; empty if no server was opened
     */
    public Optional<List<String>> finishIfDue() {
        if (!RunningRecord.isIn(data) || !RunningServer.runsIn(data)) {
            return Optional.empty();
        }
        return writing(() -> {
            if (isStandby()) {
                if (isGivenUp() && tryLock()) {
                    open(new ForeignServer(data, access));
                }
                return Optional.empty();
            }
            boolean isDue = isClosed()
                    && Files.notExists(data.resolve("recovery.signal"))
                    && PgControl.read(data).state() == DatabaseState.IN_PRODUCTION
                    && tryLock()
                    && isClosed();
            return isDue ? Optional.of(finish(Progress.silent())) : Optional.empty();
        });
    }

    private boolean isGivenUp() throws IOException {
        Instant written = Files.getLastModifiedTime(data.resolve(UnfinishedRestore.RUNNING_RECORD))
                .toInstant();
        return written.plus(TO_BE_PROMOTED).isBefore(clock.instant())
                && Files.notExists(data.resolve("promote"))
                && new PromotionFiles(data).waiting().isEmpty();
    }

    @Override
    public void close() {
        try {
            if (lock != null) {
                lock.close();
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
