package io.tidemark.pipeline.backup.source;

import static io.tidemark.sinks.InTurn.inTurn;

import io.tidemark.crypto.postgres.Lsn;
import io.tidemark.crypto.postgres.WalSegmentName;
import io.tidemark.crypto.postgres.WalSegmentSize;
import io.tidemark.pipeline.backup.request.BackupParts;
import io.tidemark.pipeline.backup.request.SourceFailure;
import io.tidemark.pipeline.backup.run.BackupRun;
import io.tidemark.pipeline.backup.run.FileCut;
import io.tidemark.pipeline.backup.run.FileStat;
import io.tidemark.pipeline.backup.run.Piece;
import io.tidemark.pipeline.backup.run.SourceEntry.SourceFile;
import io.tidemark.pipeline.backup.tde.Encryption;
import io.tidemark.pipeline.backup.tde.Opener;
import io.tidemark.pipeline.backup.tde.SeenKeys;
import io.tidemark.pipeline.base.failure.PostgresFailed;
import io.tidemark.pipeline.postgres.wal.TimelineHistory;
import io.tidemark.pipeline.postgres.wal.WalReader;
import io.tidemark.pipeline.repository.catalog.manifest.BackupOrigin;
import io.tidemark.pipeline.repository.catalog.manifest.FilePath;
import io.tidemark.pipeline.repository.catalog.manifest.ManifestLine.Header;
import io.tidemark.pipeline.repository.catalog.view.WalView;
import io.tidemark.pipeline.repository.stage.tar.TarEntry;
import io.tidemark.sinks.ObjectMissing;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * Adds the segment in which a standby's backup ends to the backup's files. A standby cannot switch segments, and a quiet primary may not
 * archive that one for hours. If the segment cannot be read and checked, nothing is added, and the backup waits for the archive.
 *
 * <p>The backup then ends where the standby has replayed to, so that it has every commit that was visible there. The rest of the file is
 * zeros, because the standby may have received WAL that the next primary never gets. For one use.
 */
final class LastWalOfStandby {

    private static final int PART_BYTES = 256 << 10;
    private static final int WITHOUT_EXECUTE = 0b110_110_110;

    private final BackupParts parts;
    private final ServerSession session;
    private final OnlineServer server;
    private final SeenKeys keys;
    private final @Nullable Path dataDirectory;
    private volatile @Nullable Lsn end;
    private volatile @Nullable Lsn lastRecord;

    /** @param dataDirectory null if it is not on this host */
    LastWalOfStandby(BackupParts parts, ServerSession session, SeenKeys keys, @Nullable Path dataDirectory) {
        this.parts = parts;
        this.session = session;
        this.server = session.server();
        this.keys = keys;
        this.dataDirectory = dataDirectory;
    }

    static FilePath pathOf(WalSegmentName segment) {
        return FilePath.of("pg_wal").child(segment.toString());
    }

    /** Returns the header with the segment that was added, if there is one. */
    Header into(Header header) {
        Lsn known = end;
        Lsn record = lastRecord;
        return known == null || record == null ? header : header.withOwnWalUntil(record, known);
    }

    /** Returns the chunks of the segment, if it is needed. Call it after the server has ended the backup. */
    Flux<Piece> pieces(OnlineReading reading, BackupRun run) {
        // Pages that may be torn are judged by the archived WAL. A server that has them is busy, so that WAL comes
        // soon.
        if (server.origin() != BackupOrigin.STANDBY || !reading.torn().isEmpty()) {
            return Flux.empty();
        }
        WalSegmentName needed = reading.wal().last();
        WalSegmentSize size = server.segmentSize();
        return WalView.archived(run.targets().remaining().get(0).objects(), server.system())
                .find(needed)
                .map(found -> false)
                .onErrorResume(Exception.class, why -> Mono.just(why instanceof ObjectMissing))
                .filter(isMissing -> isMissing)
                .flatMap(isMissing -> session.replayed())
                .filter(replayed -> !replayed.isBefore(reading.ended().stop())
                        && !replayed.equals(replayed.alignedDown(size.bytes())))
                .flatMapMany(replayed -> {
                    WalSegmentName segment = WalSegmentName.of(needed.timeline(), replayed, size);
                    return checked(segment, replayed).flatMapMany(checksum -> chunks(segment, replayed, checksum, run));
                });
    }

