package io.tidemark.pipeline.archive;

import static java.util.Objects.requireNonNull;
import static java.util.Objects.requireNonNullElse;

import io.netty.buffer.ByteBuf;
import io.tidemark.crypto.postgres.Lsn;
import io.tidemark.crypto.postgres.WalSegmentName;
import io.tidemark.pipeline.archive.request.FetchRequest;
import io.tidemark.pipeline.base.event.Event;
import io.tidemark.pipeline.base.event.EventLog;
import io.tidemark.pipeline.base.failure.PostgresFailed;
import io.tidemark.pipeline.base.failure.RefusedForSafety;
import io.tidemark.pipeline.keys.tde.OpenPgTde;
import io.tidemark.pipeline.postgres.startup.ServerConfiguration;
import io.tidemark.pipeline.postgres.wal.Seam;
import io.tidemark.pipeline.postgres.wal.WalFileName;
import io.tidemark.pipeline.repository.catalog.segments.WalState;
import io.tidemark.pipeline.repository.catalog.stops.GapCause;
import io.tidemark.pipeline.repository.stage.Buffers;
import io.tidemark.pipeline.repository.stage.DurableFile;
import io.tidemark.pipeline.repository.stage.DurableFile.Admission;
import io.tidemark.pipeline.repository.stage.DurableFile.Synchronising;
import io.tidemark.pipeline.repository.stage.DurableFile.Zeros;
import io.tidemark.pipeline.repository.stage.WalCipherStage;
import io.tidemark.pipeline.repository.stage.WrittenEnd;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.HexFormat;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.UnaryOperator;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Scheduler;

/**
 * Writes a file from a repository to the place that PostgreSQL has asked for. No other class of archive-get writes into the
 * data directory.
 */
final class Delivery {
    private final Origin origin;
    private final ServerKeys server;
    private final ReplayRewriting rewriting;
    private final Duration patience;
    private final Scheduler files;
    private final SecureRandom random;
    private final EventLog events;

    /**
     * @param patience how long to wait for the principal key of pg_tde
     * @param random for names of temporary files, and for signatures
     */
    Delivery(
            Origin origin,
            ServerKeys server,
            Duration patience,
            Scheduler files,
            SecureRandom random,
            EventLog events) {
        this.origin = origin;
        this.server = server;
        this.rewriting = new ReplayRewriting(origin, server, random, files);
        this.patience = patience;
        this.files = files;
        this.random = random;
        this.events = events;
    }

    /** Returns a delivery that waits this long for the principal key of pg_tde. */
    Delivery withPatience(Duration other) {
        return new Delivery(origin, server, other, files, random, events);
    }

    /**
     * Completes when the file is at its destination. If this fails or is cancelled, the destination is as it was.
     *
     * @param admission decides, when the file has been written, whether it may still be put at its destination
     */
    Mono<Void> write(FoundFile found, FetchRequest request, Admission admission) {
        return Mono.defer(() -> {
                    DurableFile file = destination(
                            request,
                            request.isOfServer() ? Synchronising.BY_ITS_READER : Synchronising.HERE,
                            admission);
                    return rewriting.write(request.file(), rewrite -> out(found, request, rewrite, file));
                })
                .onErrorMap(Delivery::isOfTheDestination, error -> notWritten(request, error))
                .then(reported(found, request));
    }

    /** Writes a segment that PostgreSQL has not asked for yet, and does not make it durable. Fails if it is too early for that. */
    Mono<Void> writeAhead(FoundFile found, FetchRequest request) {
        return Mono.defer(() -> {
                    DurableFile file = destination(request, Synchronising.BY_ITS_READER, Admission.always());
                    return rewriting.writeAhead(
                            request.file().segment().orElseThrow(), rewrite -> out(found, request, rewrite, file));
                })
                .then(reported(found, request));
    }

    /**
     * Does the same into a file that {@link #rename} delivers. Its content is synchronised now, so that replay does not wait for the disk
     * when PostgreSQL does that.
     */
    Mono<Void> writeAhead(FoundFile found, FetchRequest request, AheadFile into) {
        return Mono.fromCallable(() -> {
                    requireNoFork(request);
                    boolean synchronises = !"off"
                            .equals(ServerConfiguration.ofCommandLine(origin.directory())
                                    .get("fsync"));
                    return into.writer(synchronises ? Synchronising.CONTENT_HERE : Synchronising.BY_ITS_READER);
                })
                .subscribeOn(files)
                .flatMap(file -> rewriting.writeAhead(
                        request.file().segment().orElseThrow(), rewrite -> out(found, request, rewrite, file)));
    }

