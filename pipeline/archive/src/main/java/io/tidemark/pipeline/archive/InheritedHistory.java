package io.tidemark.pipeline.archive;

import static io.tidemark.sinks.InTurn.inTurn;

import io.netty.buffer.ByteBuf;
import io.tidemark.crypto.postgres.TimelineId;
import io.tidemark.pipeline.postgres.wal.TimelineHistory;
import io.tidemark.pipeline.postgres.wal.WalFileName;
import io.tidemark.pipeline.repository.catalog.layout.CatalogName;
import io.tidemark.pipeline.repository.catalog.layout.ObjectNames;
import io.tidemark.pipeline.repository.catalog.layout.SystemIdentifier;
import io.tidemark.pipeline.repository.catalog.sealed.SealedObjects;
import io.tidemark.pipeline.repository.catalog.sealed.Unreadable;
import io.tidemark.pipeline.repository.catalog.segments.StoredHistory;
import io.tidemark.pipeline.repository.stage.Buffers;
import io.tidemark.sinks.ObjectName;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * Finds the history file of a timeline inside the files of the timelines that come from it. After two promotions in a row, the second
 * file may reach the archive before the first. A recovery asks for both, and could neither go on nor end without the first.
 *
 * @param object the history file from which it was taken
 */
record InheritedHistory(ObjectName object, String text) {
    /** Emits the file; nothing if no later timeline has it, or if two of them disagree about it. */
    static Mono<InheritedHistory> of(SealedObjects objects, SystemIdentifier system, TimelineId timeline) {
        return StoredHistory.objectsAfter(objects, system, timeline)
                .mapNotNull(name -> ObjectNames.parse(name).orElse(null))
                .ofType(CatalogName.History.class)
                .transform(inTurn(
                        later -> objects.smallFile(later.objectName(), TimelineHistory.MAX_BYTES, facts -> {})
                                .flatMap(content -> Mono.justOrEmpty(StoredHistory.parse(later.timeline(), content)
                                        .textOf(
                                                timeline,
                                                StandardCharsets.ISO_8859_1
                                                        .decode(content)
                                                        .toString())))
                                .map(text -> new InheritedHistory(later.objectName(), text))
                                .onErrorComplete(Unreadable::isAboutOneObject),
                        1))
                .distinct(InheritedHistory::text)
                .collectList()
                .flatMap(found -> found.size() == 1 ? Mono.just(found.get(0)) : Mono.empty());
    }

    /**
     * Returns whether the server has the same file and has yet to archive it. Then it must use its own, because it marks a file
     * that it has got from the archive as archived. Blocks. Source: PostgreSQL 17, {@code KeepFileRestoredFromArchive}.
     */
    boolean waitsIn(Path dataDirectory, WalFileName.History name) {
        Path file = dataDirectory.resolve("pg_wal/" + name);
        return Files.exists(file.resolveSibling("archive_status/" + name + ".ready"))
                && Files.exists(file)
                && LocalHistories.text(file).equals(text);
    }

    /** Returns the bytes of the file, given. */
    Flux<ByteBuf> content() {
        return Buffers.of(text.getBytes(StandardCharsets.ISO_8859_1));
    }
}
