package io.tidemark.pipeline.restore.run;

import io.tidemark.pipeline.base.event.EventLog;
import io.tidemark.pipeline.base.event.Progress;
import io.tidemark.pipeline.keys.tde.PrincipalKeys;
import io.tidemark.pipeline.repository.catalog.testing.TestRepository;
import io.tidemark.pipeline.restore.draft.SystemChoice;
import io.tidemark.pipeline.restore.files.RangeReading;
import io.tidemark.pipeline.restore.plan.Planner;
import io.tidemark.pipeline.restore.plan.RestorePlan;
import io.tidemark.pipeline.restore.request.RestoreRequest;
import io.tidemark.pipeline.restore.request.RestoreSource;
import io.tidemark.pipeline.restore.settings.RestoreCommandLine;
import io.tidemark.pipeline.restore.tde.KeySources;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Clock;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Schedulers;

/** Runs restores on the thread of the test. The clock shows the morning of 27 November 2026. */
public final class Running {
    static final Clock CLOCK = Clock.fixed(Instant.parse("2026-11-27T08:00:00Z"), ZoneOffset.UTC);

    /** For clusters without pg_tde: a request for a key fails. */
    private static final KeySources NO_KEYS = TdeOrigin.keySources(
            new PrincipalKeys(provider -> {
                throw new AssertionError("asked for a key of " + provider);
            }),
            Map.of(),
            name -> {
                throw new AssertionError("asked for keys.provider." + name);
            },
            new SecureRandom(),
            Schedulers.immediate());

    private Running() {}

    static Execution restore() {
        return restore(EventLog.silent());
    }

    private static Execution restore(EventLog events) {
        return restore(new RangeReading(8 << 20, 8), events);
    }

    static Execution restore(RangeReading reading, EventLog events) {
        return restore(reading, events, NO_KEYS);
    }

    static Execution restore(RangeReading reading, EventLog events, KeySources keys) {
        return new Execution(
                new Planner(
                        CLOCK,
                        Schedulers.immediate(),
                        Schedulers.immediate(),
                        new RestoreCommandLine(Path.of("/usr/bin/tidemark"), () -> List.of("--cluster", "prod")),
                        keys),
                reading,
                events);
    }

    public static RestorePlan plan(TestRepository repository, RestoreRequest request) {
        return plan(request, Sources.of(repository));
    }

    public static RestorePlan plan(RestoreRequest request, RestoreSource... sources) {
        return restore().planner().plan(request, offers(sources), new SystemChoice());
    }

    static List<Planner.Offer> offers(RestoreSource... sources) {
        return Stream.of(sources)
                .map(source -> new Planner.Offer(source.name(), Mono.just(source)))
                .toList();
    }

    public static void run(RestorePlan plan) {
        run(plan, List.of());
    }

    public static Restored run(RestorePlan plan, List<Planner.Offer> offers) {
        return run(plan, offers, EventLog.silent());
    }

    public static Restored run(RestorePlan plan, List<Planner.Offer> offers, EventLog events) {
        return restore(events).run(plan, offers, Progress.silent(), anew -> {});
    }
}
