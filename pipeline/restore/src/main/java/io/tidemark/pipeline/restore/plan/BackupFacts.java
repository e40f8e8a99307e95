package io.tidemark.pipeline.restore.plan;

import static io.tidemark.pipeline.base.control.Await.await;
import static io.tidemark.pipeline.base.control.Await.within;

import io.tidemark.crypto.postgres.RelFileLocator;
import io.tidemark.pipeline.postgres.PgControl;
import io.tidemark.pipeline.postgres.wal.heap.CatalogChange;
import io.tidemark.pipeline.postgres.wal.heap.CatalogRow;
import io.tidemark.pipeline.postgres.wal.heap.NamingCatalog;
import io.tidemark.pipeline.postgres.wal.heap.RelationKind;
import io.tidemark.pipeline.repository.catalog.sealed.Unreadable;
import io.tidemark.pipeline.restore.config.ConfigurationPlanner;
import io.tidemark.pipeline.restore.files.ManifestSurvey;
import io.tidemark.pipeline.restore.request.ServerSetting;
import io.tidemark.pipeline.search.names.BackupNames;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import reactor.core.scheduler.Scheduler;

/**
 * Reads from the backup of a finished plan what its server will need and lose. This only serves notes, so an answer is empty if the
 * repository cannot give it soon: the restore itself deals with such a repository. Blocks.
 */
public final class BackupFacts {
    private static final Duration PATIENCE = Duration.ofSeconds(15);

    private final RestorePlan plan;
    private final Scheduler cpu;
    private final SmallFiles small;

    public BackupFacts(RestorePlan plan, Scheduler cpu) {
        this.plan = plan;
        this.cpu = cpu;
        this.small = new SmallFiles(plan, cpu);
    }

    /** Returns the configuration that the restored server reads; later texts override earlier ones. Empty if it is not known. */
    public Optional<List<String>> configuration() {
        Optional<String> main = Optional.ofNullable(plan.config().settings()).or(this::configurationOfHost);
        if (main.isEmpty() && !plan.hasConfiguration()) {
            return Optional.empty();
        }
        return read(() -> {
            List<String> all = new ArrayList<>(await(small.configuration()));
            // postgresql.auto.conf is the last of the backup's files, and wins.
            main.ifPresent(
                    text -> all.add(plan.config().hasAutoConf(plan.survey()) ? all.size() - 1 : all.size(), text));
            plan.settings().stream().map(ServerSetting::line).forEach(all::add);
            return all;
        });
    }

    private Optional<String> configurationOfHost() {
        try {
            return ConfigurationPlanner.onThisHost(plan.request().destination(), plan.directory());
        } catch (IOException unreadable) {
            return Optional.empty();
        }
    }

    /** Returns the locales that pass the test, each with the databases that need it at the target. */
    public SortedMap<String, SortedSet<String>> locales(Predicate<String> test) {
        SortedMap<String, SortedSet<String>> found = new TreeMap<>();
        Map<String, Boolean> tested = new HashMap<>();
        for (StoredDatabase database : read(small::storedDatabases).orElse(List.of())) {
            for (String locale : database.locales()) {
                if (!plan.databases().leftOut().containsKey(database.oid())
                        && tested.computeIfAbsent(locale, test::test)) {
                    nameAtTarget(database)
                            .ifPresent(name -> found.computeIfAbsent(locale, any -> new TreeSet<>())
                                    .add(name));
                }
            }
        }
        return found;
    }

    private Optional<String> nameAtTarget(StoredDatabase database) {
        return Optional.ofNullable(read(() -> small.databaseNames().atTarget())
                .orElse(Map.of(database.oid(), database.name()))
                .get(database.oid()));
    }

    /** Returns whether the origin allowed prepared transactions. */
    boolean allowsPreparedTransactions() {
        return read(() -> PgControl.standbySettings(ByteBuffer.wrap(await(small.control())), PgControl.PATH)
                                .maxPreparedTransactions()
                        > 0)
                .orElse(false);
    }

    /** Returns the unlogged tables of the backup as {@code database.schema.table}. Empty if their names cannot be read. */
    Optional<List<String>> unloggedTables() {
        ManifestSurvey survey = plan.survey();
        if (survey.unlogged().isEmpty()) {
            return Optional.of(List.of());
        }
        BackupNames names =
                new BackupNames(plan.source().objects(), plan.draft().system().system(), survey.header(), cpu);
        return read(() -> tables(await(names.read()), survey.unlogged()));
    }

    private static List<String> tables(List<CatalogChange> rows, Set<RelFileLocator> unlogged) {
        Set<List<Long>> files = unlogged.stream()
                .map(file -> List.of(file.database(), file.relation()))
                .collect(Collectors.toSet());
        Map<List<Long>, String> names = new HashMap<>();
        rows.stream()
                .filter(row -> row.catalog() != NamingCatalog.RELATION)
                .forEach(row -> names.put(
                        List.of(row.database(), row.row().oid()), row.row().name()));
        List<String> tables = new ArrayList<>();
        for (CatalogChange row : rows) {
            CatalogRow.Relation relation = row.row().relation();
            if (relation != null
                    && relation.kind() == RelationKind.TABLE
                    && files.contains(List.of(row.database(), relation.file()))) {
                tables.add(names.getOrDefault(List.of(0L, row.database()), "?") + "."
                        + names.getOrDefault(List.of(row.database(), relation.schema()), "?") + "."
                        + row.row().name());
            }
        }
        return tables.stream().sorted().toList();
    }

    private static <T> Optional<T> read(Supplier<T> reading) {
        try {
            return within(PATIENCE, () -> Optional.of(reading.get()), Optional::empty);
        } catch (IllegalArgumentException | IndexOutOfBoundsException damagedOnTheOrigin) {
            return Optional.empty();
        } catch (RuntimeException e) {
            if (Unreadable.isFromRepository(e)) {
                return Optional.empty();
            }
            throw e;
        }
    }
}
