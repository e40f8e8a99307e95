package io.tidemark.pipeline.backup.source;

import io.tidemark.pipeline.backup.run.Piece;
import reactor.core.publisher.Flux;

/** Gives the data of a running server in pieces. Meanwhile {@link OnlineReading} learns what the manifest's header needs. */
interface ServerPieces {
    /** Returns all pieces, each file's chunks in a row and {@code pg_control} after the relations. For one subscriber. */
    Flux<Piece> pieces();

    /** Called after the backup is stored. Fails if the server found damaged pages and Tidemark found none. */
    default void requireFoundHereToo() {}
}
