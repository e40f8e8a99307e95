package io.tidemark.pipeline.backup.run;

import static io.tidemark.sinks.InTurn.inTurn;

import io.tidemark.crypto.postgres.WalSegmentName;
import io.tidemark.crypto.postgres.WalSegmentSize;
import io.tidemark.pipeline.backup.request.BackupEvent;
import io.tidemark.pipeline.backup.run.Piece.Chunk;
import io.tidemark.pipeline.backup.run.SourceEntry.SourceFile;
import io.tidemark.pipeline.backup.tde.Encryption;
import io.tidemark.pipeline.backup.tde.RelationKeySearch;
import io.tidemark.pipeline.backup.tde.SeenKeys;
import io.tidemark.pipeline.backup.tde.TdeSummary;
import io.tidemark.pipeline.base.event.Event;
import io.tidemark.pipeline.base.event.EventLog;
import io.tidemark.pipeline.base.failure.KeysFailed;
import io.tidemark.pipeline.base.failure.KeysFailed.Reason;
import io.tidemark.pipeline.keys.tde.TdeFiles;
import io.tidemark.pipeline.postgres.PageChecksum;
import io.tidemark.pipeline.repository.catalog.manifest.FilePath;
import io.tidemark.pipeline.repository.catalog.manifest.RelationSegment;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * Finds out how each file is encrypted on the server, before its chunks are compressed. A file is never taken for plain or
 * damaged if it may be encrypted under a key that the backup does not have: PostgreSQL would start on such a copy without an
 * error and read noise. Damaged files do not stop a backup. They are stored as they are, and their bad pages are counted.
 *
 * <p>Takes one piece after the other, on any thread.
 */
public final class EncryptionDetector implements AutoCloseable {
    private static final FilePath WAL = FilePath.of("pg_wal");
    public static final FilePath PG_TDE = FilePath.of(TdeFiles.DIRECTORY);

    /** pg_tde encrypts no relation that initdb created. Source: PostgreSQL 17, FirstUnpinnedObjectId (access/transam.h). */
    private static final long FIRST_ENCRYPTED = 12_000;

    private final SeenKeys keys;
    private final RelationKeySearch judge;
    private final WalSegmentSize segmentSize;
    private final Watch watch;
    private final EventLog events;
    private final List<String> plainWithKey = new ArrayList<>();
    private final DamagedFiles damaged = new DamagedFiles();
    /** The file that is being read, as long as none of its pages made sense. */
    private @Nullable FileProgress doubted;

    private boolean isNoise;

    /** Answers questions about keys while files are read. */
    public interface Watch {
        /** Reads the key files again, because a file was found whose key may be new. Fails if they cannot be read. */
        Mono<Void> lookAgain(FilePath file);

        /**
         * Called for a file that seems to be encrypted and has no key. Throws the failure, or returns to have the file stored
         * as it is.
         */
        void keyless(FilePath file, KeysFailed why);

        /** Called for a free space map or a visibility map in the same state. No restore depends on such a file. */
        default void keylessMap(FilePath file) {}

        /** Returns whether the cluster has or had pg_tde. If so, a file may be encrypted although no key is left. */
        boolean hasTde();
    }

    /** @param keys lent */
    public EncryptionDetector(SeenKeys keys, int pageBytes, WalSegmentSize segmentSize, Watch watch, EventLog events) {
        this.keys = keys;
        this.judge = new RelationKeySearch(keys, pageBytes);
        this.segmentSize = segmentSize;
        this.watch = watch;
        this.events = events;
    }

    /** Returns the piece with its encryption. */
    public Mono<Piece> detect(Piece piece) {
        if (piece instanceof Piece.Batch batch && batch.pieces().stream().anyMatch(Chunk.class::isInstance)) {
            // The keys may have to be read again between two files.
            return Flux.fromIterable(batch.pieces())
                    .transform(inTurn(this::detect))
                    .collectList()
                    .map(Piece.Batch::new);
        }
        if (!(piece instanceof Chunk chunk)) {
            return Mono.just(piece);
        }
        return chunk.firstPage() > 0
                ? judged(chunk)
                : judged(chunk).doOnNext(judged -> {
                    Encryption found = chunk.file().encryption();
                    chunk.file().firstJudged(found == null || chunk.file() == doubted ? null : found.state());
                });
    }

    private Mono<Piece> judged(Chunk chunk) {
        Encryption known = chunk.file().encryption();
        if (known != null) {
            return chunk.file() == doubted
                    ? Mono.fromSupplier(() -> doubted(chunk, known))
                    : Mono.just(chunk.under(known));
        }
        SourceFile file = chunk.file().file();
        RelationSegment relation = file.relation();
        if (relation == null) {
            Mono<Piece> other = Mono.fromSupplier(() -> decided(chunk, ofOther(file.path())));
            return keys.isEmpty() && isKeyFile(file.path())
                    ? watch.lookAgain(file.path()).then(other)
                    : other;
        }
        if (PageChecksum.isZero(chunk.slot().plain(), 0, chunk.length())) {
            return Mono.just(chunk);
        }
        Optional<Encryption> found = byPages(relation, chunk);
        return found.isPresent()
                ? Mono.just(decided(chunk, found.get()))
                : watch.lookAgain(file.path())
                        .then(Mono.fromSupplier(() -> byPages(relation, chunk)
                                .map(late -> decided(chunk, late))
                                .orElseGet(() -> unexplained(chunk, relation))));
    }

