package io.tidemark.pipeline.archive;

import io.netty.buffer.ByteBuf;
import io.tidemark.crypto.keyset.NameDigest;
import io.tidemark.pipeline.postgres.wal.WalFileName;
import io.tidemark.pipeline.repository.catalog.layout.CaptureName;
import io.tidemark.pipeline.repository.catalog.layout.Node;
import io.tidemark.pipeline.repository.catalog.sealed.SealedBody;
import io.tidemark.pipeline.repository.stage.Buffers;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * A file in the form in which repositories store it.
 *
 * @param name as PostgreSQL offers it
 * @param asFoundAt the node whose keys decrypt the file, if it is stored as it was found; null if it is stored in plain
 * @param content the bytes that the object will hold, before compression, given; read anew at each call
 * @param body the same bytes, checked, compressed and sealed
 * @param left what is known about the end of the file's timeline; null if the file comes from a repository and not from a
 *     server
 * @param unfinished the same segment, prepared as a partial one; null if it cannot be one
 * @param history the server's history of the file's timeline; null if it has no sound one, and for a history file itself
 */
record PreparedFile(
        WalFileName name,
        @Nullable Node asFoundAt,
        Supplier<Flux<ByteBuf>> content,
        SealedBody body,
        @Nullable LeftTimeline left,
        @Nullable Supplier<PreparedFile> unfinished,
        HistoryFirst.@Nullable Own history) {

    /** For a segment that comes from a repository and not from a server. */
    PreparedFile(WalFileName name, @Nullable Node asFoundAt, Supplier<Flux<ByteBuf>> content, SealedBody body) {
        this(name, asFoundAt, content, body, null, null, null);
    }

    /** Returns the same segment with a note that pg_tde's key files are stored under this name. */
    PreparedFile withCapture(CaptureName capture) {
        return with("tdeCapture", capture.toString());
    }

    PreparedFile with(String fact, String value) {
        return new PreparedFile(name, asFoundAt, content, body.with(fact, value), left, unfinished, history);
    }

    /** Returns the same file; no repository shows it before {@code other} has completed. */
    PreparedFile after(Mono<Void> other) {
        Supplier<PreparedFile> partial = unfinished;
        return new PreparedFile(
                name,
                asFoundAt,
                content,
                body.after(other),
                left,
                partial == null ? null : () -> partial.get().after(other),
                history);
    }

    PreparedFile onTimeline(HistoryFirst.@Nullable Own own) {
        return new PreparedFile(name, asFoundAt, content, body, left, unfinished, own);
    }

    /** Returns the digest that stands for the content in names of objects. */
    Mono<String> nameDigest(NameDigest digest) {
        return Buffers.fold(content.get(), () -> digest, (all, buffer) -> all.update(buffer.nioBuffer()))
                .map(NameDigest::first16Hex);
    }
}
