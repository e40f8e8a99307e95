package io.tidemark.pipeline.restore;

import io.tidemark.pipeline.base.failure.RefusedForSafety;
import io.tidemark.pipeline.base.failure.UsageError;
import io.tidemark.pipeline.base.hint.OwnCommand;
import io.tidemark.pipeline.maintenance.change.RunMode;
import io.tidemark.pipeline.repository.filling.FillingDirectory;
import io.tidemark.pipeline.repository.filling.FillingRecord;
import io.tidemark.pipeline.restore.directory.TargetDirectory;
import io.tidemark.pipeline.restore.filling.EarlyFiller;
import io.tidemark.pipeline.restore.filling.FillingClaims;
import io.tidemark.pipeline.restore.filling.FillingOperation;
import io.tidemark.pipeline.restore.instant.FileSystemProgram;
import io.tidemark.pipeline.restore.plan.PatroniSigns;
import io.tidemark.pipeline.restore.plan.RestorePlan;
import io.tidemark.pipeline.restore.request.Destination;
import io.tidemark.pipeline.restore.request.InstantRecovery;
import io.tidemark.pipeline.restore.request.RestoreRequest;
import io.tidemark.pipeline.runtime.Site;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/** What a restore does about fillings: it ends the one that it replaces, and begins its own if it is instant. The methods block. */
final class InstantSteps {
    private final Site site;
    private final FillingClaims claims;

    InstantSteps(Site site, RestoreSources sources) {
        this.site = site;
        this.claims = new FillingClaims(site, sources.repositories(), sources::opening);
    }

    /** Refuses an instant recovery that cannot work, as far as the request shows that. */
    static void requirePossible(RestoreOrder order) {
        RestoreRequest request = order.request();
        Destination destination = request.destination();
        InstantRecovery instant = destination.instant();
        if (instant == null) {
            return;
        }
        if (destination.standby() != null) {
            throw refusal(request, "a standby would replay all its life through the file system of the filling");
        }
        if (destination.onto() == Destination.Onto.STOPPED_CLUSTER) {
            throw refusal(
                    request, "--delta keeps the pages that are there, and an instant recovery begins without any");
        }
        if (order.becomes() != null) {
            throw refusal(request, "--become only reads this cluster's repositories, so it cannot claim the backup");
        }
        if (instant.mode() != FillingRecord.Mode.ALL && destination.lineage() != Destination.Lineage.COPY) {
            throw new UsageError("--no-fill is for copies: production could never be backed up", "leave --no-fill out");
        }
        new FileSystemProgram(instant.program()).obstacle().ifPresent(why -> {
            throw refusal(request, "it needs FUSE, and " + why);
        });
    }

    /** Does the same with what the plan shows. Unless this is a dry run, it tries a mount beside the data directory. */
    static void requirePossible(RestorePlan plan, RunMode mode) {
        InstantRecovery instant = plan.request().destination().instant();
        if (instant == null) {
            return;
        }
        if (PatroniSigns.isNode(plan)) {
            throw refusal(
                    plan.request(),
                    "Patroni manages this cluster, and would copy, rewind or remove the unfinished directory");
        }
        // A directory that exists may be on another disk than its parent. A cluster that is renamed cannot be.
        boolean isEmpty =
                plan.request().destination().onto() == Destination.Onto.NOTHING && Files.isDirectory(plan.directory());
        Path parent = plan.directory().getParent();
        if (!mode.isDryRun()) {
            new FileSystemProgram(instant.program())
                    .obstacleIn(!isEmpty && parent != null && Files.isWritable(parent) ? parent : plan.directory())
                    .ifPresent(why -> {
                        throw refusal(plan.request(), "it needs FUSE, and " + why);
                    });
        }
    }

    private static RefusedForSafety refusal(RestoreRequest request, String why) {
        OwnCommand ordinary = request.command().without("--instant", "--no-fill", "--without-claim");
        boolean starts = request.destination().standby() == null;
        return new RefusedForSafety(
                "--instant cannot be used here: " + why + ". Nothing was changed",
                ordinary.canBeShown()
                        ? "restore in the ordinary way: "
                                + ordinary.offer(starts ? List.of(new OwnCommand.Option("--start", null)) : List.of())
                        : "leave --instant out");
    }

    /** Claims the backup of an instant recovery. Returns why that has failed. */
    Optional<String> claim(RestorePlan plan) {
        InstantRecovery instant = plan.request().destination().instant();
        return instant == null
                ? Optional.empty()
                : claims.claimInOne(
                                plan.claim(instant),
                                plan.directory(),
                                plan.source().name())
                        .map(why -> "backup " + plan.backup()
                                + " cannot be claimed, so an expiry could delete it while the server needs it: " + why);
    }

    /** Releases the claim of a plan that is not carried out to its end. If that fails too, the next restore into the directory tries it again. */
    void release(RestorePlan plan) {
        InstantRecovery instant = plan.request().destination().instant();
        if (instant != null && !Thread.currentThread().isInterrupted()) {
            var unused = claims.release(plan.claim(instant));
        }
    }

    /** Ends the filling in the directory that the plan replaces or continues. Returns what the user should know. */
    List<String> endEarlier(RestorePlan plan) {
        if (!new FillingDirectory(plan.directory()).exists()) {
            return List.of();
        }
        TargetDirectory.requireNoServer(
                plan.directory(), plan.request().destination().old());
        FileSystemProgram program = new FileSystemProgram(Path.of(FillingDirectory.PROGRAM));
        return new FillingOperation(site, plan.directory(), program, this::claimsOf).giveWay();
    }

    /** An earlier restore may have been given other repositories than this one. */
    private FillingClaims claimsOf(FillingRecord earlier) {
        return new FillingClaims(
                site,
                site.configuration().repositories(List.of()).stream()
                        .filter(one -> earlier.repositories().isEmpty()
                                || earlier.repositories().contains(one.name()))
                        .toList(),
                claims.opening());
    }

    /** Mounts the files of an instant recovery, so that its server can start. The caller closes the result when the server is open. */
    Optional<EarlyFiller> mount(RestorePlan plan) {
        return Optional.ofNullable(plan.request().destination().instant())
                .map(instant -> new FillingOperation(
                                site, plan.directory(), new FileSystemProgram(instant.program()), record -> claims)
                        .begin());
    }
}