    /** Puts a file that was written ahead at its destination, on the subscriber's thread. Fails if it is out of date or gone. */
    Mono<Void> rename(AheadFile written, FoundFile found, FetchRequest request, Admission admission) {
        return Mono.fromCallable(() -> {
                    admission.admit(
                            () -> written.moveTo(request, origin.directory().resolve(request.destination())));
                    return written;
                })
                .then(reported(found, request));
    }

    /**
     * A segment out, from its plaintext on. The stages of {@code SealedReading.out} come before. They may have run long ago, if the daemon has
     * fetched the segment ahead.
     *
     * @param rewrite changes the WAL of a restored copy, where its tablespaces or its principal key are not those of the origin
     */
    private Mono<Void> out(
            FoundFile found, FetchRequest request, UnaryOperator<Flux<ByteBuf>> rewrite, DurableFile file) {
        return Flux.defer(found.plaintext())
                .transform(wal -> refuseBreak(wal, request))
                .transform(wal -> cutAtBranchPoint(wal, request))
                .transform(rewrite)
                .transform(wal -> encryptForServer(wal, request, found))
                .as(wal -> writeInto(file, wal));
    }

    private Mono<Void> writeInto(DurableFile file, Flux<ByteBuf> content) {
        return Mono.fromCallable(this::zeros).subscribeOn(files).flatMap(zeros -> file.write(content, zeros));
    }

    /**
     * A segment that was switched early is mostly zeros. Other servers use its file again for new WAL, and count on its room. A scratch
     * server for taking rows out has these two settings.
     */
    private Zeros zeros() throws IOException {
        Map<String, String> given = ServerConfiguration.ofCommandLine(origin.directory());
        return "off".equals(given.get("fsync")) && "off".equals(given.get("wal_init_zero"))
                ? Zeros.LEFT_AS_HOLES
                : Zeros.WRITTEN;
    }

    /** PostgreSQL takes a segment that continues nothing for the end of the WAL, and would be promoted without its rows. */
    private Flux<ByteBuf> refuseBreak(Flux<ByteBuf> wal, FetchRequest request) {
        if (!request.isOfServer() || !(request.file() instanceof WalFileName.Segment segment)) {
            return wal;
        }
        AtomicReference<Boolean> beginsAnew = new AtomicReference<>();
        Mono<ByteBuf> refusal = Mono.fromCallable(() -> origin.control()
                        .filter(control ->
                                control.redo().isBefore(segment.name().start(origin.segmentSize())))
                        .orElse(null))
                .subscribeOn(files)
                .flatMap(earlier -> Mono.error(new RefusedForSafety(
                        "WAL " + segment + " " + GapCause.BREAK.words() + ", so this recovery cannot get its commits",
                        "restore a later backup, or name a target before "
                                + segment.name().start(origin.segmentSize()))));
        return wal.doOnNext(buffer -> {
                    if (beginsAnew.get() == null) {
                        beginsAnew.set(Seam.isNewBeginning(buffer.nioBuffer()));
                    }
                })
                .concatWith(Mono.defer(() -> Boolean.TRUE.equals(beginsAnew.get()) ? refusal : Mono.empty()));
    }

    /** Gives zeros from where the server's timeline has left that of the segment. */
    private Flux<ByteBuf> cutAtBranchPoint(Flux<ByteBuf> wal, FetchRequest request) {
        return branchPoint(request)
                .map(end -> Buffers.withZerosAfter(
                        end.distanceFrom(request.file().segment().orElseThrow().start(origin.segmentSize())), wal))
                .orElse(wal);
    }

    private Optional<Lsn> branchPoint(FetchRequest request) {
        return request.branchPoints().endIn(request.file(), origin.segmentSize());
    }

    private Mono<Void> reported(FoundFile found, FetchRequest request) {
        return Mono.fromRunnable(() -> events.report(Event.of(ArchiveEvent.FETCHED)
                .with("file", request.file())
                .with("repository", found.repository())
                .with("object", found.object())));
    }