    /**
     * Called after all pieces.
     *
     * @throws KeysFailed if pg_tde's keys do not belong to the files that were read
     */
    public void requireRightKeys() {
        damaged.requireRightKeys();
    }

    /** Returns files that are not encrypted although pg_tde has a key for them, at most {@link TdeSummary#MOST_NAMES}. */
    public List<String> plainWithKey() {
        return List.copyOf(plainWithKey);
    }

    private void assume(FileProgress file, Encryption encryption) {
        file.setEncryption(encryption);
        if (mayBeEncrypted()) {
            file.checkHeaders();
        }
    }

    private boolean mayBeEncrypted() {
        return !keys.isEmpty() || watch.hasTde();
    }

    private Piece decided(Chunk chunk, Encryption encryption) {
        assume(chunk.file(), encryption);
        SourceFile file = chunk.file().file();
        RelationSegment relation = file.relation();
        if (relation != null && encryption instanceof Encryption.OfRelation) {
            damaged.opened(relation.locator());
        }
        if (relation != null && encryption == Encryption.NONE && keys.has(relation.locator())) {
            events.report(Event.of(BackupEvent.PLAIN_WITH_KEY).with("file", file.path()));
            if (plainWithKey.size() < TdeSummary.MOST_NAMES) {
                plainWithKey.add(file.path().toString());
            }
        }
        return chunk.under(encryption);
    }

    private static boolean isKeyFile(FilePath path) {
        return path.isDirectlyBelow(PG_TDE) && path.name().endsWith("_keys");
    }

    private Encryption ofOther(FilePath path) {
        return path.isDirectlyBelow(WAL) && WalSegmentName.isName(path.name())
                ? keys.of(WalSegmentName.parse(path.name()), segmentSize)
                : Encryption.NONE;
    }

    private Optional<Encryption> byPages(RelationSegment relation, Chunk chunk) {
        boolean isNever =
                relation.locator().database() == 0 || relation.locator().relation() < FIRST_ENCRYPTED;
        return isNever
                ? Optional.of(Encryption.NONE)
                : judge.judge(
                        relation,
                        chunk.file().block(chunk.firstPage()),
                        chunk.slot().plain(),
                        chunk.length());
    }

    /** None of the first pages makes sense. The following pages will show whether the file is damaged or its key is missing. */
    private Piece unexplained(Chunk chunk, RelationSegment relation) {
        if (!mayBeEncrypted()) {
            return decided(chunk, Encryption.NONE);
        }
        Optional<Encryption> key = judge.newestKey(relation).map(Encryption.Damaged::new);
        if (key.isEmpty() && keys.whyClosed(relation.locator()).isPresent()) {
            return decided(chunk, Encryption.CLOSED);
        }
        doubted = chunk.file();
        isNoise = false;
        Encryption assumed = key.orElse(Encryption.NONE);
        assume(chunk.file(), assumed);
        return doubted(chunk, assumed);
    }

    private Piece doubted(Chunk chunk, Encryption assumed) {
        RelationSegment relation = Objects.requireNonNull(chunk.file().file().relation());
        boolean hasKey = assumed != Encryption.NONE;
        Encryption found = byPages(relation, chunk).orElse(null);
        isNoise |= judge.hasNoise(chunk.slot().plain(), chunk.length());
        if (found != null && (hasKey || found == Encryption.NONE)) {
            doubted = null;
            if (found != Encryption.NONE) {
                damaged.opened(relation.locator());
            }
        } else if (chunk.end() == ChunkEnd.OF_FILE) {
            doubted = null;
            if (hasKey) {
                damaged.closed(chunk.file().file().path(), relation);
            } else if (isNoise) {
                chunk.file().setEncryption(Encryption.CLOSED);
                keyless(chunk.file().file().path(), relation);
            }
        }
        return chunk.under(assumed);
    }

    private void keyless(FilePath path, RelationSegment relation) {
        if (FileProgress.isMap(relation)) {
            watch.keylessMap(path);
            return;
        }
        watch.keyless(
                path,
                new KeysFailed(
                        Reason.ABSENT,
                        path + " is encrypted or completely damaged, and pg_tde has no key for relation "
                                + relation.locator(),
                        "a restored server would start but could not read it: find pg_tde/"
                                + relation.locator().database()
                                + "_keys as it was, or restore the relation; drop it only if nobody needs its rows",
                        null));
    }

    @Override
    public void close() {
        judge.close();
    }
}