    /** Emits the checksum of the file's bytes, if its records are sound and end exactly at the position. */
    private Mono<Long> checked(WalSegmentName segment, Lsn until) {
        Encryption encryption = keys.of(segment, server.segmentSize());
        if (encryption == Encryption.CLOSED) {
            return Mono.empty();
        }
        CRC32C crc = new CRC32C();
        WalReader reader = new WalReader(
                segment,
                TimelineHistory.assumed(segment.timeline()),
                0,
                record -> lastRecord = record.start().lsn());
        return Mono.using(
                        Opener::new,
                        opener -> read(segment, until)
                                .index()
                                .doOnNext(part -> {
                                    byte[] bytes = part.getT2();
                                    crc.update(bytes);
                                    if (encryption instanceof Encryption.OfWal key) {
                                        opener.open(key, part.getT1() * PART_BYTES, bytes, bytes.length);
                                    }
                                    reader.feed(ByteBuffer.wrap(bytes));
                                })
                                .then(Mono.fromSupplier(() -> lastRecord != null
                                        && reader.finish().recordsEnd().equals(until)
                                        && reader.systemIdentifier()
                                                == server.system().value())),
                        Opener::close)
                .filter(isSound -> isSound)
                .map(isSound -> crc.getValue())
                .onErrorComplete(why -> why instanceof IOException || why instanceof PostgresFailed);
    }

    /** Reads the file a second time, because a segment may be too large for memory. */
    private Flux<Piece> chunks(WalSegmentName segment, Lsn until, long checksum, BackupRun run) {
        int size = server.segmentSize().bytes();
        FileStat stat = FileStat.ofServer(
                TarEntry.Kind.FILE,
                server.directoryMode().bits() & WITHOUT_EXECUTE,
                size,
                parts.clock().instant());
        FileCut file = new FileCut(new SourceFile(pathOf(segment), stat, null), server.shape(), null, run.slots());
        CRC32C crc = new CRC32C();
        long written = (until.distanceFrom(segment.start(server.segmentSize())) + PART_BYTES - 1) / PART_BYTES;
        return read(segment, until)
                .onErrorMap(IOException.class, SourceFailure::ofSource)
                .doOnNext(crc::update)
                .map(bytes -> Arrays.copyOf(bytes, PART_BYTES))
                .concatWith(Flux.defer(() -> crc.getValue() == checksum
                        ? Flux.range(0, size / PART_BYTES - (int) written).map(part -> new byte[PART_BYTES])
                        : Flux.error(new PostgresFailed(
                                "segment " + segment + " of " + server.where()
                                        + " changed while it was read: nothing was published",
                                "start the backup again"))))
                .<Piece>mapNotNull(bytes -> file.take(ByteBuffer.wrap(bytes)))
                .doOnComplete(() -> end = until);
    }

    /** Emits the segment up to a position, in parts. All but the last one have {@link #PART_BYTES}. */
    private Flux<byte[]> read(WalSegmentName segment, Lsn until) {
        long length = until.distanceFrom(segment.start(server.segmentSize()));
        return Flux.range(0, (int) ((length + PART_BYTES - 1) / PART_BYTES))
                .transform(inTurn(
                        part -> part(segment, (long) part * PART_BYTES, (int)
                                Math.min(PART_BYTES, length - (long) part * PART_BYTES)),
                        1));
    }

    private Mono<byte[]> part(WalSegmentName segment, long offset, int length) {
        return Mono.fromCallable(() -> fromDisk(segment, offset, length))
                .subscribeOn(parts.files())
                .switchIfEmpty(Mono.defer(() -> session.wal(segment, offset, length)))
                .filter(bytes -> bytes.length == length)
                .switchIfEmpty(Mono.error(() -> new PostgresFailed(
                        "segment " + segment + " of " + server.where() + " cannot be read", "start the backup again")))
                .publishOn(parts.files());
    }

    /** Returns null if this process cannot read the file. */
    private byte @Nullable [] fromDisk(WalSegmentName segment, long offset, int length) throws IOException {
        Path file =
                dataDirectory == null ? null : dataDirectory.resolve("pg_wal").resolve(segment.toString());
        if (file == null || !Files.isReadable(file)) {
            return null;
        }
        try (InputStream in = Files.newInputStream(file)) {
            in.skipNBytes(offset);
            return in.readNBytes(length);
        }
    }
}
