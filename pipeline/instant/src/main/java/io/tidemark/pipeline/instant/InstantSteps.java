package io.tidemark.pipeline.instant;

import io.tidemark.pipeline.instant.filling.FillingClaims;
import io.tidemark.pipeline.instant.filling.FillingOperation;
import io.tidemark.pipeline.repository.filling.FillingDirectory;
import io.tidemark.pipeline.repository.filling.FillingRecord;
import io.tidemark.pipeline.restore.Fillings;
import io.tidemark.pipeline.restore.RestoreSources;
import io.tidemark.pipeline.restore.directory.TargetDirectory;
import io.tidemark.pipeline.restore.host.FileSystemProgram;
import io.tidemark.pipeline.restore.plan.RestorePlan;
import io.tidemark.pipeline.restore.request.InstantRecovery;
import io.tidemark.pipeline.runtime.Site;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/** The steps of a restore that concern a filling. */
public final class InstantSteps implements Fillings {
    private final Site site;
    private final FillingClaims claims;

    public InstantSteps(Site site, RestoreSources sources) {
        this.site = site;
        this.claims = new FillingClaims(site, sources.repositories(), sources::opening);
    }

    @Override
    public Optional<String> claim(RestorePlan plan) {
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

    @Override
    public void release(RestorePlan plan) {
        InstantRecovery instant = plan.request().destination().instant();
        if (instant != null && !Thread.currentThread().isInterrupted()) {
            var unused = claims.release(plan.claim(instant));
        }
    }

    @Override
    public List<String> endEarlier(RestorePlan plan) {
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

    @Override
    public Optional<Runnable> mount(RestorePlan plan) {
        return Optional.ofNullable(plan.request().destination().instant())
                .map(instant -> new FillingOperation(
                                site, plan.directory(), new FileSystemProgram(instant.program()), record -> claims)
                        .begin())
                .map(filler -> filler::close);
    }
}
