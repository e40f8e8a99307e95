package io.tidemark.pipeline.search.names;

import static io.tidemark.pipeline.postgres.wal.encoding.ServerEncoding.mayBeGuessedAs;

import io.tidemark.crypto.postgres.Lsn;
import io.tidemark.pipeline.postgres.wal.heap.NamingCatalog;
import io.tidemark.pipeline.repository.catalog.spans.LogSpan;
import io.tidemark.pipeline.search.names.CatalogVersions.Key;
import io.tidemark.pipeline.search.names.CatalogVersions.Version;
import io.tidemark.pipeline.search.names.TableNames.Id;
import io.tidemark.pipeline.search.names.WantedName.Fit;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The relations that have a wanted name in one stretch of WAL. A rename that is rolled back gives no name and takes none. */
public final class NamedTables {
    private final CatalogVersions versions;
    private final WantedName wanted;
    private final Map<Id, Lsn> until = new HashMap<>();
    private final Set<Id> unsure = new HashSet<>();
    private final Set<Id> namesakes = new HashSet<>();
    private final Set<Long> otherDatabases = new HashSet<>();

    /** Blocks. */
    NamedTables(CatalogVersions versions, WantedName wanted) {
        this.versions = versions;
        this.wanted = wanted;
        versions.objects().forEach((key, all) -> {
            if (key.catalog() == NamingCatalog.DATABASE && wanted.database() != null && !has(all, wanted.database())) {
                otherDatabases.add(key.oid());
            }
        });
        versions.objects().forEach((key, all) -> {
            if (key.catalog() == NamingCatalog.RELATION && key.oid() >= BackupNames.FIRST_OF_USERS) {
                take(key, all);
            }
        });
    }

    private static boolean has(List<Version> all, @Nullable String name) {
        return all.stream().anyMatch(one -> mayBeGuessedAs(name, one.row().name()));
    }

    private void take(Key key, List<Version> all) {
        Id id = new Id(key.database(), key.oid());
        Version first = all.get(0);
        if (has(all, wanted.name())) {
            namesakes.add(id);
            if (mayBeIn(id.database())) {
                follow(id, key);
            }
        } else if (!first.isWhole()
                && first.relation().rewrites() == 0
                && !first.relation().kind().isPart()
                && mayBeIn(id.database())
                && versions.at(key, first.lsn()) == null) {
            // Only a change that was rolled back names this relation, and that may have been a rename.
            unsure.add(id);
        }
    }

    private void follow(Id id, Key key) {
        SortedSet<Lsn> changes = new TreeSet<>();
        List<Version> own = versions.names(key);
        Stream.concat(
                        Stream.of(key, new Key(NamingCatalog.DATABASE, 0, id.database())),
                        own.stream()
                                .map(one -> new Key(
                                        NamingCatalog.SCHEMA,
                                        id.database(),
                                        one.relation().schema())))
                .flatMap(part -> versions.names(part).stream())
                .forEach(one -> changes.add(one.lsn()));

        if (own.isEmpty() || versions.isContradictory(key)) {
            unsure.add(id);
            return;
        }
        for (Lsn at : changes) {
            Version version = versions.at(key, at);
            Fit fit = version == null ? Fit.NO : fit(id, version, at);
            if (fit == Fit.YES) {
                until.put(id, LogSpan.END);
            } else if (fit == Fit.UNKNOWN) {
                unsure.add(id);
            } else {
                until.replace(id, LogSpan.END, at);
            }
        }
    }

    private Fit fit(Id id, Version version, Lsn at) {
        return wanted.fit(
                versions.database(id.database(), at),
                versions.schema(id.database(), version.relation().schema(), at),
                version.row().name());
    }

    /** Returns each relation that has the name, with the position at which it loses it for good; {@link LogSpan#END} if it does not. */
    public Map<Id, Lsn> until() {
        return Collections.unmodifiableMap(until);
    }

    /** Returns the relations of which a part of the name is not known, while the other parts fit. */
    public Set<Id> unsure() {
        return Collections.unmodifiableSet(unsure);
    }

    /** Returns the relations of that name in all schemas and databases. */
    public Set<Id> namesakes() {
        return Collections.unmodifiableSet(namesakes);
    }

    /** Returns whether the wanted table may be in a database. */
    public boolean mayBeIn(long database) {
        return !otherDatabases.contains(database);
    }
}
