package io.tidemark.pipeline.backup;

import io.netty.buffer.ByteBuf;
import io.tidemark.pipeline.backup.request.BackupTarget;
import io.tidemark.pipeline.base.failure.TidemarkException;
import io.tidemark.pipeline.maintenance.change.MarkWriter;
import io.tidemark.pipeline.maintenance.change.Reserve;
import io.tidemark.pipeline.maintenance.expire.Bookkeeping;
import io.tidemark.pipeline.maintenance.repair.Repair;
import io.tidemark.pipeline.postgres.pgwal.WaitingWal;
import io.tidemark.pipeline.repository.catalog.Repository;
import io.tidemark.pipeline.repository.catalog.layout.BackupLabel;
import io.tidemark.pipeline.repository.catalog.layout.CatalogName;
import io.tidemark.pipeline.repository.catalog.layout.ObjectNames;
import io.tidemark.pipeline.repository.catalog.layout.SystemIdentifier;
import io.tidemark.sinks.DiskSpace;
import io.tidemark.sinks.ForwardingStore;
import io.tidemark.sinks.ObjectBody;
import io.tidemark.sinks.ObjectName;
import io.tidemark.sinks.PutOutcome;
import io.tidemark.sinks.StoreException;
import io.tidemark.sinks.StoreFull;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import reactor.core.publisher.Mono;

/** The store of one backup. It refuses packs that would take the last free space, because without room for WAL the server stops in the end. */
final class RoomForWal extends ForwardingStore {
    private static final long MOST_ROOM = 256L << 20;

    /** A small disk keeps one part in so many free. */
    private static final int SHARE = 20;

    private final Repository repository;

    /** How many bytes all running uploads together may still write. Each new one asks the disk again. */
    private final AtomicLong allowed = new AtomicLong();

    private final Set<Begun> begun = ConcurrentHashMap.newKeySet();
    private volatile boolean wasFull;

    private record Begun(SystemIdentifier system, BackupLabel label) {}

    RoomForWal(Repository repository) {
        super(new SmallObjectCache(repository.objects().store()));
        this.repository = repository;
    }

    Bookkeeping bookkeeping() {
        return new Bookkeeping(repository, target().objects());
    }

    BackupTarget target() {
        return new BackupTarget(
                repository.name(),
                repository.requirement(),
                repository.objects().storedThrough(this));
    }

    @Override
    public Mono<PutOutcome> putIfAbsent(ObjectName name, ObjectBody body) {
        Mono<ObjectBody> checked = Mono.just(body);
        if (ObjectNames.parse(name).orElse(null) instanceof CatalogName.Pack pack) {
            begun.add(new Begun(pack.system(), pack.label()));
            checked = space().onErrorComplete(StoreException.class)
                    .map(space -> limited(body, space))
                    .defaultIfEmpty(body);
        }
        return checked.flatMap(one -> super.putIfAbsent(name, one)).doOnError(StoreFull.class, full -> wasFull = true);
    }

    private ObjectBody limited(ObjectBody body, DiskSpace space) {
        long room = Math.min(MOST_ROOM, space.totalBytes() / SHARE);
        allowed.set(space.freeBytes() - room);
        return ObjectBody.of(() -> body.bytes().<ByteBuf>handle((buffer, sink) -> {
            if (allowed.addAndGet(-buffer.readableBytes()) >= 0) {
                sink.next(buffer);
            } else {
                buffer.release();
                sink.error(new StoreFull(
                        "the backup does not fit into " + repository + ": the last " + WaitingWal.size(room)
                                + " of its disk stay free for WAL\nHINT: " + Reserve.MAKE_ROOM,
                        null));
            }
        }));
    }

    boolean wasFull() {
        return wasFull;
    }

    /** Removes the packs of the backup, unless it has a manifest here. If that fails, {@code repair} removes them later. */
    void removePacks(MarkWriter writer) {
        try {
            begun.forEach(backup -> Repair.removeFailed(repository, backup.system(), backup.label(), writer));
        } catch (StoreException | TidemarkException leftToRepair) {
            // The user needs the error of the backup itself.
        }
    }
}
