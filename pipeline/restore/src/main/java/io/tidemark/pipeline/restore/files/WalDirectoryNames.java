package io.tidemark.pipeline.restore.files;

import java.util.regex.Pattern;

/**
 * The names of the files that PostgreSQL keeps in {@code pg_wal}. Source: PostgreSQL 17, src/include/access/xlog_internal.h,
 * walsummary.c.
 */
public final class WalDirectoryNames {
    private static final String FILE = "[0-9A-F]{24}(\\.partial|\\.[0-9A-F]{8}\\.backup)?|[0-9A-F]{8}\\.history";
    private static final Pattern OWN = Pattern.compile("(" + FILE + ")|archive_status|archive_status/(" + FILE
            + ")\\.(ready|done)|summaries|summaries/[0-9A-F]{40}\\.summary");

    private WalDirectoryNames() {}

    /** @param path relative to {@code pg_wal} */
    public static boolean isOwn(String path) {
        return OWN.matcher(path).matches();
    }
}
