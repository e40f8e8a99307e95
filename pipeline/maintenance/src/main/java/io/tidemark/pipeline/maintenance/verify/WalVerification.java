package io.tidemark.pipeline.maintenance.verify;

import static io.tidemark.pipeline.base.control.Await.await;
import static io.tidemark.pipeline.base.control.Await.awaitDone;

import io.netty.buffer.ByteBuf;
import io.tidemark.crypto.postgres.Lsn;
import io.tidemark.crypto.postgres.WalSegmentName;
import io.tidemark.pipeline.base.failure.KeysFailed;
import io.tidemark.pipeline.base.failure.NotInThisVersion;
import io.tidemark.pipeline.postgres.wal.WalEnd;
import io.tidemark.pipeline.postgres.wal.WalReader;
import io.tidemark.pipeline.repository.catalog.damage.Damage;
import io.tidemark.pipeline.repository.catalog.layout.CatalogName;
import io.tidemark.pipeline.repository.catalog.sealed.Facts;
import io.tidemark.pipeline.repository.catalog.spans.LogSpan;
import io.tidemark.pipeline.repository.stage.Buffers;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * Reads a stretch of WAL record by record, as a recovery does. To see that the records go on, it also reads the beginning of the next
 * segment, and at the beginning of a timeline the parent's segment before it. One use.
 */
final class WalVerification {
    private final ArchivedWal wal;
    private final LogSpan stretch;
    private final List<Damage> damage = new ArrayList<>();
    private final List<RuntimeException> unchecked = new ArrayList<>();
    private final Set<CatalogName> judged = new HashSet<>();

    /** The reader that has come to the end of the last segment; null if there is none. */
    private @Nullable Chain chain;

    /** One reading of consecutive segments. */
    private final class Chain {
        private final WalReader reader;
        private Lsn border = Lsn.INVALID;

        /** Whether a record that begins in the present segment was sound. */
        private boolean joined;

        Chain(WalSegmentName first) {
            this.reader = new WalReader(
                    first,
                    wal.history(stretch.timeline()),
                    0,
                    record -> joined |= !record.start().lsn().isBefore(border));
        }

        Flux<Boolean> feed(WalSegmentName segment, Flux<ByteBuf> content) {
            border = segment.start(wal.size());
            joined = false;
            return Buffers.used(content, buffer -> reader.feed(buffer.nioBuffer()));
        }

        /** Reads a segment only until it is known whether the records go on in it. Returns false if it cannot be read. */
        boolean peek(WalSegmentName segment) {
            return isRead(feed(segment, wal.content(segment)).takeUntil(fed -> joined || isEnded()));
        }

        boolean isEnded() {
            return reader.end().isPresent();
        }
    }

    WalVerification(ArchivedWal wal, LogSpan stretch) {
        this.wal = wal;
        this.stretch = stretch;
    }

    Unit.Result run() {
        wal.beforeTimeline(stretch.first()).ifPresent(before -> {
            Chain parent = new Chain(before);
            chain = isRead(parent.feed(before, wal.content(before))) && !parent.isEnded() ? parent : null;
        });
        stretch.names(wal.size(), LogSpan.Order.OLDEST_FIRST).forEach(this::verify);
        WalSegmentName next = stretch.last().next(wal.size());
        Chain last = chain;
        if (last != null && wal.has(next) && last.peek(next) && !last.joined && last.isEnded()) {
            Chain alone = new Chain(next);
            // If the next segment is damaged by itself, its own stretch reports that.
            if (alone.peek(next) && (alone.joined || !alone.isEnded())) {
                broken(stretch.last(), next, last.reader.finish());
            }
        }
        return new Unit.Result(judged::contains, damage, unchecked);
    }

    /** Another stretch says why a neighbour cannot be read. */
    private static boolean isRead(Flux<Boolean> reading) {
        return await(reading.then(Mono.just(true))
                .onErrorReturn(
                        why -> why instanceof RuntimeException failure && Unit.Result.isOfOneObject(failure), false));
    }

