package io.tidemark.pipeline.restore.log;

import static io.tidemark.pipeline.base.control.Await.awaitEach;
import static io.tidemark.pipeline.base.control.Await.awaitList;
import static io.tidemark.sinks.SideBySide.sideBySideInOrder;
import static java.util.Objects.requireNonNull;

import io.netty.buffer.ByteBuf;
import io.tidemark.crypto.postgres.Lsn;
import io.tidemark.crypto.postgres.WalSegmentName;
import io.tidemark.crypto.postgres.WalSegmentSize;
import io.tidemark.pipeline.base.failure.FailureKind;
import io.tidemark.pipeline.base.failure.IntegrityFailed;
import io.tidemark.pipeline.base.failure.KeysFailed;
import io.tidemark.pipeline.base.failure.TidemarkException;
import io.tidemark.pipeline.keys.tde.EncryptedSegment;
import io.tidemark.pipeline.keys.tde.EncryptedWal;
import io.tidemark.pipeline.keys.tde.PrincipalKeys;
import io.tidemark.pipeline.postgres.wal.SegmentCheck.Extent;
import io.tidemark.pipeline.postgres.wal.WalPageHeader;
import io.tidemark.pipeline.repository.catalog.layout.CatalogName;
import io.tidemark.pipeline.repository.catalog.layout.SystemIdentifier;
import io.tidemark.pipeline.repository.catalog.sealed.Unreadable;
import io.tidemark.pipeline.repository.stage.Buffers;
import io.tidemark.pipeline.restore.request.RestoreSource;
import io.tidemark.sinks.DamagedObject;
import io.tidemark.sinks.ObjectMissing;
import io.tidemark.sinks.ObjectName;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * WAL that the repository has only as the server wrote it, under pg_tde's encryption. That happens if the principal key was not
 * available when the segment was archived.
 *
 * <p>archive-get opens such segments during the recovery. A plan counts on them if their keys can be had now, and tries this
 * before anything is written.
 */
public final class EncryptedWalCheck {
    private static final int AT_ONCE = 16;
    private final RestoreSource source;
    private final SystemIdentifier system;
    private final PrincipalKeys principals;
    private final SortedMap<WalSegmentName, List<EncryptedSegment>> segments = new TreeMap<>();
    private final List<String> unusable = new ArrayList<>();

    /** An object, or the reason why it cannot be used. */
    private record Looked(
            CatalogName name,
            @Nullable EncryptedSegment found,
            @Nullable Throwable why) {}

    /** @param principals asked only if the repository does not have the internal keys */
    public EncryptedWalCheck(RestoreSource source, SystemIdentifier system, PrincipalKeys principals) {
        this.source = source;
        this.system = system;
        this.principals = principals;
    }

    /**
     * Reads the facts of the objects, because the name does not tell a partial segment from a complete one. Only complete
     * segments are used.
     *
     * @param from segments that end before this position are not needed
     */
    public void look(Collection<CatalogName> names, Lsn from, WalSegmentSize size) {
        awaitEach(
                Flux.fromIterable(names)
                        .filter(name -> segment(name).end(size).isAfter(from))
                        .transform(sideBySideInOrder(this::look, AT_ONCE, 1)),
                looked -> take(looked, size));
    }

    private Mono<Looked> look(CatalogName name) {
        return source.objects()
                .facts(name.objectName())
                .map(facts -> new Looked(name, EncryptedSegment.of(name, facts), null))
                .onErrorResume(EncryptedWalCheck::isDamage, why -> Mono.just(new Looked(name, null, why)));
    }

    private static boolean isDamage(Throwable error) {
        return error instanceof ObjectMissing
                || error instanceof DamagedObject
                || error instanceof TidemarkException known && known.kind() == FailureKind.INTEGRITY;
    }

    private void take(Looked looked, WalSegmentSize size) {
        EncryptedSegment found = looked.found();
        if (found == null) {
            unusable.add(looked.name().objectName() + " cannot be used: " + looked.why());
        } else if (found.extent() == Extent.WHOLE && found.size().equals(size)) {
            segments.computeIfAbsent(found.segment(), segment -> new ArrayList<>())
                    .add(found);
        }
    }

    private static WalSegmentName segment(CatalogName name) {
        return ((CatalogName.AsFound) name.original()).segment();
    }

    /** Sorted by timeline, then by position. */
    public Collection<WalSegmentName> segments() {
        return segments.keySet();
    }

    /** The objects that are damaged or missing, each with the reason. */
    public List<String> unusable() {
        return unusable;
    }

    /** Returns one of the objects that hold a segment. Empty if the segment is not stored under pg_tde's encryption. */
    public Optional<ObjectName> objectOf(WalSegmentName segment) {
        return Optional.ofNullable(segments.get(segment))
                .map(found -> found.get(0).objectName());
    }

    /**
     * Opens the beginning of each segment, to see whether the keys fit.
     *
     * @param needed some of {@link #segments}
     * @throws KeysFailed if the keys of a segment cannot be had
     * @throws IntegrityFailed if they do not fit
     */
    public void requireOpen(List<WalSegmentName> needed) {
        try (EncryptedWal wal = new EncryptedWal(source.objects(), system, principals)) {
            List<Failure> failures = awaitList(Flux.fromIterable(needed)
                    .transform(sideBySideInOrder(segment -> tryToDecrypt(segment, wal), AT_ONCE, 1)));
            if (!failures.isEmpty()) {
                throw refused(failures);
            }
        }
    }

    /** A segment, and why none of its objects can be opened. */
    private record Failure(WalSegmentName segment, Throwable why) {}

    /** Empty if the first page can be decrypted, which shows that the keys fit. */
    private Mono<Failure> tryToDecrypt(WalSegmentName segment, EncryptedWal wal) {
        AtomicLong read = new AtomicLong();
        Flux<ByteBuf> content = wal.oneOf(requireNonNull(segments.get(segment)), (corrupt, why) -> {})
                .flatMapMany(wal::content);
        return Buffers.used(content, buffer -> read.addAndGet(buffer.readableBytes()))
                .takeUntil(any -> read.get() >= WalPageHeader.PAGE_BYTES)
                .then(Mono.<Failure>empty())
                .onErrorResume(Unreadable::isDamagedOrWithoutKey, why -> Mono.just(new Failure(segment, why)));
    }

    private static TidemarkException refused(List<Failure> failures) {
        Failure first = failures.get(0);
        String message =
                "WAL " + first.segment() + (failures.size() == 1 ? "" : " and " + (failures.size() - 1) + " more")
                        + " on the way to the target, stored under pg_tde's encryption, cannot be decrypted: "
                        + first.why().getMessage();
        String before = "you can restore to an earlier point: --lsn with a position in an earlier segment";
        return first.why() instanceof KeysFailed keys
                ? new KeysFailed(
                        keys.reason(),
                        message,
                        "bring back the key server, or say where it is: cluster.<name>.tde.providers; " + before,
                        keys)
                : new IntegrityFailed(message, before, first.why());
    }
}
