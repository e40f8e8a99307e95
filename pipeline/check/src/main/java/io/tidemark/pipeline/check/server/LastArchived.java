package io.tidemark.pipeline.check.server;

import static io.tidemark.pipeline.base.control.Await.awaitOptional;

import io.tidemark.pipeline.base.failure.FailureKind;
import io.tidemark.pipeline.check.health.Health;
import io.tidemark.pipeline.check.probe.ProbeReport;
import io.tidemark.pipeline.check.probe.ServerState;
import io.tidemark.pipeline.check.store.CheckedRepository;
import io.tidemark.pipeline.postgres.ArchiverState;
import io.tidemark.pipeline.postgres.pgwal.WaitingWal;
import io.tidemark.pipeline.postgres.wal.WalFileName;
import io.tidemark.pipeline.repository.catalog.layout.SystemIdentifier;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;

/**
 * The file that the server archived last. If that was recently, and no setting has changed since then, this file proves that
 * archiving works. A new segment would prove no more, so a check that runs every minute does not have to switch one.
 *
 * @param age of the file when the server was asked
 */
record LastArchived(WalFileName file, SystemIdentifier system, Duration age) {

    /**
     * Returns empty if nothing was archived recently, or a setting has changed since then.
     *
     * @param changed when the settings of the server or of Tidemark last changed
     */
    static Optional<LastArchived> of(ServerState state, Instant changed) {
        ArchiverState archiver = state.archiver();
        String name = archiver.lastArchived();
        Instant time = archiver.lastArchivedTime();
        Long system = state.systemIdentifier();
        if (name == null || time == null || system == null || !time.isAfter(changed)) {
            return Optional.empty();
        }
        Duration age = Duration.between(time, archiver.now());
        return age.compareTo(Health.LATELY) > 0
                ? Optional.empty()
                : WalFileName.parse(name)
                        .map(file -> new LastArchived(
                                file, new SystemIdentifier(system), age.isNegative() ? Duration.ZERO : age));
    }

    /** Checks whether the repository has the file and can open it. */
    void lookUp(ProbeReport report, CheckedRepository repository) {
        repository.examine(report, (weighing, opened) -> {
            if (StoredFile.find(opened.store(), system, file)
                    .flatMap(name -> awaitOptional(opened.objects().facts(name)))
                    .isPresent()) {
                weighing.ok(file + ", archived " + WaitingWal.time(age) + " ago, is in " + repository
                        + " and can be decrypted, so no segment was switched");
            } else {
                weighing.fail(
                        FailureKind.POSTGRES,
                        file + " is not in " + repository + ", although archive_command reported success "
                                + WaitingWal.time(age) + " ago",
                        "does archive_command use this repository? If it does, run SELECT pg_catalog.pg_switch_wal(); and check again");
            }
        });
    }
}
