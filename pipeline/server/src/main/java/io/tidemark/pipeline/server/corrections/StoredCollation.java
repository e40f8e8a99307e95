package io.tidemark.pipeline.server.corrections;

import io.tidemark.pipeline.postgres.wal.heap.CatalogRow;
import io.tidemark.pipeline.restore.plan.CatalogTexts;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;

/**
 * A collation whose order depends on a library of the host, from a row of {@code pg_collation} or {@code pg_database}. Pure.
 *
 * <p>Source: PostgreSQL 15 to 19, catalog/pg_collation.h and catalog/pg_database.h; {@code get_collation_actual_version}.
 *
 * @param version empty if the origin has recorded none, as with the C library musl
 */
record StoredCollation(long oid, String name, Library library, String version) {
    /** The same in both catalogs. */
    private static final int PROVIDER_AT = 76;

    private static final int TEXTS_OF_COLLATION_AT = 84;

    enum Library {
        C,
        ICU
    }

    static Optional<StoredCollation> ofCollation(ByteBuffer row) {
        return of(row, TEXTS_OF_COLLATION_AT);
    }

    static Optional<StoredCollation> ofDatabase(ByteBuffer row) {
        return of(row, CatalogTexts.OF_DATABASE_AT);
    }

    /** The version is the last text. Those before it may be null, and take no room then. */
    private static Optional<StoredCollation> of(ByteBuffer row, int textsAt) {
        List<String> texts = CatalogTexts.of(row, textsAt);
        byte provider = row.limit() > PROVIDER_AT ? row.get(PROVIDER_AT) : 0;
        boolean isOfLibc = provider == 'c' && !texts.isEmpty() && !texts.get(0).matches("(?i)C|POSIX|C\\..*");
        String version = texts.stream()
                .skip(1)
                .filter(text -> text.matches("[0-9]+(\\.[0-9]+)+"))
                .findFirst()
                .orElse("");
        return CatalogRow.ofOther(row)
                .filter(any -> isOfLibc || provider == 'i')
                .map(named ->
                        new StoredCollation(named.oid(), named.name(), isOfLibc ? Library.C : Library.ICU, version));
    }
}
