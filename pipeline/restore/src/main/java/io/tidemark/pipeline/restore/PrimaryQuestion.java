package io.tidemark.pipeline.restore;

import static io.tidemark.pipeline.base.control.Await.await;
import static io.tidemark.pipeline.base.control.Await.awaitCleanUp;

import io.tidemark.pipeline.base.failure.TidemarkException;
import io.tidemark.pipeline.postgres.ConnectionSettings;
import io.tidemark.pipeline.postgres.PostgresConnection;
import io.tidemark.pipeline.postgres.SessionMode;
import io.tidemark.pipeline.postgres.SystemIdentification;
import io.tidemark.pipeline.postgres.conninfo.Conninfo;
import io.tidemark.pipeline.repository.catalog.layout.SystemIdentifier;
import io.tidemark.pipeline.restore.request.RecoveryGoal;
import io.tidemark.pipeline.restore.request.RestoreRequest;
import io.tidemark.pipeline.runtime.Site;
import java.time.Duration;
import java.util.Map;
import java.util.TreeMap;

/** Asks a running server which system and timeline it has. The archive alone cannot always tell. */
final class PrimaryQuestion {
    private static final Duration PATIENCE = Duration.ofSeconds(5);

    private PrimaryQuestion() {}

    /**
     * Returns the request of a new standby for the system and timeline of its primary, unless the user has named others.
     *
     * @param conninfo is read as libpq reads it, because the standby will do the same
     * @throws TidemarkException if the server cannot be asked
     */
    static RestoreRequest ask(Site site, RestoreRequest request, String conninfo) {
        Map<String, String> words = new TreeMap<>(Conninfo.words(conninfo));
        words.putIfAbsent("sslmode", System.getenv().getOrDefault("PGSSLMODE", "prefer"));
        words.putIfAbsent("connect_timeout", "5");
        PostgresConnection session =
                await(site.postgres().connect(ConnectionSettings.of(words, System.getenv()), SessionMode.REPLICATION));
        try {
            SystemIdentification found = await(session.identifySystem());
            RestoreRequest ofSystem = request.goal().system() == null
                    ? request.withSystem(new SystemIdentifier(found.systemIdentifier()))
                    : request;
            return request.goal().timeline() == null && request.goal().follow() != RecoveryGoal.Follow.CURRENT
                    ? ofSystem.withTimeline(found.timeline())
                    : ofSystem;
        } finally {
            awaitCleanUp(PATIENCE, session.close());
        }
    }
}
