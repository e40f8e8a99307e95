package io.tidemark.pipeline.check.store;

import io.tidemark.pipeline.maintenance.init.RepositoryFixture;
import io.tidemark.sinks.ForwardingStore;
import io.tidemark.sinks.ObjectBody;
import io.tidemark.sinks.ObjectName;
import io.tidemark.sinks.PutOutcome;
import reactor.core.publisher.Mono;

/** A store that overwrites objects, which no store for a repository may do. */
final class OverwritingStore extends ForwardingStore {
    private final RepositoryFixture fixture;
    private final Which which;

    /** Which objects it overwrites. */
    enum Which {
        ALL,
        /** Only objects that are too long for one request. */
        LONG
    }

    OverwritingStore(RepositoryFixture fixture, Which which) {
        super(fixture.store);
        this.fixture = fixture;
        this.which = which;
    }

    @Override
    public Mono<PutOutcome> putIfAbsent(ObjectName name, ObjectBody body) {
        return which == Which.ALL ? replaced(name, body) : super.putIfAbsent(name, body);
    }

    @Override
    public Mono<PutOutcome> putInPartsIfAbsent(ObjectName name, ObjectBody body) {
        return replaced(name, body);
    }

    private Mono<PutOutcome> replaced(ObjectName name, ObjectBody body) {
        return Mono.fromRunnable(() -> fixture.store.uproot(name.value())).then(super.putIfAbsent(name, body));
    }
}
