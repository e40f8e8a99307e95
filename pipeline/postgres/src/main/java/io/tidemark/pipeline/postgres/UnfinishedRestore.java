package io.tidemark.pipeline.postgres;

import io.tidemark.pipeline.base.file.WholeFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Optional;

/**
 * The files that a data directory has until its restore or its promotion has finished with the server. {@code pg_basebackup} leaves out all names with their prefix, and
 * {@code pg_rewind} those within a directory.
 */
public final class UnfinishedRestore {
    public static final String DIRECTORY = "pgsql_tmp.tidemark";

    /** The settings that keep the server closed. */
    public static final String GATE = DIRECTORY + "/pgsql_tmp.conf";

    /** What remains to be done, for the next run. */
    public static final String RECORD = DIRECTORY + "/pgsql_tmp.json";

    /** The same for a server that is corrected while it runs. */
    public static final String ONLINE_RECORD = DIRECTORY + "/pgsql_tmp.online.json";

    /** Is locked by the process that works that record off. */
    public static final String LOCK = DIRECTORY + "/pgsql_tmp.lock";

    /** The text that {@code check} prints. Its first line says what refuses clients, and its second names the command to run. */
    public static final String ADVICE = DIRECTORY + "/pgsql_tmp.txt";

    private UnfinishedRestore() {}

    /** Returns the text of {@link #ADVICE}; empty if nothing is unfinished, and for a standby, in which nothing can be corrected. Blocks. */
    public static Optional<String> readAdvice(Path dataDirectory) throws IOException {
        try {
            return Optional.of(WholeFile.SMALL.utf8(dataDirectory.resolve(ADVICE)))
                    .filter(text -> !text.isBlank() && Files.notExists(dataDirectory.resolve("standby.signal")));
        } catch (NoSuchFileException finished) {
            return Optional.empty();
        }
    }
}
