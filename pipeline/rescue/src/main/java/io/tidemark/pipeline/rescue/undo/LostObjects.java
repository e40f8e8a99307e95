package io.tidemark.pipeline.rescue.undo;

import static io.tidemark.pipeline.base.control.Await.awaitDone;
import static io.tidemark.pipeline.rescue.scratch.ScratchServer.value;

import io.tidemark.pipeline.postgres.PostgresConnection;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Writes large objects into the script: those that the transaction has removed, and those that its old rows refer to, because a later
 * clean-up may have removed them. Blocks.
 */
final class LostObjects implements AutoCloseable {
    /** The OID of {@code pg_largeobject}, which other catalogs also use as the class of a large object. */
    static final long PAGES = 2613;

    /** The OID of {@code pg_largeobject_metadata}. */
    static final long METADATA = 2995;

    private static final int MOST_NAMED = 10;
    private static final int AT_ONCE = 1000;
    private static final Pattern NUMBER = Pattern.compile("[0-9]+");

    // What is known about an object, as bits.
    private static final long REMOVED = 1;
    private static final long CREATED = 2;
    private static final long WRITTEN = 4;
    private static final long REFERRED_TO = 8;
    private static final long DONE = 16;

    /** Each query gives the lines of one type in {@code large-objects.sql}. */
    private static final List<String> LINES = List.of(
            "SELECT ROW(oid, lomowner::regrole, lomacl IS NOT NULL, obj_description(oid, 'pg_largeobject'))"
                    + " FROM pg_largeobject_metadata WHERE oid = ANY ",
            "SELECT ROW(oid, n, nullif(grantee, 0)::regrole, privilege, is_grantable) FROM pg_largeobject_metadata,"
                    + " aclexplode(lomacl) WITH ORDINALITY a (grantor, grantee, privilege, is_grantable, n) WHERE oid = ANY ",
            "SELECT ROW(loid, pageno * (current_setting('block_size')::int8 / 4), data) FROM pg_largeobject WHERE loid = ANY ");

    private final Path directory;
    private final NumberFile seen;
    private final List<Long> firstCreated = new ArrayList<>();
    private final List<Long> firstChanged = new ArrayList<>();
    private long saved;
    private long created;
    private long changed;

    /** @param directory for files that have no values of rows */
    LostObjects(Path directory) {
        this.directory = directory;
        this.seen = new NumberFile(directory.resolve("objects"));
    }

    /** Takes a version of a row in one of the two catalogs. */
    void add(UndoTable catalog, UndoScript.Side side, long object) {
        note(object, catalog.oid() == PAGES ? WRITTEN : side == UndoScript.Side.OLD ? REMOVED : CREATED);
    }

    /** Takes an old version. The objects to which it refers in a column that is set back must be there. */
    void addReferences(RowPairs.Chosen old) {
        List<String> changed = old.changed();
        int position = 0;
        for (UndoTable.Column column : old.table().attributes()) {
            if (column.refersToObjects() && (changed == null || changed.contains(column.name()))) {
                NUMBER.matcher(RowText.fields(old.line()).get(position))
                        .results()
                        .forEach(oid -> note(Long.parseLong(oid.group()), REFERRED_TO));
            }
            position++;
        }
    }

    private void note(long object, long fact) {
        seen.add(fact << Integer.SIZE | object);
    }

    /** Reads the server that has stopped before the commit. */
    void write(PostgresConnection session, UndoScript script) {
        NumberMap known = new NumberMap(directory.resolve("objects.known"), seen.size());
        seen.each(one -> known.put(oid(one), known.get(oid(one)) | one >>> Integer.SIZE));
        awaitDone(session.query("SET LOCAL enable_indexscan = on"));
        List<Long> wanted = new ArrayList<>();
        seen.each(one -> {
            long facts = known.get(oid(one));
            known.put(oid(one), DONE);
            long changes = facts & (REMOVED | CREATED);
            if (changes == (REMOVED | CREATED) || (changes == 0 && (facts & WRITTEN) != 0)) {
                changed++;
                name(firstChanged, oid(one));
            } else if (changes == CREATED) {
                created++;
                name(firstCreated, oid(one));
            } else if (facts != DONE) {
                wanted.add(oid(one));
            }
            if (wanted.size() == AT_ONCE) {
                copy(session, script, wanted);
            }
        });
        copy(session, script, wanted);
    }

    private static long oid(long noted) {
        return Integer.toUnsignedLong((int) noted);
    }

    private static void name(List<Long> first, long object) {
        if (first.size() < MOST_NAMED) {
            first.add(object);
        }
    }

    private void copy(PostgresConnection session, UndoScript script, List<Long> wanted) {
        String array = wanted.stream().map(String::valueOf).collect(Collectors.joining(",", "('{", "}'::oid[])"));
        for (int i = 0; i < LINES.size() && !wanted.isEmpty(); i++) {
            int type = -1 - i;
            RowVersions.each(session, LINES.get(i) + array, row -> {
                script.other(type, value(row, 0));
                saved += type == -1 ? 1 : 0;
            });
        }
        wanted.clear();
    }

    Undo.LargeObjectCounts counted() {
        return new Undo.LargeObjectCounts(
                saved, created, List.copyOf(firstCreated), changed, List.copyOf(firstChanged));
    }

    @Override
    public void close() {
        seen.close();
    }
}
