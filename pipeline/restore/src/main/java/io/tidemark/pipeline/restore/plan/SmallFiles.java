package io.tidemark.pipeline.restore.plan;

import static io.tidemark.pipeline.base.control.Await.await;
import static io.tidemark.pipeline.base.control.Await.awaitOptional;
import static io.tidemark.pipeline.base.control.Await.sequential;
import static io.tidemark.sinks.InTurn.inTurn;

import io.tidemark.pipeline.repository.catalog.manifest.FilePath;
import io.tidemark.pipeline.repository.catalog.manifest.ManifestLine.Header;
import io.tidemark.pipeline.repository.catalog.pack.PackReader;
import io.tidemark.pipeline.repository.catalog.pack.ReadingTurns;
import io.tidemark.pipeline.repository.catalog.pack.StoredChunks;
import io.tidemark.pipeline.repository.catalog.pack.StoredText;
import io.tidemark.pipeline.repository.catalog.sealed.Unreadable;
import io.tidemark.pipeline.repository.catalog.server.StoredConfiguration;
import io.tidemark.pipeline.restore.config.ConfigurationPlan;
import io.tidemark.pipeline.restore.config.ConfigurationPlanner;
import io.tidemark.pipeline.restore.config.PresentConfiguration;
import io.tidemark.pipeline.restore.draft.Draft;
import io.tidemark.pipeline.restore.draft.ReplayedDatabases;
import io.tidemark.pipeline.restore.files.ManifestSurvey;
import io.tidemark.pipeline.restore.files.RestoredPaths;
import io.tidemark.pipeline.restore.request.Destination;
import io.tidemark.pipeline.search.names.BackupNames;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Scheduler;

/** Reads the small files of the backup that a plan needs: the configuration, {@code pg_control} and the list of databases. */
final class SmallFiles {
    private static final int AT_ONCE = 3;

    private final Draft draft;
    private final ManifestSurvey survey;
    private final Scheduler cpu;
    private final StoredText text;
    private volatile @Nullable DatabaseNames names;
    private volatile @Nullable String settings;
    private volatile String ofOrigin = "";
    private volatile PresentConfiguration present = PresentConfiguration.NONE;

    SmallFiles(Draft draft, ManifestSurvey survey, Scheduler cpu) {
        this.draft = draft;
        this.survey = survey;
        this.cpu = cpu;
        this.text = textOf(draft, survey, cpu);
    }

    /** Returns a reader for the small files of any backup of the draft's system. */
    static StoredText textOf(Draft draft, ManifestSurvey backup, Scheduler cpu) {
        StoredChunks chunks = new StoredChunks(
                new PackReader(draft.source().objects(), new ReadingTurns(AT_ONCE)),
                draft.backup().cluster().systemIdentifier(),
                backup.packs(),
                cpu);
        return new StoredText(chunks, draft.backup().cluster().blockSize());
    }

    /** Reads for a finished plan. */
    SmallFiles(RestorePlan plan, Scheduler cpu) {
        this(plan.draft(), plan.survey(), cpu);
        this.present = plan.config().present();
    }

    /** Emits the text of each configuration file in the restored data directory. Settings in later files override those in earlier ones. */
    Mono<List<String>> configuration() {
        return ofBackup().map(stored -> {
            int last = stored.size() - (survey.hasAutoConf() ? 1 : 0);
            return Stream.concat(
                            present.settings() == null
                                    ? stored.subList(0, last).stream()
                                    : Stream.of(present.settings()),
                            present.autoConf() == null ? stored.stream().skip(last) : Stream.of(present.autoConf()))
                    .toList();
        });
    }

    private Mono<List<String>> ofBackup() {
        return Flux.fromIterable(survey.configuration())
                .transform(inTurn(file -> file.path().equals(RestoredPaths.CONF) && settings != null
                        ? Mono.<String>empty()
                        : text.read(file)))
                .startWith(Mono.justOrEmpty(settings))
                .collectList();
    }