    /**
     * PostgreSQL removes files named {@code xlogtemp.*} from pg_wal when it starts. So what a crash leaves behind does not stay
     * for ever.
     */
    private DurableFile destination(FetchRequest request, Synchronising synchronising, Admission admission) {
        requireNoFork(request);
        byte[] unique = new byte[8];
        random.nextBytes(unique);
        return new DurableFile(
                origin.directory().resolve(request.destination()),
                "xlogtemp.tidemark-" + HexFormat.of().formatHex(unique),
                files,
                synchronising,
                admission);
    }

    private void requireNoFork(FetchRequest request) {
        // A wrapper of the fork names a file elsewhere, and encrypts it itself.
        if (request.file().segment().isPresent()
                && origin.isInWal(request.destination())
                && OpenPgTde.encryptsWal(origin.directory())) {
            throw OpenPgTde.refusal(request.file() + " is not fetched: it would be unencrypted in pg_wal");
        }
    }

    /** Repositories fail with exceptions of their own, so these two come from writing the file. */
    private static boolean isOfTheDestination(Throwable error) {
        return error instanceof IOException || error instanceof UncheckedIOException;
    }

    private static PostgresFailed notWritten(FetchRequest request, Throwable error) {
        Throwable why = error instanceof UncheckedIOException && error.getCause() != null ? error.getCause() : error;
        return new PostgresFailed(
                "cannot write " + request.destination() + ": " + why.getMessage(),
                "make room there, or let this user write: recovery then continues when the server is started",
                why);
    }

    /**
     * Returns the bytes for pg_wal, given. They are encrypted as the server's own pg_tde would have done it, by the ranges in this data directory.
     *
     * @param plaintext of the file, given
     * @param found says where an unfinished segment ends
     */
    private Flux<ByteBuf> encryptForServer(Flux<ByteBuf> plaintext, FetchRequest request, FoundFile found) {
        WalFileName file = request.file();
        if (file instanceof WalFileName.Segment segment) {
            Lsn stored = requireNonNullElse(found.writtenEnd(), segment.name().end(origin.segmentSize()));
            Lsn written = branchPoint(request).filter(stored::isAfter).orElse(stored);
            // The keys are fetched when the first byte has come: a standby asks every few seconds for a segment that is
            // not there yet.
            return plaintext.switchOnFirst((first, all) -> first.hasValue()
                    ? encrypted(
                            segment.name(),
                            cipher -> cipher.writtenUpTo(written).encrypt(all),
                            all)
                    : all);
        }
        return file instanceof WalFileName.Partial partial
                ? encrypted(
                        partial.name(),
                        cipher -> found.history()
                                .flatMap(known -> WrittenEnd.of(partial.name(), known, plaintext))
                                .flatMapMany(end -> cipher.writtenUpTo(end).encrypt(plaintext)),
                        plaintext)
                : plaintext;
    }

    private Flux<ByteBuf> encrypted(WalSegmentName segment, Encryption encryption, Flux<ByteBuf> plain) {
        return Flux.usingWhen(
                server.of(segment, patience),
                keys -> {
                    if (keys.missing().isPresent()) {
                        return Flux.error(keys.missing().get());
                    }
                    // A segment that is encrypted by the wrong range is noise to the server, and nothing would notice
                    // it before replay.
                    if (keys.doubt() != null) {
                        return Flux.error(keys.doubt());
                    }
                    if (keys.state() == WalState.PLAIN) {
                        warnOfPlain(segment, keys);
                        return plain;
                    }
                    return encryption.by(
                            new WalCipherStage(requireNonNull(keys.ranges()), segment, origin.segmentSize()));
                },
                keys -> Mono.fromRunnable(keys::close));
    }

    /** The server can read this segment only in plain, but a person who has switched encryption on does not expect it there. */
    private void warnOfPlain(WalSegmentName segment, SegmentKeys keys) {
        if (keys.isOfServerThatEncrypts()) {
            events.report(Event.of(ArchiveEvent.DELIVERED_PLAIN).with("file", segment));
        }
    }

    private interface Encryption {
        Flux<ByteBuf> by(WalCipherStage cipher);
    }
}
