package io.tidemark.pipeline.keys.tde;

import io.tidemark.pipeline.keys.tde.TdeFiles.Scope;
import io.tidemark.pipeline.repository.catalog.manifest.FilePath;
import reactor.core.publisher.Mono;

/** Reads the files in a server's {@code pg_tde/}, from its data directory or through a connection. */
public interface TdeSource {
    /**
     * Reads the files until two readings are the same, because pg_tde changes them in place. Returns {@link TdeFiles#none} if
     * there are none. Each subscription reads again. Fails with {@code PostgresFailed} if the files cannot be read, or change
     * all the time. The result says which databases were {@linkplain TdeFiles#dropped dropped}.
     */
    Mono<TdeFiles> read(Scope scope);

    /**
     * Whether a file of the data directory exists and is not empty. PostgreSQL empties the file of a dropped relation some time
     * before it removes it. The default answer, for a source that cannot look, is true.
     */
    default Mono<Boolean> hasContent(FilePath file) {
        return Mono.just(true);
    }
}
