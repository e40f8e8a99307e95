package io.tidemark.pipeline.maintenance.reencrypt;

import io.tidemark.pipeline.base.event.Progress;
import io.tidemark.pipeline.base.failure.RefusedForSafety;
import io.tidemark.pipeline.base.failure.StoreFailed;
import io.tidemark.pipeline.maintenance.change.Remarks;
import io.tidemark.pipeline.repository.catalog.Repository;
import io.tidemark.pipeline.repository.catalog.layout.BackupLabel;
import io.tidemark.pipeline.repository.catalog.layout.Forms;
import io.tidemark.pipeline.repository.catalog.layout.ObjectNames;
import io.tidemark.pipeline.repository.catalog.sealed.PutReceipt;
import io.tidemark.pipeline.repository.catalog.sealed.SealedBody;
import io.tidemark.pipeline.repository.catalog.sealed.Unreadable;
import io.tidemark.sinks.ObjectName;
import java.time.Clock;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.atomic.AtomicLong;
import reactor.core.publisher.Mono;

/** One pass over the source: both repositories, and what was copied. Objects are counted from any thread. */
final class Pass {
    final Repository from;
    final Repository to;
    final ReencryptionRequest request;
    final Clock clock;
    final Progress progress;
    final Remarks problems = new Remarks();
    final Remarks leftOut = new Remarks();
    final List<BackupLabel> backups = new ArrayList<>();
    final Set<String> nodes = new ConcurrentSkipListSet<>();
    final AtomicLong objects = new AtomicLong();
    final AtomicLong bytes = new AtomicLong();

    Pass(Repository from, Repository to, ReencryptionRequest request, Clock clock, Progress progress) {
        this.from = from;
        this.to = to;
        this.request = request;
        this.clock = clock;
        this.progress = progress;
    }

    /** Stores an object in the target, and emits its length. Other content under that name ends the run: it is no damage that a user could accept. */
    Mono<Long> put(ObjectName name, SealedBody body) {
        boolean mayBeBeside =
                Forms.mayComeAgain(ObjectNames.parse(name).orElseThrow().kind());
        return (mayBeBeside
                        ? to.objects().putOrBeside(name, body)
                        : to.objects().put(name, body))
                .flatMap(receipt -> {
                    if (receipt instanceof PutReceipt.Conflict || receipt instanceof PutReceipt.Foreign) {
                        return Mono.error(
                                new RefusedForSafety(
                                        name + " has other content in " + to + " than in " + from,
                                        "keep both repositories. If this is WAL, two servers have written one timeline: find out which one is right"));
                    }
                    if (receipt instanceof PutReceipt.Stored stored) {
                        stored.facts().text("node").ifPresent(nodes::add);
                    }
                    return to.store()
                            .stat(receipt.name())
                            .switchIfEmpty(Mono.error(() -> new StoreFailed(
                                    to + " reported that it stored " + name + ", but does not have it")))
                            .map(there -> {
                                objects.incrementAndGet();
                                bytes.addAndGet(there.sizeBytes());
                                return there.sizeBytes();
                            });
                });
    }

    /** Runs the steps for one object. If they meet damage, the object is named as a problem. */
    void attempt(ObjectName name, Runnable steps) {
        try {
            steps.run();
        } catch (RuntimeException failure) {
            if (!Unreadable.isDamagedOrMissing(failure)) {
                throw failure;
            }
            problems.add(name, failure.getMessage());
        }
    }
}
