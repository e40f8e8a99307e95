package io.tidemark.pipeline.daemon.schedule;

import io.tidemark.pipeline.base.config.ClusterSettings;
import io.tidemark.pipeline.base.config.ScheduleRules;
import io.tidemark.pipeline.runtime.Site;
import java.util.List;
import java.util.Optional;

/**
 * One kind of work that the service does by schedule. To add one: declare its schedule in {@code ScheduleRules.JOBS}, and add a
 * line to {@link #ALL}. Status, metrics, the alert and further attempts after a failure come with that.
 *
 * @param command the command that does the same by hand. The schedule is {@code cluster.<name>.<command>.schedule}
 * @param noun what messages call one run
 */
record JobKind(String command, String noun, Work work) {
    static final JobKind BACKUP =
            new JobKind("backup", "backup", (site, cluster, due) -> new SlotBackup(site, cluster).run(due));

    /** It has no schedule: {@link ExtraBackups} says when it is due. */
    static final JobKind EXTRA = new JobKind("extra-backup", "extra backup", BACKUP.work);

    private static final JobKind VERIFY = new JobKind("verify", "verification", SlotVerification::run);

    /** If several jobs of a cluster are due, they begin in this order. */
    static final List<JobKind> ALL = List.of(
            BACKUP,
            EXTRA,
            VERIFY,
            new JobKind(
                    "rehearse", "rehearsal", (site, cluster, due) -> new SlotRehearsal(site, cluster).run(due.get(0))));

    /** The work itself. It runs in the process of a {@link ScheduledJob}, and may wait. */
    @FunctionalInterface
    interface Work {
        /**
         * Does the work, unless the repositories show that it was done since it was due. An exception means that the work is tried again
         * after a pause. A bad result that would only come again is an outcome with a fault.
         *
         * @param due the times that are not done yet, full ones first
         */
        SlotWork.Outcome run(Site site, ClusterSettings cluster, List<Timetable.Slot> due);
    }

    static Optional<JobKind> of(String command) {
        return ALL.stream().filter(kind -> kind.command.equals(command)).findFirst();
    }

    boolean isBackup() {
        return command.equals(BACKUP.command);
    }

    /** Whether it stores a backup, so that it cannot run beside another one. */
    boolean takesBackup() {
        return isBackup() || command.equals(EXTRA.command);
    }

    /** Returns the hidden command that runs this job. */
    String process() {
        return takesBackup() ? "scheduled-backup" : "scheduled-job";
    }

    /** Returns when the job is due; empty if the cluster has no schedule for it. */
    Optional<Timetable> timetable(ClusterSettings cluster) {
        ScheduleRules rules = cluster.schedule();
        if (isBackup()) {
            return rules.isSet() ? Optional.of(new Timetable(rules, cluster.zone())) : Optional.empty();
        }
        if (takesBackup()) {
            return Optional.of(new Timetable(ScheduleRules.NONE, cluster.zone()))
                    .filter(any ->
                            cluster.check().rto() != null && cluster.check().extraPercent() > 0);
        }
        boolean follows = command.equals(VERIFY.command) && rules.afterBackup() == ScheduleRules.AfterBackup.NEW;
        return Timetable.ofJob(rules.jobs().get(command), follows ? rules : ScheduleRules.NONE, cluster.zone());
    }
}
