package io.tidemark.pipeline.backup.run;

import io.tidemark.crypto.postgres.RelFileLocator;
import io.tidemark.pipeline.base.failure.KeysFailed;
import io.tidemark.pipeline.base.failure.KeysFailed.Reason;
import io.tidemark.pipeline.repository.catalog.manifest.FilePath;
import io.tidemark.pipeline.repository.catalog.manifest.RelationSegment;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/**
 * Remembers files in which no page could be decrypted with their relation's key. Such a file is damaged if the keys of its
 * database decrypt other files; otherwise the keys are the wrong ones. This is known only after everything was read. For one
 * thread at a time.
 */
final class DamagedFiles {
    private final Set<Long> opened = new HashSet<>();
    private final Map<Long, Suspect> suspects = new HashMap<>();

    private record Suspect(FilePath file, RelFileLocator relation) {}

    /** A page was decrypted, so the keys of this database are right. */
    void opened(RelFileLocator relation) {
        opened.add(relation.database());
    }

    void closed(FilePath file, RelationSegment relation) {
        if (!FileProgress.isMap(relation)) {
            suspects.putIfAbsent(relation.locator().database(), new Suspect(file, relation.locator()));
        }
    }

    /** @throws KeysFailed if the keys of a database decrypted none of its files */
    void requireRightKeys() {
        suspects.forEach((database, first) -> {
            if (!opened.contains(database)) {
                throw new KeysFailed(
                        Reason.WRONG,
                        first.file() + " cannot be decrypted with the key that pg_tde has for relation "
                                + first.relation() + ", and no relation of database " + database + " does",
                        "are the files in pg_tde/ this server's current ones? If the relation is the database's only encrypted one,"
                                + " and damaged, restore it (drop it only if nobody needs its rows), then start the backup again",
                        null);
            }
        });
    }
}
