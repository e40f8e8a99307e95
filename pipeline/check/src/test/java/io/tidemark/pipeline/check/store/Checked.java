package io.tidemark.pipeline.check.store;

import io.tidemark.pipeline.base.config.RepositoryPlace;
import io.tidemark.pipeline.base.config.Requirement;
import io.tidemark.pipeline.keys.RepositoryAccess;
import io.tidemark.pipeline.maintenance.init.RepositoryFixture;
import io.tidemark.pipeline.maintenance.keyset.KeyRoot;
import io.tidemark.sinks.ObjectStore;
import io.tidemark.sinks.s3.S3Settings;
import io.tidemark.sinks.s3.WriteOptions;
import java.net.URI;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import reactor.core.scheduler.Schedulers;

/** Gives the repositories of a fixture the form in which probes get them. */
public final class Checked {
    private Checked() {}

    public static CheckedRepository of(RepositoryFixture fixture) {
        return of(fixture, "a", Requirement.REQUIRED, fixture.store);
    }

    public static CheckedRepository of(
            RepositoryFixture fixture, String name, Requirement requirement, ObjectStore through) {
        return CheckedRepository.of(
                name,
                requirement,
                new RepositoryPlace.Directory(Path.of(through.location())),
                new KeyRoot(name, requirement, through),
                new RepositoryAccess(fixture.access(), Schedulers.immediate()).open(name, requirement, through));
    }

    /** Returns the repository as if it were in bucket {@code b}; {@code endpoint} is null for Amazon. */
    static CheckedRepository inBucket(RepositoryFixture fixture, ObjectStore through, @Nullable URI endpoint) {
        CheckedRepository inMemory = of(fixture, "a", Requirement.REQUIRED, through);
        return new CheckedRepository(
                inMemory.name(),
                inMemory.requirement(),
                new RepositoryPlace.Bucket(
                        new S3Settings(
                                "b",
                                "",
                                "eu-west-3",
                                endpoint,
                                S3Settings.Addressing.PATH,
                                null,
                                WriteOptions.PLAIN,
                                S3Settings.Payer.OWNER,
                                8 << 20),
                        new RepositoryPlace.BucketIdentity.Chain(null),
                        null),
                inMemory.root(),
                inMemory.opening(),
                inMemory.inventory());
    }
}
