package io.tidemark.pipeline.rescue;

import io.tidemark.pipeline.base.config.RehearsalRules;
import io.tidemark.pipeline.base.failure.KeysFailed;
import io.tidemark.pipeline.base.failure.PostgresFailed;
import io.tidemark.pipeline.base.failure.UsageError;
import io.tidemark.pipeline.postgres.conninfo.Conninfo;
import io.tidemark.pipeline.rescue.scratch.ScratchPlace;
import io.tidemark.pipeline.rescue.scratch.ScratchServer;
import io.tidemark.pipeline.rescue.scratch.ScratchSettings;
import io.tidemark.pipeline.rescue.scratch.TemporaryFiles;
import io.tidemark.pipeline.restore.Restore;
import io.tidemark.pipeline.restore.RestoreSources;
import io.tidemark.pipeline.restore.holes.WholeDatabaseNeeded;
import io.tidemark.pipeline.restore.host.ServerPrograms;
import io.tidemark.pipeline.restore.plan.RestorePlan;
import io.tidemark.pipeline.restore.request.KeyChoice;
import io.tidemark.pipeline.restore.request.RestoreRequest;
import io.tidemark.pipeline.restore.tde.LackingKeys;
import io.tidemark.pipeline.runtime.Site;
import io.tidemark.pipeline.server.start.Recovered;
import io.tidemark.pipeline.server.start.RecoveryWatch;
import io.tidemark.pipeline.server.start.ServerProcess;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** One copy in a scratch directory, from its plan to its running server. Closing it removes both. */
final class ScratchCopy implements AutoCloseable {

    private final Site site;
    private final RestoreSources sources;
    private final RehearsalRules rules;
    private final RescueObserver audience;
    private final ScratchPlace place;

    ScratchCopy(Site site, RestoreSources sources, RehearsalRules rules, RescueObserver audience) {
        ServerProcess.requireUnprivileged();
        // A wrong setting is refused before anything is done.
        var unused = ScratchSettings.of(Path.of("/"), Path.of("/"), rules.serverSettings());
        this.site = site;
        this.sources = sources;
        this.rules = rules;
        this.audience = audience;

        this.place =
                ScratchPlace.create(ScratchPlace.parent(rules), site.clock().instant(), audience::remark);
    }

    /** A copy that has reached its target. */
    record Running(RestorePlan plan, long fileMillis, Recovered recovered, Instant since) {}

    ScratchPlace place() {
        return place;
    }

    ServerPrograms programs() {
        return new ServerPrograms(
                rules.programs(),
                sources.cluster().dataDirectory(),
                System.getenv().getOrDefault("PATH", ""));
    }

    /** Plans the restore into the scratch directory, whatever directory the request names. */
    RestorePlan plan(RestoreRequest asked) {
        KeyChoice keys = asked.destination().keys();
        RestoreRequest request = keys.origins().contains(KeyChoice.Origins.LOST) && keys.principalKey() == null
                ? underThrowAwayKey(asked)
                : asked;
        return Restore.planScratchCopy(sources, request, place.data(), place.tablespaces());
    }

    /**
     * Plans a copy whose rows are written out.
     *
     * @param requirePlaintextAllowed runs if pg_tde encrypts the cluster, and fails if the output may not have its rows
     */
    RestorePlan planForExport(RestoreRequest request, Runnable requirePlaintextAllowed) {
        RestorePlan plan = planForRows(request);
        if (plan.keys() != null) {
            requirePlaintextAllowed.run();
        }
        return plan;
    }

    /** Plans a copy for taking rows out, which do not depend on pg_tde's keys. If the scratch server would lack one, it gets keys of its own. */
    RestorePlan planForRows(RestoreRequest request) {
        if (request.destination().keys().principalKey() != null) {
            return plan(request);
        }
        RestorePlan plan;
        try {
            plan = plan(request);
        } catch (KeysFailed why) {
            try {
                return withoutOrigins(request, String.valueOf(why.getMessage()));
            } catch (UsageError withoutPgTde) {
                why.addSuppressed(withoutPgTde);
                throw why;
            }
        }
        LackingKeys lacking = plan.keys() == null ? null : plan.keys().found().lacking();
        return lacking == null ? plan : withoutOrigins(request, lacking.what());
    }

