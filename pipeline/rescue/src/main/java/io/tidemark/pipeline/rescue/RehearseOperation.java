package io.tidemark.pipeline.rescue;

import static io.tidemark.pipeline.base.control.Await.within;

import io.tidemark.pipeline.base.config.RehearsalRules;
import io.tidemark.pipeline.base.failure.DeadlinePassed;
import io.tidemark.pipeline.base.failure.HintedMessage;
import io.tidemark.pipeline.base.failure.IntegrityFailed;
import io.tidemark.pipeline.base.failure.RefusedForSafety;
import io.tidemark.pipeline.base.failure.SystemWords;
import io.tidemark.pipeline.base.failure.UsageError;
import io.tidemark.pipeline.base.file.WholeFile;
import io.tidemark.pipeline.base.host.ShellWord;
import io.tidemark.pipeline.postgres.wal.encoding.ServerEncoding;
import io.tidemark.pipeline.repository.catalog.layout.SystemIdentifier;
import io.tidemark.pipeline.repository.catalog.rehearsal.Rehearsal;
import io.tidemark.pipeline.repository.json.Json;
import io.tidemark.pipeline.rescue.scratch.Amcheck;
import io.tidemark.pipeline.rescue.scratch.CheckResult;
import io.tidemark.pipeline.rescue.scratch.ScratchPlace;
import io.tidemark.pipeline.rescue.scratch.ScratchServer;
import io.tidemark.pipeline.rescue.scratch.SqlCheck;
import io.tidemark.pipeline.restore.RestoreSources;
import io.tidemark.pipeline.restore.plan.RestorePlan;
import io.tidemark.pipeline.restore.request.KeyChoice;
import io.tidemark.pipeline.restore.request.RecoveryTarget;
import io.tidemark.pipeline.restore.request.RestoreRequest;
import io.tidemark.pipeline.runtime.Site;
import io.tidemark.pipeline.runtime.cluster.DataDirectorySystem;
import io.tidemark.pipeline.server.start.DatabaseTrial;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Restores into a scratch directory, recovers, checks the copy, and records the result in the repository. One use. */
public final class RehearseOperation {
    private static final int LONGEST_PROBLEM = 1000;

    private final Site site;
    private final RestoreSources sources;
    private final RehearsalRules rules;
    private final RescueObserver audience;
    private final List<CheckResult> results = new ArrayList<>();
    private List<String> notes = List.of();
    private @Nullable RestorePlan plan;
    private Rehearsal.@Nullable Measured measured;
    private @Nullable Path program;
    private @Nullable ScratchServer server;
    /** Whether a failure says something about the backups, and not only about this host or the request. */
    private boolean telling;

    public RehearseOperation(Site site, RestoreSources sources, RehearsalRules rules, RescueObserver audience) {
        this.site = site;
        this.sources = sources;
        this.rules = rules;
        this.audience = audience;
    }

    /** What becomes of the copy. */
    public enum Afterwards {
        REMOVE,
        KEEP
    }

    /**
     * A copy that was not removed.
     *
     * @param connect the command that opens a session; null if the server has not come so far
     * @param remove the command that stops the server and removes the copy
     */
    public record KeptCopy(
            Path directory, Path log, @Nullable String connect, String remove) {}

    /**
     * @param repository the one that was restored from; null if there was no plan
     * @param notes what the trial of the databases has found that is no failure
     * @param recorded the repositories that have the record now
     * @param failure null if the rehearsal has passed
     */
    public record Rehearsed(
            @Json.Inline Rehearsal rehearsal,
            @Nullable String repository,
            List<CheckResult> results,
            List<String> notes,
            List<String> recorded,
            @Json.IfPresent @Nullable KeptCopy kept,
            @Json.Hidden @Nullable RuntimeException failure) {}

    /**
     * Returns the result, good or bad. Throws if nothing could be tried: the request is wrong, or this host lacks programs or room.
     *
     * @param asked checks to run after the configured ones
     */
    public Rehearsed run(RestoreRequest request, List<SqlCheck> asked, Afterwards afterwards) {
        List<SqlCheck> checks = checks(request.goal().databases(), asked);
        try (ScratchCopy copy = new ScratchCopy(site, sources, rules, audience)) {
            Instant started = site.clock().instant();
            RuntimeException failure;
            try {
                failure = within(rules.maxTime(), () -> rehearse(copy, request, checks, started), this::late)
                        .orElse(null);
            } catch (RuntimeException thrown) {
                if (!telling) {
                    throw thrown;
                }
                failure = thrown;
            }
            Rehearsal rehearsal = new Rehearsal(
                    started,
                    site.clock().instant(),
                    failure == null,
                    host(),
                    request.goal().target().describe(ZoneId.systemDefault())
                            + (request.destination().keys().origins().contains(KeyChoice.Origins.LOST)
                                    ? ", without pg_tde's principal keys"
                                    : ""),
                    request.goal().databases(),
                    plan == null ? null : plan.backup(),
                    measured,
                    results.size(),
                    failure == null ? null : problem(failure),
                    plan == null ? null : plan.draft().system().system());
            List<String> recorded = new RehearsalRecorder(site, sources, audience)
                    .record(rehearsal, plan == null ? null : plan.source().name());
            return new Rehearsed(
                    rehearsal,
                    plan == null ? null : plan.source().name(),
                    List.copyOf(results),
                    notes,
                    recorded,
                    afterwards == Afterwards.KEEP ? keep(copy.place()) : null,
                    failure);
        }
    }

