package io.tidemark.pipeline.restore.run;

import io.tidemark.pipeline.repository.catalog.testing.TestRepository;
import io.tidemark.pipeline.restore.request.RestoreSource;
import io.tidemark.sinks.ObjectStore;

/** Offers a test's repository to a restore. */
public final class Sources {
    private Sources() {}

    public static RestoreSource of(TestRepository repository) {
        return of(repository, "local", repository.store());
    }

    /** Returns the same objects, read through another store. */
    public static RestoreSource of(TestRepository repository, String name, ObjectStore through) {
        return new RestoreSource(name, through, repository.objects(through), repository::pageDigests);
    }
}
