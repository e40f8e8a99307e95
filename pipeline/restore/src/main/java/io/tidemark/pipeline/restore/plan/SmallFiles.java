package io.tidemark.pipeline.restore.plan;

import static io.tidemark.pipeline.control.Await.await;
import static io.tidemark.pipeline.control.Await.sequential;
import static io.tidemark.sinks.InTurn.inTurn;

import io.tidemark.pipeline.catalog.pack.PackReader;
import io.tidemark.pipeline.catalog.pack.ReadingTurns;
import io.tidemark.pipeline.catalog.pack.StoredChunks;
import io.tidemark.pipeline.catalog.pack.StoredText;
import io.tidemark.pipeline.restore.draft.Draft;
import io.tidemark.pipeline.restore.draft.ReplayedDatabases;
import io.tidemark.pipeline.restore.files.ManifestSurvey;
import java.util.List;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Scheduler;

/** Reads the small files of the backup that a plan needs: the configuration, {@code pg_control} and the list of databases. */
final class SmallFiles {
    private final Draft draft;
    private final ManifestSurvey survey;
    private final Scheduler cpu;
    private volatile @Nullable DatabaseNames names;

    SmallFiles(Draft draft, ManifestSurvey survey, Scheduler cpu) {
        this.draft = draft;
        this.survey = survey;
        this.cpu = cpu;
    }

    /**
     * Emits the text of each configuration file in the data directory. Settings in later files override those in earlier ones.
     */
    Mono<List<String>> configuration() {
        return Flux.fromIterable(survey.configuration())
                .transform(inTurn(text()::read))
                .collectList();
    }

    /** Emits {@code pg_control} as the backup has it. */
    Mono<byte[]> control() {
        return Mono.defer(() -> text().bytes(survey.shared("pg_control")));
    }

    /**
     * Decides which databases come back with their data.
     *
     * @param wanted the names that the user has given; empty for all databases
     */
    DatabaseChoice databases(List<String> wanted) {
        if (wanted.isEmpty()) {
            return DatabaseChoice.ALL;
        }
        DatabaseNames known = databaseNames();
        return DatabaseChoice.of(wanted, known.stored(), known.changes());
    }

    /** Reads the backup's {@code pg_database} and the WAL, the first time that it is called. Blocks. */
    DatabaseNames databaseNames() {
        DatabaseNames known = names;
        if (known == null) {
            known = readNames();
            names = known;
        }
        return known;
    }

    private DatabaseNames readNames() {
        StoredText text = text();
        byte[] map = await(text.bytes(survey.shared("pg_filenode.map")));
        Mono<List<StoredDatabase>> rows = text.bytes(survey.shared(Long.toString(StoredDatabase.fileNumber(map))))
                .map(heap -> StoredDatabase.rows(heap, draft.backup().cluster().blockSize(), survey::hasFilesOf));
        return await(rows.zipWith(sequential(() -> new ReplayedDatabases(draft).find(map)), DatabaseNames::new));
    }

    /** Returns a new reader that sends one request to the repository at a time. */
    StoredText text() {
        StoredChunks chunks = new StoredChunks(
                new PackReader(draft.source().objects(), new ReadingTurns(1)),
                draft.backup().cluster().systemIdentifier(),
                survey.packs(),
                cpu);
        return new StoredText(chunks, draft.backup().cluster().blockSize());
    }
}
