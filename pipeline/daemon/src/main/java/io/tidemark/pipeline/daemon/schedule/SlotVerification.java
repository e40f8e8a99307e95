package io.tidemark.pipeline.daemon.schedule;

import io.tidemark.pipeline.base.config.ClusterSettings;
import io.tidemark.pipeline.base.event.Progress;
import io.tidemark.pipeline.maintenance.verify.VerifyOperation;
import io.tidemark.pipeline.maintenance.verify.VerifyOperation.Verified;
import io.tidemark.pipeline.maintenance.verify.VerifyReport;
import io.tidemark.pipeline.repository.catalog.manifest.BackupKind;
import io.tidemark.pipeline.runtime.Site;
import java.util.List;

/**
 * The scheduled {@code verify}. It reads what no run has verified since it was due, so it goes on after an interruption, and a
 * second node does not repeat the work of the first. After a backup, it reads only what no run has ever verified.
 */
final class SlotVerification {
    private SlotVerification() {}

    static SlotWork.Outcome run(Site site, ClusterSettings cluster, List<Timetable.Slot> due) {
        Timetable.Slot first = due.get(0);
        List<Verified> all = new VerifyOperation(site, cluster)
                .run(
                        site.configuration().repositories(List.of()),
                        VerifyOperation.Options.allSince(
                                first.kind() == BackupKind.FULL ? first.due() : VerifyOperation.Options.EVER),
                        Progress.silent());
        RuntimeException fault = VerifyOperation.fault(all);
        // A repository that was away is tried again after a pause. Damage would only be found again.
        if (fault != null && all.stream().anyMatch(one -> fault.equals(one.failure()))) {
            throw fault;
        }
        long objects = all.stream()
                .flatMap(one -> one.systems().stream())
                .mapToLong(VerifyReport::objects)
                .sum();
        return objects == 0 && fault == null
                ? new SlotWork.Kept()
                : new SlotWork.Taken(objects + " objects read", fault);
    }
}
