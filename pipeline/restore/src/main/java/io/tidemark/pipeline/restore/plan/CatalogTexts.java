package io.tidemark.pipeline.restore.plan;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

/** Reads the short texts that follow the columns of fixed length in a row of a system catalog. Pure. */
public final class CatalogTexts {
    /** Where {@code datcollate} begins in {@code pg_database}. */
    public static final int OF_DATABASE_AT = 96;

    private CatalogTexts() {}

    /** Ends before the first long value. */
    public static List<String> of(ByteBuffer columns, int from) {
        List<String> texts = new ArrayList<>();
        int at = from;
        // A short text begins with one odd byte, whose other bits are the length with that byte.
        while (at < columns.limit() && (columns.get(at) & 1) == 1) {
            int length = (columns.get(at) & 0xff) >> 1;
            if (length < 1 || at + length > columns.limit()) {
                break;
            }
            texts.add(StandardCharsets.ISO_8859_1
                    .decode(columns.slice(at + 1, length - 1))
                    .toString());
            at += length;
        }
        return texts;
    }
}
