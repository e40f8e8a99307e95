package io.tidemark.pipeline.keys.tde;

import static java.util.Objects.requireNonNull;

import io.tidemark.pipeline.base.failure.PostgresFailed;
import io.tidemark.pipeline.keys.tde.TdeFiles.Scope;
import io.tidemark.pipeline.postgres.PostgresConnection;
import io.tidemark.pipeline.postgres.QueryResult;
import io.tidemark.pipeline.repository.catalog.manifest.FilePath;
import java.io.ByteArrayOutputStream;
import java.time.Instant;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Scheduler;

/**
 * Reads {@code pg_tde/} through SQL, for a server whose data directory is not on this host. Superusers may do that, and roles
 * with the permission to execute the three functions.
 */
public final class TdeConnection implements TdeSource {
    /** How often the files are read again if they change. */
    private static final int READINGS = 20;

    private static final int PART_BYTES = 1 << 20;
    private static final String INSUFFICIENT_PRIVILEGE = "42501";

    /** An empty file gives one row too. A file that is removed during the query gives none. */
    private static final String FILES = """
            select f.name, extract(epoch from s.modification) as modified,
                   encode(pg_read_binary_file('pg_tde/' || f.name, part.start, %2$d, true), 'hex') as content
              from pg_ls_dir('pg_tde', true, false) as f(name),
                   lateral pg_stat_file('pg_tde/' || f.name, true) as s,
                   lateral generate_series(0::bigint, %1$s, %2$d) as part(start)
             where f.name ~ '^([1-9][0-9]*_(keys|providers)|wal_keys|keys_version)$'
                   and f.name <> all ('{%3$s}')
             order by f.name, part.start""";

    /** The catalog does not show a database that is being created, and the directories not one whose tablespace is away. */
    private static final String DATABASES = """
            select oid from pg_catalog.pg_database
             union select pg_catalog.pg_tablespace_databases(oid) from pg_catalog.pg_tablespace where oid <> 1664""";

    private static final String WHOLE = "s.size";
    private static final String HEADERS = "case when f.name ~ '^[1-9][0-9]*_keys$' then 0 else s.size end";

    private static final String GRANTS =
            "grant execute on function pg_catalog.pg_ls_dir(text, boolean, boolean), pg_catalog.pg_stat_file(text, boolean),"
                    + " pg_catalog.pg_read_binary_file(text, bigint, bigint, boolean) to the role, in the database that it connects to;"
                    + " or run this where the data directory is, and say so: cluster.<name>.data-directory";

    private final PostgresConnection sql;
    private final Scheduler files;

    /**
     * @param sql lent, without a running exchange
     * @param files the scheduler that processes the results, so that the connection's own threads need not
     */
    public TdeConnection(PostgresConnection sql, Scheduler files) {
        this.sql = sql;
        this.files = files;
    }

    @Override
    public Mono<TdeFiles> read(Scope scope) {
        return Mono.defer(() -> steady(scope, new StillFiles(), READINGS + 1))
                .onErrorMap(PostgresFailed.class, this::explained)
                .flatMap(this::withDropped);
    }

    /** The query fails if a directory is removed while it runs. Then no database counts as dropped. */
    private Mono<TdeFiles> withDropped(TdeFiles found) {
        Set<Long> dropped = DroppedDatabases.owners(found);
        return dropped.isEmpty()
                ? Mono.just(found)
                : sql.query(DATABASES)
                        .map(result -> {
                            result.rows().forEach(row -> dropped.remove(Long.valueOf(requireNonNull(row.text(0)))));
                            return found.withDropped(dropped);
                        })
                        .onErrorReturn(PostgresFailed.class, found)
                        .publishOn(files);
    }

    @Override
    public Mono<Boolean> hasContent(FilePath file) {
        String path = file.toString();
        if (!path.matches("[A-Za-z0-9_./]+")) {
            return Mono.error(new IllegalArgumentException("not the path of a relation's file: " + path));
        }
        return sql.query("select coalesce((pg_stat_file('" + path + "', true)).size, 0) > 0")
                .map(result -> "t".equals(result.single().text(0)))
                .publishOn(files)
                .onErrorMap(PostgresFailed.class, this::explained);
    }

    private Mono<TdeFiles> steady(Scope scope, StillFiles still, int left) {
        if (left == 0 && still.isTorn()) {
            return Mono.fromSupplier(still::files);
        }
        if (left == 0) {
            return Mono.error(new PostgresFailed("the key files of pg_tde on "
                    + sql.server().where() + " changed at each of " + READINGS + " readings"));
        }
        return once(scope, still.taken())
                .publishOn(files)
                .flatMap(reading ->
                        still.add(reading) ? Mono.fromSupplier(still::files) : steady(scope, still, left - 1));
    }

    /** @param taken names of files to leave out, which need no quotes */
    private Mono<TdeFiles> once(Scope scope, Set<String> taken) {
        String size = scope == Scope.WAL ? HEADERS : WHOLE;
        return sql.rows(String.format(Locale.ROOT, FILES, size, PART_BYTES, String.join(",", taken)))
                .collect(() -> new Reading(scope), Reading::add)
                .map(Reading::files);
    }

    private PostgresFailed explained(PostgresFailed failed) {
        boolean lacksPrivilege =
                failed.sqlState().filter(INSUFFICIENT_PRIVILEGE::equals).isPresent();
        return new PostgresFailed(
                "the key files of pg_tde on " + sql.server().where() + " cannot be read: " + failed.getMessage(),
                lacksPrivilege ? GRANTS : "run this where the data directory is: cluster.<name>.data-directory",
                failed.sqlState().orElse(null),
                List.of(),
                failed);
    }

    /** Collects the rows of one reading. */
    private static final class Reading {
        private final Scope scope;
        private final Map<String, ByteArrayOutputStream> contents = new HashMap<>();
        private Instant changed = Instant.EPOCH;

        Reading(Scope scope) {
            this.scope = scope;
        }

        void add(QueryResult.Row row) {
            String name = row.text("name");
            String content = row.text("content");
            Instant modified = row.epoch("modified");
            if (name == null || content == null || modified == null) {
                return;
            }
            contents.computeIfAbsent(name, none -> new ByteArrayOutputStream())
                    .writeBytes(HexFormat.of().parseHex(content));
            changed = modified.isAfter(changed) && !isHeaderOnly(name) ? modified : changed;
        }

        private boolean isHeaderOnly(String name) {
            return scope == Scope.WAL && name.endsWith("_keys") && !name.equals(TdeFiles.WAL_KEYS);
        }

        TdeFiles files() {
            Map<String, byte[]> whole = new HashMap<>();
            contents.forEach((name, bytes) -> whole.put(name, bytes.toByteArray()));
            return TdeFiles.of(whole, changed).within(scope);
        }
    }
}
