package io.tidemark.pipeline.rescue.undo;

import static io.tidemark.pipeline.base.control.Await.awaitDone;
import static io.tidemark.pipeline.base.control.Await.awaitEach;
import static io.tidemark.pipeline.base.control.Await.awaitList;
import static io.tidemark.pipeline.rescue.scratch.ScratchServer.value;

import io.tidemark.pipeline.postgres.PostgresConnection;
import io.tidemark.pipeline.rescue.scratch.ScratchServer;
import java.util.List;

/** Tells the script which rows broke a foreign key that is {@code NOT VALID} even before the transaction. No later work is to blame for those. */
final class OldOrphans {
    private static final String KEYS = """
            SELECT ROW(k.conrelid::regclass, k.conname)::text, k.convalidated, k.confrelid, format(
                'SELECT ROW(%s)::text FROM ONLY %s f WHERE num_nonnulls(%1$s) > 0 AND NOT EXISTS (SELECT FROM %3$s p WHERE %4$s OFFSET 0)',
                columns, k.conrelid::regclass, CASE relkind WHEN 'p' THEN '' ELSE 'ONLY ' END || k.confrelid::regclass, matching)
            FROM pg_constraint k JOIN pg_class ON pg_class.oid = k.confrelid, LATERAL (
                SELECT string_agg(format('f.%I', f.attname), ', ' ORDER BY own) AS columns,
                    string_agg(format('p.%I OPERATOR(%s.%s) f.%I', p.attname, oprnamespace::regnamespace, oprname, f.attname), ' AND ') AS matching
                FROM unnest(k.conkey, k.confkey, k.conpfeqop) AS part (own, other, equality), pg_attribute f, pg_attribute p, pg_operator o
                WHERE (f.attrelid, f.attnum) = (k.conrelid, own) AND (p.attrelid, p.attnum) = (k.confrelid, other) AND o.oid = equality) parts
            WHERE k.contype = 'f' AND coalesce(to_jsonb(k) ->> 'conenforced', 'true') = 'true'
                AND NOT EXISTS (SELECT FROM pg_constraint above WHERE above.oid = k.conparentid AND above.conrelid = k.conrelid)
                AND k.conrelid = ANY""";

    private final List<Key> keys;

    private record Key(String tag, boolean isValid, String parent, String orphans) {}

    /** Fails unless the server has the tables that such keys refer to. */
    OldOrphans(ScratchServer server, PostgresConnection session, List<String> oids) {
        keys = awaitList(session.rows(KEYS + " ('{" + String.join(",", oids) + "}')")
                .map(row -> new Key(value(row, 0), value(row, 1).equals("t"), value(row, 2), value(row, 3))));
        List<String> parents =
                keys.stream().filter(key -> !key.isValid()).map(Key::parent).toList();
        if (!parents.isEmpty()) {
            server.requireFilesOf(session, parents);
        }
    }

    void write(PostgresConnection reader, UndoScript script) {
        awaitDone(reader.query("SET LOCAL enable_indexscan = on"));
        for (Key key : keys) {
            script.other(0, key.tag());
            if (!key.isValid()) {
                awaitEach(
                        reader.rows(key.orphans()).map(row -> value(row, 0)).distinctUntilChanged(),
                        values -> script.other(0, key.tag() + values));
            }
        }
    }
}