    private List<SqlCheck> checks(List<String> databases, List<SqlCheck> asked) {
        Predicate<SqlCheck> possible = check -> databases.isEmpty()
                || databases.contains(check.database())
                || check.database().equals("postgres");
        List<SqlCheck> checks = new ArrayList<>();
        rules.checks().forEach((name, text) -> {
            SqlCheck check = SqlCheck.parse(name, text, "postgres");
            if (possible.test(check)) {
                checks.add(check);
            } else {
                audience.remark(
                        "check " + name + " is left out: its database " + check.database() + " is not restored");
            }
        });
        for (SqlCheck check : asked) {
            if (!possible.test(check)) {
                throw new UsageError(
                        "check " + check.name() + " needs the database " + check.database() + ", which is not restored",
                        "add --database " + ShellWord.of(check.database()));
            }
            checks.add(check);
        }
        return checks;
    }

    private Optional<RuntimeException> late() {
        return Optional.of(new DeadlinePassed(
                "the rehearsal did not end within " + rules.maxTime().toSeconds() + " s, its max-time"));
    }

    /** Returns the failure of the checks; empty if all have passed. */
    private Optional<RuntimeException> rehearse(
            ScratchCopy copy, RestoreRequest request, List<SqlCheck> checks, Instant started) {
        RestorePlan first = plan(copy, request);
        program = copy.requirePossible(first);
        plan = first;
        telling = true;
        ScratchCopy.Running running = copy.recover(first, program, anew -> plan = anew);
        measured = measured(running, started);
        ScratchServer opened = copy.logIn(running);
        server = opened;
        tryDatabases(opened);
        results.addAll(audience.during(
                "amcheck",
                progress -> new Amcheck(
                                opened,
                                rules.amcheck(),
                                Math.min(4, site.configuration().limits().workers()))
                        .run(progress)));
        checks.forEach(check -> results.add(check.run(opened)));
        List<CheckResult> failed =
                results.stream().filter(result -> !result.passed()).toList();
        if (failed.isEmpty()) {
            return Optional.empty();
        }
        // The message goes into logs, where no value of an encrypted table may be.
        String finding =
                running.plan().keys() == null && !failed.get(0).findings().isEmpty()
                        ? ": " + failed.get(0).findings().get(0)
                        : "";
        return Optional.of(new IntegrityFailed(
                "the copy has reached the target, but " + failed.size() + " of " + results.size()
                        + " checks failed; the first is " + failed.get(0).name() + " in database "
                        + failed.get(0).database() + finding,
                "`tidemark rehearse --keep` leaves the copy running, to look at it"));
    }

    private void tryDatabases(ScratchServer opened) {
        DatabaseTrial.Outcome tried = opened.tryDatabases();
        notes = tried.notes().stream().map(ServerEncoding::shown).toList();
        tried.unusable()
                .forEach((database, why) -> results.add(
                        new CheckResult("trial", database, /* passed= */ false, List.of(ServerEncoding.shown(why)))));
    }

    /** The end of the archived WAL must always be within reach. Any other target may simply not exist. */
    private RestorePlan plan(ScratchCopy copy, RestoreRequest request) {
        sources.trustDataDirectory();
        try {
            return copy.plan(request);
        } catch (RuntimeException failure) {
            boolean plain = request.goal().target().kind() == RecoveryTarget.Kind.LATEST
                    && request.goal().backup() == null
                    && request.goal().timeline() == null
                    && (request.goal().system() == null || isOwn(request.goal().system()));
            telling = !(failure instanceof UsageError) && (plain || !(failure instanceof RefusedForSafety));
            throw failure;
        }
    }

    private boolean isOwn(SystemIdentifier system) {
        Path data = sources.cluster().dataDirectory();
        return data != null
                && DataDirectorySystem.read(data).filter(system::equals).isPresent();
    }

    private static Rehearsal.Measured measured(ScratchCopy.Running running, Instant started) {
        RestorePlan done = running.plan();
        Instant stopped = done.draft().backup().stop().time();
        Instant commit = done.draft().lastCommit();
        Long rpo = done.request().goal().target().kind() == RecoveryTarget.Kind.LATEST
                ? millis(commit == null || commit.isBefore(stopped) ? stopped : commit, started)
                : null;
        return new Rehearsal.Measured(
                millis(started, running.since()),
                rpo,
                done.bytesOnDisk(),
                running.fileMillis(),
                running.recovered().walBytes(),
                Math.max(0, running.recovered().millis()));
    }

    private static long millis(Instant from, Instant until) {
        return Math.max(0, Duration.between(from, until).toMillis());
    }

    private static String problem(RuntimeException failure) {
        String words = HintedMessage.inOneLine(SystemWords.of(failure));
        return words.length() > LONGEST_PROBLEM ? words.substring(0, LONGEST_PROBLEM) + "…" : words;
    }

    private static String host() {
        try {
            return WholeFile.SMALL.utf8(Path.of("/proc/sys/kernel/hostname")).strip();
        } catch (IOException e) {
            return "unknown";
        }
    }

    /** Keeps a copy that has failed too, if its server was started: its log says why. */
    private @Nullable KeptCopy keep(ScratchPlace place) {
        Path log = place.root().resolve("server.log");
        if (program == null || !Files.exists(log)) {
            return null;
        }
        place.keep();
        String stop =
                ShellWord.of(program.resolveSibling("pg_ctl")) + " stop -m immediate -D " + ShellWord.of(place.data());
        String remove = Stream.concat(Stream.of(place.root()), place.filesElsewhere().stream())
                .map(ShellWord::of)
                .collect(Collectors.joining(" ", "rm -r ", ""));
        return new KeptCopy(
                place.root(),
                log,
                server == null ? null : server.psql(),
                Files.exists(place.data().resolve("postmaster.pid")) ? stop + " && " + remove : remove);
    }
}
