package io.tidemark.pipeline.setup.adoption;

import static io.tidemark.pipeline.base.control.Await.await;
import static io.tidemark.pipeline.base.control.Await.awaitDone;

import io.tidemark.pipeline.postgres.ArchiverState;
import io.tidemark.pipeline.postgres.PostgresConnection;

/**
 * Lets the archiver try what setup has just repaired, so that the check does not report an older failure. After a restore, or under
 * Patroni, archive_command has failed until now. PostgreSQL then sleeps for a minute, or is still in an attempt that will fail.
 */
public record ArchiverRetry(PostgresConnection session) {
    private static final int MOST_SECONDS = 90;
    private static final int CATCH_UP_SECONDS = 20;
    /** The first failure may be that of an older attempt. */
    private static final int MOST_FAILURES = 3;

    /** Returns when the archiver has no work, has stored a file, or has failed with the present settings. */
    public void awaitResult() {
        ArchiverState before = await(ArchiverState.read(session));
        ArchiverState now = before;
        long failuresSeen = 0;
        for (int seconds = 0; seconds < MOST_SECONDS && hasWork(); seconds++) {
            boolean works = now.archivedCount() > before.archivedCount() && !now.isFailing();
            boolean catchesUp = before.isFailing() && seconds < CATCH_UP_SECONDS;
            if ((works && !catchesUp) || now.failedCount() - before.failedCount() >= MOST_FAILURES) {
                return;
            }
            if (now.isFailing() && now.failedCount() > failuresSeen) {
                failuresSeen = now.failedCount();
                // A reload wakes the archiver.
                awaitDone(session.query("SELECT pg_catalog.pg_reload_conf()"));
            }
            awaitDone(session.query("SELECT pg_catalog.pg_sleep(1)"));
            now = await(ArchiverState.read(session));
        }
    }

    private boolean hasWork() {
        String sql = """
                SELECT pg_catalog.count(*) > 0 FROM pg_catalog.pg_ls_archive_statusdir()
                 WHERE name LIKE '%.ready'
                   AND (NOT pg_catalog.pg_is_in_recovery() OR pg_catalog.current_setting('archive_mode') = 'always')""";
        return "t".equals(await(session.query(sql)).single().text(0));
    }
}