    private RestorePlan withoutOrigins(RestoreRequest request, String why) {
        RestorePlan plan =
                plan(underThrowAwayKey(request.with(request.destination().keys().withNewInternalKeys())));
        audience.remark(why
                + "; the scratch server gets a throw-away principal key, which stays in memory, and new internal keys");
        return plan;
    }

    /** Returns the same request with a principal key that is forgotten with this copy. */
    private RestoreRequest underThrowAwayKey(RestoreRequest request) {
        return request.with(request.destination().keys().withPrincipalKey(place.throwAwayKey(site.random())));
    }

    /** Fails if this host cannot run the plan. Returns the server's program. */
    Path requirePossible(RestorePlan plan) {
        place.requireRoom(plan.bytesOnDisk());
        return programs().server(plan.draft().backup().cluster().postgres());
    }

    /** Restores the files, starts the server, and returns when it has reached the target. */
    Running recover(RestorePlan first, Path program, Consumer<RestorePlan> anew) {
        return recover(first, program, anew, ScratchSettings.of(place.root(), place.data(), rules.serverSettings()));
    }

    /** A copy from which rows can be taken. */
    record Opened(Running running, ScratchServer server) {}

    /** Does the same for taking rows out, and logs in. */
    Opened open(RestorePlan plan, Path program) {
        try {
            Running running = recover(
                    plan,
                    program,
                    anew -> {},
                    ScratchSettings.forRows(place.root(), place.data(), rules.serverSettings(), plan.holes()));
            ScratchServer server = logIn(running);
            server.removeHoles();
            return new Opened(running, server);
        } catch (PostgresFailed failure) {
            throw plan.holes().isEmpty()
                    ? failure
                    : new WholeDatabaseNeeded("the copy with only the wanted tables has failed", failure);
        }
    }

    private Running recover(RestorePlan first, Path program, Consumer<RestorePlan> anew, List<String> settings) {
        audience.planned(first);
        Instant begun = site.clock().instant();
        RestorePlan plan = audience.during(
                        "restore",
                        progress -> Restore.runScratchCopy(sources, first, progress, anew.andThen(audience::planned)))
                .plan();
        long fileMillis =
                Math.max(0, Duration.between(begun, site.clock().instant()).toMillis());

        List<String> all = new ArrayList<>(settings);
        all.addAll(TemporaryFiles.of(plan, rules.serverSettings()).settings());
        Recovered recovered = audience.during(
                "replay",
                progress -> new RecoveryWatch(plan, site.clock(), site.files())
                        .follow(
                                () -> ScratchServer.launch(place, program, all),
                                server -> {
                                    place.requireRoom(0);
                                    return Optional.empty();
                                },
                                progress));
        return new Running(plan, fileMillis, recovered, site.clock().instant());
    }

    ScratchServer logIn(Running running) {
        String connection = sources.cluster().connection();
        List<String> roles = rules.role() != null
                ? List.of(rules.role())
                : Stream.of(
                                "postgres",
                                System.getProperty("user.name"),
                                connection == null
                                        ? null
                                        : Conninfo.words(connection).get("user"))
                        .filter(Objects::nonNull)
                        .distinct()
                        .toList();
        ScratchServer server = ScratchServer.open(
                place,
                running.plan(),
                site.postgres(),
                TemporaryFiles.of(running.plan(), rules.serverSettings()),
                roles);
        server.releaseLocks()
                .forEach(name -> audience.remark("prepared transaction " + name
                        + " was not committed at the target and holds locks; it is rolled back in the scratch copy"));
        return server;
    }

    @Override
    public void close() {
        place.close();
    }
}
