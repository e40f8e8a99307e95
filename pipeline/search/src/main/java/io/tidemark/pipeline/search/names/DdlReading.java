package io.tidemark.pipeline.search.names;

import io.tidemark.crypto.postgres.Lsn;
import io.tidemark.pipeline.postgres.wal.heap.NamingCatalog;
import io.tidemark.pipeline.postgres.wal.heap.RelationKind;
import io.tidemark.pipeline.postgres.wal.log.LogFacts.Removal;
import io.tidemark.pipeline.search.names.CatalogVersions.Key;
import io.tidemark.pipeline.search.names.CatalogVersions.Version;
import io.tidemark.pipeline.search.names.Ddl.Action;
import io.tidemark.pipeline.search.names.TableNames.Id;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/** Says what the commits of one stretch have done to relations. For one thread. */
public final class DdlReading {
    private final TableNames names;
    private final CatalogVersions versions;
    private final Truncations truncations;
    private final Map<Lsn, Removal> removals = new HashMap<>();

    DdlReading(TableNames names, NameSources.Names known, Truncations truncations) {
        this.names = names;
        this.versions = known.versions();
        this.truncations = truncations;
        known.segments().forEach(segment -> segment.facts().removals().forEach(one -> removals.put(one.lsn(), one)));
    }

    public TableNames names() {
        return names;
    }

    /** Returns the relations of which a commit removes a file. Never blocks. */
    public Set<Id> losingFiles(Lsn commit) {
        Removal removal = removals.get(commit);
        if (removal == null) {
            return Set.of();
        }
        return removal.files().stream()
                .flatMap(file -> versions.files().getOrDefault(new Id(removal.database(), file), List.of()).stream())
                .map(version -> new Id(removal.database(), version.table()))
                .collect(Collectors.toSet());
    }

    /** Returns where the commits begin that rename one of some relations. Blocks. */
    public List<Lsn> renames(Predicate<Id> wanted) {
        return versions.objects().keySet().stream()
                .filter(key ->
                        key.catalog() == NamingCatalog.RELATION && wanted.test(new Id(key.database(), key.oid())))
                .flatMap(key -> versions.names(key).stream().skip(1))
                .flatMap(name -> versions.commitOf(name).stream())
                .toList();
    }

    /** Returns what a commit has done to the wanted relations, the losses first. Blocks. */
    public List<Ddl> of(CatalogCommit commit, Predicate<Id> wanted) {
        Set<Id> relations = new LinkedHashSet<>(commit.relations());
        relations.addAll(losingFiles(commit.lsn()));
        relations.removeIf(id -> id.number() < BackupNames.FIRST_OF_USERS || !wanted.test(id));
        if (relations.isEmpty()) {
            return List.of();
        }
        Effects effects = effects(commit);
        List<Ddl> all = relations.stream()
                .flatMap(id -> of(id, commit, effects).stream())
                .sorted(Comparator.comparing(Ddl::action).thenComparing(Ddl::toString))
                .toList();
        // ALTER COLUMN … TYPE drops the column's indexes, and makes them again.
        Map<String, Long> indexes = all.stream()
                .filter(one -> one.kind().isPart())
                .collect(Collectors.groupingBy(one -> one.relation().toString(), Collectors.counting()));
        return all.stream()
                .filter(one -> !one.kind().isPart()
                        || indexes.getOrDefault(one.relation().toString(), 0L) == 1)
                .toList();
    }

    /** What a commit's removal has done, by the OIDs of relations. */
    private record Effects(Set<Long> xids, Set<Long> dropped, Set<Long> truncated, Map<Long, List<Long>> lostFiles) {}

    private Effects effects(CatalogCommit commit) {
        Effects effects = new Effects(Set.copyOf(commit.xids()), new HashSet<>(), new HashSet<>(), new HashMap<>());
        Removal removal = removals.get(commit.lsn());
        if (removal != null) {
            effects.dropped().addAll(removal.dropped());
            truncations.ofFiles(removal).forEach(one -> effects.truncated().add(one.table()));
            for (long file : removal.files()) {
                Version owner = versions.ownerOf(new Id(removal.database(), file), removal.lsn());
                if (owner != null) {
                    effects.lostFiles()
                            .computeIfAbsent(owner.table(), first -> new ArrayList<>())
                            .add(file);
                }
            }
        }
        return effects;
    }

    private List<Ddl> of(Id id, CatalogCommit commit, Effects effects) {
        Key key = Key.ofRelation(id);
        Version version = versions.at(key, commit.lsn());
        boolean isDropped = effects.dropped().contains(id.number());
        boolean isCreated = versions.isMadeBy(key, effects.xids());
        if ((isDropped && isCreated)
                || (version != null
                        && (version.relation().rewrites() != 0
                                || version.relation().schema() == CatalogVersions.TOAST))) {
            return List.of();
        }
        TableNames.Owner owner = new TableNames.Owner(id, /* isKnown= */ true);
        TableNames.Table table = names.table(owner, commit.lsn());
        TableNames.Table earlier = versions.names(key).stream()
                .skip(1)
                .filter(name -> effects.xids().contains(name.xid()))
                .findFirst()
                .map(name ->
                        names.table(owner, name.lsn().isValid() ? name.lsn().plus(-1) : name.lsn()))
                .orElse(table);
        RelationKind kind =
                version == null ? RelationKind.OTHER : version.relation().kind();
        List<Long> files = effects.lostFiles().getOrDefault(id.number(), List.of());
        if (isDropped || isCreated) {
            return List.of(
                    new Ddl(isDropped ? Action.DROPPED : Action.CREATED, table, earlier, kind, List.of(), files));
        }
        List<Ddl> found = new ArrayList<>();
        if (versions.names(key).stream().skip(1).anyMatch(name -> effects.xids().contains(name.xid()))) {
            found.add(new Ddl(Action.RENAMED, table, earlier, kind, List.of(), List.of()));
        }
        if (kind.isPart() || kind == RelationKind.SEQUENCE) {
            return found;
        }
        if (!files.isEmpty()) {
            Action action = effects.truncated().contains(id.number()) ? Action.TRUNCATED : Action.REWRITTEN;
            found.add(new Ddl(action, table, earlier, kind, List.of(), files));
        }
        List<Integer> dropped = commit.droppedColumns().getOrDefault(id, List.of());
        List<Integer> changed = new ArrayList<>(commit.changedColumns().getOrDefault(id, List.of()));
        changed.removeAll(dropped);
        Map.of(Action.COLUMNS_DROPPED, dropped, Action.COLUMNS_CHANGED, changed).forEach((action, columns) -> {
            if (!columns.isEmpty()) {
                found.add(new Ddl(action, table, earlier, kind, columns, List.of()));
            }
        });
        return found;
    }
}
