package io.tidemark.pipeline.server.online;

import static java.util.Objects.requireNonNull;

import io.tidemark.pipeline.base.config.ClusterSettings;
import io.tidemark.pipeline.base.event.Progress;
import io.tidemark.pipeline.base.failure.Busy;
import io.tidemark.pipeline.base.failure.HintedMessage;
import io.tidemark.pipeline.base.failure.PostgresFailed;
import io.tidemark.pipeline.base.failure.RefusedForSafety;
import io.tidemark.pipeline.base.failure.StoreFailed;
import io.tidemark.pipeline.base.failure.SystemWords;
import io.tidemark.pipeline.base.failure.UsageError;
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
import io.tidemark.pipeline.server.start.ManagedServer;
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
 * Corrects the indexes and partitions of a server without a restart, which a pg_tde server might not survive while its key server is away. A lock file
 * admits one process, and {@link #close} releases it. The methods block.
 */
public final class OnlineCorrections implements AutoCloseable {
    /** Patroni promotes at once after {@code pre_promote}, or not at all. */
    private static final Duration PROMOTION_TIME_LIMIT = Duration.ofMinutes(5);

    private final Path data;
    private final Access access;
    private final Clock clock;
    private @Nullable LockFile lock;

    public OnlineCorrections(Site site, ClusterSettings cluster, Path data) {
        this.data = data;
        this.access = Access.of(site, cluster);
        this.clock = site.clock();
    }

    private interface Steps<T> {
        T run() throws IOException;
    }

    private <T> T mappingIoErrors(Steps<T> steps) {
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
     * @param mayBlockWrites whether proved damage may delay the first write
     * @return what the user should know
     */
    List<String> beforePromotion(boolean mayBlockWrites) {
        return mappingIoErrors(() -> {
            ManagedServer server = new ManagedServer(data, access);
            StandbySurvey survey = StandbySurvey.of(server.asAnyRole(), clock);
            if (survey.damage() != null && mayBlockWrites) {
                keepWritersOut(server, survey.damage());
                return List.of(survey.damage() + ", so the server is read-only until that is corrected");
            }
            // A standby may also have got the lines of a gate from its primary, after an ALTER SYSTEM there.
            if (PendingCorrections.isIn(data) || Gate.hasLinesIn(data)) {
                lock();
                open(server);
            }
            String why = survey.damage() == null ? survey.doubt() : survey.damage();
            String leftOut = survey.leftOut();
            if (why == null) {
                return Stream.ofNullable(leftOut)
                        .map(words -> words + ". If this host may have other collations, let a superuser in and run "
                                + PendingCorrections.FINISH)
                        .toList();
            }
            try {
                PendingCorrections.of(why).storeIn(data);
            } catch (IOException diskIsFull) {
                // That must not delay the failover, and the note says the same.
            }
            return List.of(
                    why + (leftOut == null ? "" : " (" + leftOut + ")") + ", so queries may miss rows until you run "
                            + PendingCorrections.FINISH
                            + ". That checks the indexes while clients work; queries on a table wait while one of its indexes is rebuilt");
        });
    }

    private void keepWritersOut(ManagedServer server, String damage) throws IOException {
        lock();
        PendingCorrections.of(damage).storeIn(data);
        // A gate against subscriptions stops the WAL receiver too, which matters if the promotion does not come.
        boolean subscribes = server.value("EXISTS (SELECT FROM pg_subscription WHERE subenabled)")
                .equals("t");
        Gate gate = subscribes
                ? Gate.withoutSubscriptions(data, server.value("current_setting('dynamic_library_path')"))
                : Gate.NONE;
        gate.readOnly().close(data);
        server.reload();
        if (!server.value(Gate.IS_READ_ONLY).equals("t")) {
            open(server);
            throw new RefusedForSafety(
                    "the standby is not promoted: " + damage
                            + ", and the server has not taken the settings that keep writers out",
                    "correct the errors in pg_file_settings, and run this command again. "
                            + ShownCommand.of("promote", "--force") + " opens the server without a correction");
        }
    }

    /** The record goes last, so that a run after a kill repeats the reload. */
    private void open(ManagedServer server) throws IOException {
        Gate.open(data);
        server.reload();
        Gate.remove(data);
    }

    /** Returns whether the server waits for {@link #finish}. */
    boolean isClosed() {
        return PendingCorrections.isIn(data) && Gate.isClosed(data);
    }

    /** Checks and corrects a primary, with or without a record, and opens it. Returns what the user should know. */
    List<String> finish(Progress progress) {
        return mappingIoErrors(() -> {
            if (isStandby() || Files.exists(data.resolve("recovery.signal"))) {
                throw new RefusedForSafety(
                        "the server on " + data + " is still in recovery, where nothing can be corrected",
                        isClosed()
                                ? "if it stays a standby, " + PendingCorrections.FINISH.and("--force")
                                        + " takes the preparation of its promotion back"
                                : "run this command on the primary");
            }
            if (Files.exists(data.resolve(UnfinishedRestore.RECORD))) {
                throw new RefusedForSafety(
                        "the restore in " + data + " has not finished",
                        "`tidemark check` names the command that finishes it");
            }
            ManagedServer server = new ManagedServer(data, access);
            lock();
            PendingCorrections done = correct(server, progress);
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
                    "install the missing locale or library, and run " + PendingCorrections.FINISH);
        });
    }

    private PendingCorrections correct(ManagedServer server, Progress progress) throws IOException {
        PendingCorrections first =
                PendingCorrections.in(data).orElseGet(() -> PendingCorrections.of("their check has not finished"));
        AtomicReference<PendingCorrections> last = new AtomicReference<>(first);
        try {
            new Corrections(
                            data,
                            Set.of(Corrections.Kind.COLLATIONS),
                            server.asSuperuser(),
                            first.databases(),
                            next -> {
                                PendingCorrections record = new PendingCorrections(first.why(), next);
                                last.set(mappingIoErrors(() -> {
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
                        + "Then run " + PendingCorrections.FINISH
                        + (isClosed() ? ". With --force, it opens the server as it is" : ""),
                why);
    }

    /**
     * Opens the server without its corrections, also while another process works on them. A primary keeps its record, so that {@code check} still asks for them.
     *
     * @return what the user should know
     */
    List<String> openUnchecked() {
        return mappingIoErrors(() -> {
            if (Files.exists(data.resolve(UnfinishedRestore.RECORD)) || !(isClosed() || Gate.hasLinesIn(data))) {
                throw new UsageError("no promotion keeps this server closed", "leave --force out");
            }
            ManagedServer server = new ManagedServer(data, access);
            if (isStandby()) {
                lock();
                open(server);
                return List.of();
            }
            Gate.open(data);
            server.reload();
            return List.of("queries may miss rows until " + PendingCorrections.FINISH + " has run");
        });
    }

    /**
     * For the daemon. Finishes a closed server that another program has promoted, and forgets the record of a standby that was not promoted after all. An open server is
     * left to its user, because a rebuild makes queries wait.
     *
     * @return what the user should know; empty if no server was opened
     */
    public Optional<List<String>> finishIfDue() {
        if (!PendingCorrections.isIn(data) || !RunningServer.runsIn(data)) {
            return Optional.empty();
        }
        return mappingIoErrors(() -> {
            if (isStandby()) {
                if (isPromotionAbandoned() && tryLock()) {
                    open(new ManagedServer(data, access));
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

    private boolean isPromotionAbandoned() throws IOException {
        Instant written = Files.getLastModifiedTime(data.resolve(UnfinishedRestore.ONLINE_RECORD))
                .toInstant();
        return written.plus(PROMOTION_TIME_LIMIT).isBefore(clock.instant())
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
