package io.tidemark.pipeline.instant.filling;

import static io.tidemark.pipeline.base.control.Await.awaitDone;
import static io.tidemark.pipeline.base.control.Await.sequential;
import static java.util.Objects.requireNonNullElse;

import io.tidemark.pipeline.base.config.Configuration;
import io.tidemark.pipeline.base.failure.TidemarkException;
import io.tidemark.pipeline.instant.pages.Filler;
import io.tidemark.pipeline.instant.pages.FillerMeans;
import io.tidemark.pipeline.repository.catalog.Repository;
import io.tidemark.pipeline.repository.filling.FillingDirectory;
import io.tidemark.pipeline.repository.filling.FillingRecord;
import io.tidemark.pipeline.repository.filling.FillingTrouble;
import io.tidemark.pipeline.restore.files.RangeReading;
import io.tidemark.pipeline.restore.request.RestoreSource;
import io.tidemark.pipeline.runtime.Site;
import io.tidemark.sinks.FirstFailure;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import java.util.function.Function;
import reactor.core.publisher.Mono;

/**
 * Runs a filler on the repositories of a filling's record.
 *
 * @param repositories returns those that the record's own options lead to
 */
record FillerRun(Site site, FillingDirectory filling, Function<FillingRecord, FillingClaims> repositories) {
    /** Returns when all pages are here. Saves a failure for the status. Blocks. */
    void run() throws IOException {
        try {
            FillingRecord record = filling.record();
            fill(record, Filler.Turn.LASTING, claims -> claims.claimInAll(record.claim(), filling.dataDirectory()));
        } catch (TidemarkException failure) {
            // The cause of an outage is saved already, and says more than this failure.
            FillingTrouble known = filling.trouble();
            filling.save(
                    new FillingTrouble(requireNonNullElse(known.problem(), failure.getMessage()), known.damaged()));
            throw failure;
        }
    }

    /** Only delivers, and leaves the claims and the status to a filler that comes later. Blocks. */
    void deliver() throws IOException {
        fill(filling.record(), Filler.Turn.EARLY, claims -> {});
    }

    private void fill(FillingRecord record, Filler.Turn turn, Consumer<FillingClaims> claiming) throws IOException {
        FillingClaims claims = repositories.apply(record);
        Site configured = claims.site();
        List<Repository> opened = new CopyOnWriteArrayList<>();
        Map<String, Mono<RestoreSource>> sources = new LinkedHashMap<>();
        claims.beginningWith(record.source())
                .forEach(repository -> sources.put(
                        repository.name(),
                        Mono.defer(() -> claims.opening().apply(repository))
                                .doOnNext(opened::add)
                                .map(RestoreSource::of)));
        Configuration configuration = configured.configuration();
        FillerMeans means = new FillerMeans(
                RangeReading.of(configuration),
                RangeReading.memoryBytes(configuration),
                configured.cpu(),
                site.files(),
                site.clock(),
                site.events());
        Filler filler = new Filler(filling, sources, means);
        try {
            // The restore has claimed the backup in one repository only. No claim may be put after the release, so both
            // steps end first.
            awaitDone(Mono.when(
                            sequential(() -> {
                                claiming.accept(claims);
                                return true;
                            }),
                            sequential(() -> {
                                filler.run(turn);
                                return true;
                            }))
                    .onErrorMap(FirstFailure::of));
        } finally {
            opened.forEach(Repository::close);
        }
    }
}
