package io.tidemark.pipeline.backup.run;

import static io.tidemark.sinks.InTurn.inTurn;
import static io.tidemark.sinks.SideBySide.sideBySide;
import static io.tidemark.sinks.SideBySide.sideBySideInOrder;

import io.netty.buffer.ByteBuf;
import io.tidemark.pipeline.backup.request.BackupParts;
import io.tidemark.pipeline.backup.request.TargetSet;
import io.tidemark.pipeline.backup.run.Piece.Chunk;
import io.tidemark.pipeline.backup.run.Tally.Numbered;
import io.tidemark.pipeline.repository.catalog.layout.BackupLabel;
import io.tidemark.pipeline.repository.catalog.layout.ObjectNames;
import io.tidemark.pipeline.repository.catalog.layout.SystemIdentifier;
import io.tidemark.pipeline.repository.catalog.manifest.ManifestLine;
import io.tidemark.pipeline.repository.catalog.sealed.SealedBody;
import io.tidemark.pipeline.repository.stage.Spill;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * Turns the files of a cluster into the packs that repositories store. It uses its parts, and does not close them.
 *
 * @param earlier what earlier backups have
 */
record BackupFlow(
        BackupParts parts,
        EncryptionDetector detector,
        EarlierPages earlier,
        ChunkWork work,
        Packing packing,
        TargetSet targets,
        SystemIdentifier system,
        BackupLabel label) {
    /**
     * The stages of a backup. Emits each pack when it is durable.
     *
     * @param pieces in the order of reading
     */
    Flux<ManifestLine.Pack> in(Flux<? extends Piece> pieces) {
        Tally tally = new Tally();
        return pieces.map(tally::<Piece>enter)
                .transform(this::detectEncryption)
                .transform(eachChunk(chunk -> chunk.decrypt().check().compress()))
                .transform(chunks -> pack(chunks, tally))
                .transform(putEachPack((pack, attempt) -> pack.frames()
                        .concatWith(attempt.metadata(Mono.fromSupplier(pack::facts)))
                        .transform(attempt::encrypt)));
    }

    private Flux<Numbered<Piece>> detectEncryption(Flux<Numbered<Piece>> pieces) {
        return pieces.transform(inTurn(piece -> detector.detect(piece.item()).map(piece::with)));
    }

    /** Works on several pieces at once, and keeps their order. All stages of a chunk run on one thread, which lends them its cipher and compressor. */
    private UnaryOperator<Flux<Numbered<Piece>>> eachChunk(ChunkWork.Stages stages) {
        int atOnce = parts.settings().chunksInFlight();
        return pieces -> pieces.transform(
                sideBySideInOrder(piece -> process(piece.item(), stages).map(piece::with), atOnce, 1));
    }

    /** Emits packs as they become full. One is filled while those before it are uploaded. */
    private Flux<NewPack> pack(Flux<Numbered<Piece>> pieces, Tally tally) {
        return pieces.publishOn(parts.files(), 1)
                .concatMapIterable(piece -> append(tally.leave(piece)), 1)
                .concatWith(Flux.defer(() -> {
                    tally.requireAll();
                    return Flux.fromIterable(packing.end());
                }))
                .doOnDiscard(NewPack.class, NewPack::release);
    }

    /** Uploads several packs at once. Each repository runs the stages for itself, and again for each attempt. */
    private Function<Flux<NewPack>, Flux<ManifestLine.Pack>> putEachPack(
            BiFunction<NewPack, SealedBody.Attempt, Flux<ByteBuf>> stages) {
        int atOnce = parts.settings().uploads();
        return packs -> packs.transform(sideBySide(
                pack -> put(pack, SealedBody.of(attempt -> stages.apply(pack, attempt))), atOnce, 1));
    }

    /** Looks up what earlier backups have of the piece's files, and then runs the stages for all its chunks in one task. */
    private Mono<Piece> process(Piece piece, ChunkWork.Stages stages) {
        List<EarlierPages.Untouched> untouched = new ArrayList<>();
        List<Chunk> chunks = new ArrayList<>();
        for (Piece one : piece.pieces()) {
            if (one instanceof Piece.Untouched file) {
                untouched.add(file.earlier());
            } else if (one instanceof Chunk chunk) {
                chunks.add(chunk);
            }
        }
        if (untouched.isEmpty() && chunks.isEmpty()) {
            return Mono.just(piece);
        }
        Mono<List<KnownFile>> known = piece instanceof Chunk chunk
                ? chunk.file().earlier(earlier::file).map(List::of)
                : earlier.smallFiles(
                        chunks.stream().map(chunk -> chunk.file().file().path()).toList());
        return earlier.packsOf(untouched)
                .onErrorMap(EarlierLost::new)
                .flatMap(inPacks -> known.flatMap(
                        files -> Mono.fromCallable(() -> done(piece, stages, inPacks.iterator(), files.iterator()))
                                .subscribeOn(parts.cpu())));
    }

    private Piece done(
            Piece piece,
            ChunkWork.Stages stages,
            Iterator<Map<Integer, Long>> ofUntouched,
            Iterator<KnownFile> ofChunks) {
        List<Piece> done = new ArrayList<>();
        for (Piece one : piece.pieces()) {
            if (one instanceof Piece.Untouched file) {
                done.add(new Piece.Untouched(file.file(), file.earlier(), ofUntouched.next()));
            } else if (one instanceof Chunk chunk) {
                KnownFile known = ofChunks.next();
                chunk.file().knownAs(known);
                done.add(work.done(chunk, known, stages));
            } else {
                done.add(one);
            }
        }
        return new Piece.Batch(done);
    }

    private List<NewPack> append(Piece piece) {
        for (Piece one : piece.pieces()) {
            if (one instanceof Chunk chunk) {
                parts.progress().advance(chunk.length());
            } else if (one instanceof Piece.Untouched untouched) {
                parts.progress().advance(untouched.file().stat().size());
            }
        }
        try {
            return packing.accept(piece);
        } catch (IOException e) {
            throw Spill.failure(e);
        }
    }

    /** @param pack given */
    private Mono<ManifestLine.Pack> put(NewPack pack, SealedBody body) {
        return Mono.using(
                () -> pack,
                // Computing the metadata reads the whole pack, which must not happen on a thread of the upload.
                held -> Mono.fromCallable(held::facts)
                        .subscribeOn(parts.files())
                        .flatMap(known -> targets.put(
                                        ObjectNames.pack(system, label, held.number()), body, TargetSet::requireOurs)
                                .thenReturn(new ManifestLine.Pack(held.number(), label, held.objectLength()))),
                NewPack::release);
    }
}