    /**
     * Plans the configuration files. From then on, {@link #configuration} also has what they include. Blocks.
     *
     * @param root the data directory
     */
    ConfigurationPlan planConfiguration(Destination destination, Path root) throws IOException {
        Function<FilePath, Mono<String>> reading = path -> Flux.fromIterable(survey.configuration())
                .filter(file -> file.path().equals(path))
                .next()
                .flatMap(text::read);
        var read = awaitOptional(Mono.zip(
                                Mono.justOrEmpty(survey.storedConfiguration())
                                        .flatMap(text::bytes)
                                        .map(StoredConfiguration::parse)
                                        .singleOptional(),
                                reading.apply(RestoredPaths.CONF).singleOptional(),
                                destination.config().isWanted() || destination.onto() != Destination.Onto.NOTHING
                                        ? reading.apply(RestoredPaths.AUTO_CONF).defaultIfEmpty("")
                                        : Mono.just(""))
                        // The restore then reads all files from another repository, or fails itself.
                        .onErrorComplete(why -> !destination.config().isWanted() && Unreadable.isFromRepository(why)))
                .orElse(null);
        NewestConfiguration newest = new NewestConfiguration(draft, survey, cpu);
        Header last = newest.later().stream().findFirst().orElse(draft.backup());
        if (read == null) {
            present = PresentConfiguration.of(destination, root, last, List.of(""));
            return ConfigurationPlan.none(root).keeping(present);
        }
        ofOrigin = read.getT1().map(ConfigurationPlanner::ofOrigin).orElse("");
        present = PresentConfiguration.of(
                destination, root, last, List.of(read.getT2().orElse(""), ofOrigin, read.getT3()));
        List<String> notes = new ArrayList<>();
        ConfigurationPlan plan = present.names().isEmpty()
                ? newest.plan(destination, root, notes).orElse(null)
                : null;
        if (plan != null) {
            present = plan.present();
            return plan.noting(notes);
        }
        plan = new ConfigurationPlanner(destination, root, survey)
                .plan(read.getT1().orElse(null), read.getT2().orElse(null), read.getT3());
        settings = plan.settings();
        return plan.keeping(present).noting(notes);
    }

    /** Returns the texts that the origin has read, in the same order. They may lie outside of its data directory. Call it after {@link #planConfiguration}. Blocks. */
    List<String> configurationOfOrigin() {
        List<String> texts = new ArrayList<>(await(ofBackup()));
        texts.add(survey.hasAutoConf() ? texts.size() - 1 : texts.size(), ofOrigin);
        texts.add(String.join("\n", draft.backup().encrypting()));
        return texts;
    }

    /** Emits {@code pg_control} as the backup has it. */
    Mono<byte[]> control() {
        return Mono.defer(() -> text.bytes(survey.shared("pg_control")));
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
        byte[] map = await(text.bytes(survey.shared("pg_filenode.map")));
        return await(rows(map).zipWith(sequential(() -> new ReplayedDatabases(draft).find(map)), DatabaseNames::new));
    }

    /** Reads the backup's {@code pg_database}, and no WAL. Blocks. */
    List<StoredDatabase> storedDatabases() {
        return await(rows(await(text.bytes(survey.shared("pg_filenode.map")))));
    }

    private Mono<List<StoredDatabase>> rows(byte[] map) {
        BackupNames backup =
                new BackupNames(draft.source().objects(), draft.system().system(), draft.backup(), cpu);
        return text.bytes(survey.shared(Long.toString(StoredDatabase.fileNumber(map))))
                .flatMap(heap -> sequential(() -> StoredDatabase.rows(
                        heap,
                        draft.backup().cluster().blockSize(),
                        survey::hasFilesOf,
                        row -> awaitOptional(backup.judged(row)))));
    }

    /** Returns the reader of small files. Most of them lie side by side, so one request serves many. */
    StoredText text() {
        return text;
    }
}
