package io.tidemark.pipeline.keys.tde;

import io.tidemark.crypto.tde.keys.PrincipalKeyHeader;
import io.tidemark.pipeline.base.failure.NotInThisVersion;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * Recognises open_pg_tde, a fork of pg_tde. It has another directory and other formats of keys, which Tidemark does not read.
 *
 * <p>Source: open_pg_tde, src/include/open_pg_tde.h.
 */
public final class OpenPgTde {
    /** The name of its library, and of its directory in the data directory. */
    public static final String NAME = "open_pg_tde";

    public static final String WAL_KEYS = NAME + "/wal_keys";
    public static final String FOUND = "this cluster has open_pg_tde, a fork of pg_tde whose keys Tidemark cannot read";
    public static final String HINT =
            "Tidemark can neither verify the tables that it encrypts, nor archive or fetch the WAL that it encrypts: use Percona's pg_tde,"
                    + " or the fork's own tools";

    private OpenPgTde() {}

    /** Returns whether a file {@link #WAL_KEYS} of this size has a range. It gets its first one when the encryption of WAL is switched on. */
    public static boolean hasRanges(long bytes) {
        return bytes > PrincipalKeyHeader.BYTES;
    }

    /** Returns whether the fork encrypts the WAL of this server, or has done so. Blocks. */
    public static boolean encryptsWal(Path dataDirectory) {
        Path keys = dataDirectory.resolve(WAL_KEYS);
        try {
            return Files.exists(keys) && hasRanges(Files.size(keys));
        } catch (IOException unknown) {
            return true;
        }
    }

    /** @param consequence the end of the message, which names the refused action */
    public static NotInThisVersion refusal(String consequence) {
        return new NotInThisVersion(FOUND + ", so " + consequence, HINT);
    }
}
