package io.tidemark.it.history;

import java.util.function.Predicate;

/** The steps that a history is drawn from. A new feature adds one constant. */
enum Step {
    WRITE(8, history -> true, Writes::rows),
    LARGE_COMMIT(2, History::isHealthy, Writes::largeCommit),
    CHANGE_TABLES(4, history -> true, Writes::table),
    CHANGE_DATABASES(2, history -> true, Writes::database),
    CREATE_TABLESPACE(1, history -> history.layout().tablespace(), Writes::tablespace),
    VACUUM_FULL(1, history -> true, Writes::vacuumFull),
    RESTORE_POINT(1, history -> true, Writes::restorePoint),
    ROTATE_PRINCIPAL_KEY(2, history -> history.layout().encrypted(), Writes::rotateKey),

    WITHOUT_PRINCIPAL_KEY(
            3, history -> history.layout().encrypted() && history.isHealthy(), Accidents::withoutPrincipalKey),
    CHANGE_PROVIDER(4, history -> history.layout().encrypted() && history.isHealthy(), KeyProviders::change),
    LOSE_KEY_PROVIDERS(3, history -> history.layout().encrypted() && history.isHealthy(), KeyProviders::loseAll),
    TENANT_WORKS(6, history -> history.layout().encrypted(), Tenants::work),
    TENANT_LEAVES(5, Tenants::exist, Tenants::leave),
    BACKUP(4, history -> true, Backups::online),
    EXTRA_BACKUPS(3, History::isHealthy, Backups::extra),
    BACKUP_WITHOUT_A_PART(1, History::isHealthy, Parts::loseOne),
    BACKUP_OF_A_HARMED_TABLE(2, Parts::areReadable, Parts::harmTable),
    CRASH_AFTER_FREEZING(1, Parts::areReadable, Parts::crashAfterFreezing),
    EMPTY_TABLESPACE(2, history -> history.isHealthy() && history.layout().tablespace(), Parts::emptyTablespace),
    BACKUP_WHILE_STOPPED(1, History::isHealthy, Backups::stopped),
    EXPIRE(2, history -> true, Backups::expire),
    HOLD(1, History::isHealthy, Backups::hold),
    COPY(3, history -> history.layout().hasSecondRepository(), Backups::copy),
    REPAIR(1, history -> true, Backups::repair),

    VERIFY(2, history -> true, Rot::verify),
    DAMAGE(2, History::isHealthy, Rot::damage),
    CRASH(1, history -> true, Accidents::crash),
    PROMOTE(3, Accidents::mayPromote, Accidents::promote),
    FAIL_OVER(1, History::isHealthy, Standbys::failOver),
    LOSE_NEW_PRIMARY(2, history -> history.isHealthy() && Restores.mayLoseHost(history), Standbys::loseNewPrimary),
    BACKUP_OF_STANDBY(2, History::isHealthy, Standbys::backUpAndRemove),
    STREAM(2, history -> true, Streams::stream),
    RESET_WAL(2, History::isHealthy, Splits::resetWal),
    CLONE(2, Splits::mayClone, Splits::cloneMachine),
    TRIAL(1, History::isHealthy, Accidents::trial),
    BEGIN_OUTAGE(4, History::isHealthy, Accidents::beginOutage),
    END_OUTAGE(4, history -> !history.isHealthy(), Accidents::endOutage),

    UPGRADE(2, Upgrades::isPossible, Upgrades::upgrade),
    UPGRADE_AND_ROLL_BACK(1, Upgrades::isPossible, Upgrades::upgradeAndRollBack),
    WEEKS_PASS(3, Weeks::mayPass, Weeks::pass),

    RESTORE_EARLIER_SYSTEM(3, history -> !history.endedEras().isEmpty(), Upgrades::restoreEarlierSystem),
    RESTORE_COPY(5, history -> true, history -> new Restores(history).copy()),
    REFRESH_STAGING(1, History::isHealthy, Refreshes::twice),
    REHEARSE(2, history -> true, RehearsalStep::run),
    RESCUE_AT_ONCE(2, history -> history.isHealthy() && !history.mayLackKeys(), ExtractStep::justAfterADrop),
    UNDO_BATCH_JOB(2, history -> history.isHealthy() && !history.mayLackKeys(), BatchJobs::undo),
    RESTORE_PRODUCTION(6, history -> true, history -> new Restores(history).production()),
    LOSE_DATA_DISK(3, Restores::mayLoseDataDisk, history -> new Restores(history).afterLostDataDisk());

    /** What a step does. It fails if Tidemark breaks a rule. */
    interface Action {
        void run(History history) throws Exception;
    }

    private final int weight;

    @SuppressWarnings("ImmutableEnumChecker") // a function without state
    private final Predicate<History> possible;

    @SuppressWarnings("ImmutableEnumChecker") // a function without state
    private final Action action;

    Step(int weight, Predicate<History> possible, Action action) {
        this.weight = weight;
        this.possible = possible;
        this.action = action;
    }

    /** Returns how many lots the step has in the next draw; 0 if it is not possible now. */
    int weight(History history) {
        return possible.test(history) ? weight : 0;
    }

    /** Returns for how many steps this one counts, so that histories take about equally long. */
    int length() {
        return switch (this) {
            case UPGRADE, UPGRADE_AND_ROLL_BACK -> 4;
            case WEEKS_PASS, REFRESH_STAGING, RESET_WAL, CLONE, CRASH_AFTER_FREEZING -> 3;
            case LARGE_COMMIT, EXTRA_BACKUPS, BACKUP_OF_A_HARMED_TABLE, UNDO_BATCH_JOB -> 2;
            default -> 1;
        };
    }

    void run(History history) throws Exception {
        action.run(history);
    }
}
