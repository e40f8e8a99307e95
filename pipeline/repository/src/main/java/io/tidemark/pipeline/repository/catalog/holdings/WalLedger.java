package io.tidemark.pipeline.repository.catalog.holdings;

import io.tidemark.pipeline.repository.catalog.expiry.ExpiredWal;
import io.tidemark.pipeline.repository.catalog.layout.CatalogName;
import io.tidemark.pipeline.repository.catalog.layout.ObjectNames;
import io.tidemark.pipeline.repository.catalog.layout.SystemIdentifier;
import io.tidemark.pipeline.repository.catalog.sealed.SealedObjects;
import io.tidemark.pipeline.repository.catalog.sealed.SmallDocuments;
import io.tidemark.pipeline.repository.catalog.sealed.Unreadable;
import java.time.Instant;
import java.util.List;
import reactor.core.publisher.Mono;

/** Reads which WAL of a repository was removed on purpose, or will be. */
public final class WalLedger {
    private WalLedger() {}

    /**
     * Returns the valid list. If nothing has ever expired, it is empty and has number 0. If the last list cannot be read, the
     * result is empty and has that list's number: then nothing counts as expired, and the next list will be complete again.
     */
    public static Mono<ExpiredWal> of(SealedObjects objects, SystemIdentifier system) {
        return objects.names(ObjectNames.expiredWalPrefix(system))
                .mapNotNull(name -> ObjectNames.parse(name).orElse(null))
                .ofType(CatalogName.ExpiredWal.class)
                .reduce((lower, higher) -> higher)
                .flatMap(last -> SmallDocuments.read(objects, last.objectName(), ExpiredWal::read)
                        .onErrorResume(
                                Unreadable::isAboutOneObject,
                                why -> Mono.just(new ExpiredWal(last.number(), Instant.EPOCH, List.of()))))
                .defaultIfEmpty(ExpiredWal.NONE);
    }
}