    private void verify(WalSegmentName segment) {
        Chain before = chain;
        chain = null;
        try {
            if (wal.isNormal(segment) || verifyAsFound(segment) || wal.isStreamed(segment)) {
                verifyRecords(segment, before);
            }
        } catch (RuntimeException failure) {
            if (!Unit.Result.isOfOneObject(failure)) {
                throw failure;
            }
            unchecked.add(failure);
        }
    }

    /** Returns whether one of the objects that hold the segment under pg_tde's encryption is sound, and has all of it. */
    private boolean verifyAsFound(WalSegmentName segment) {
        boolean isWhole = false;
        List<Damage> corrupt = new ArrayList<>();
        for (CatalogName form : wal.asFound(segment)) {
            List<Facts> facts = new ArrayList<>();
            RuntimeException failure = Unit.damageOf(
                    wal.objects(),
                    () -> facts.add(await(wal.objects().read(form.objectName(), wal.objects()::verified))));
            judged.add(form);
            if (failure != null) {
                corrupt.add(Damage.of(form, failure, wal.now()));
            } else {
                wal.uses(facts.get(0));
                isWhole |= !facts.get(0).json().has("partial");
            }
        }
        damage.addAll(isWhole ? List.of() : corrupt);
        return isWhole;
    }

    private void verifyRecords(WalSegmentName segment, @Nullable Chain before) {
        Chain read = before == null ? new Chain(segment) : before;
        WalEnd atBorder = null;
        if (!isRead(read.feed(segment, wal.content(segment))) || read.isEnded()) {
            // The fault may lie in this segment, at its border, or on the way from the store. Reading it alone tells
            // which.
            atBorder = before != null && !before.joined ? before.reader.end().orElse(null) : null;
            read = readAlone(segment);
        }
        if (read == null) {
            return;
        }
        WalEnd end = read.reader.end().orElse(null);
        if (end != null && end.kind() == WalEnd.Kind.NOT_SUPPORTED) {
            throw new NotInThisVersion("the records of WAL " + segment + " were not read: " + end);
        }
        judged.add(wal.name(segment));
        if (end != null) {
            damage.add(Damage.of(
                    wal.name(segment),
                    Damage.Kind.BAD_RECORD,
                    "WAL " + segment + " was archived with a corrupt record, at which a recovery ends: " + end,
                    wal.now()));
            return;
        }
        chain = read;
        if (atBorder != null) {
            broken(segment.equals(stretch.first()) ? segment : segment.previous(wal.size()), segment, atBorder);
        }
    }

    /** Returns null if the object is damaged. */
    private @Nullable Chain readAlone(WalSegmentName segment) {
        List<Chain> tried = new ArrayList<>();
        RuntimeException failure = Unit.damageOf(wal.objects(), () -> {
            tried.add(0, new Chain(segment));
            awaitDone(tried.get(0).feed(segment, wal.content(segment)));
        });
        if (failure == null) {
            return tried.get(0);
        }
        if (!wal.isNormal(segment)
                && !wal.asFound(segment).isEmpty()) { // The object is sound, so the fault lies in pg_tde's keys.
            throw new KeysFailed("WAL " + segment + " cannot be decrypted: " + failure.getMessage(), failure);
        }
        judged.add(wal.name(segment));
        damage.add(Damage.of(wal.name(segment), failure, wal.now()));
        return null;
    }

    /** @param blamed lies in this stretch, so that always the same stretch decides about the record */
    private void broken(WalSegmentName blamed, WalSegmentName next, WalEnd end) {
        if (!wal.mayChangeBranchAt(next)) {
            damage.add(Damage.of(
                            wal.name(blamed),
                            Damage.Kind.BROKEN_CHAIN,
                            "WAL " + next + " does not continue the segment before it, so a recovery ends there: "
                                    + end,
                            wal.now())
                    .withSegments(List.of(new LogSpan(next, next))));
        }
    }
}
