package io.tidemark.pipeline.runtime;

import io.tidemark.pipeline.base.config.Configuration;
import java.time.Duration;

/**
 * The use for which a context is built. It decides how long one operation on a store may take, and whether classes are left out so
 * that the process starts quickly.
 */
public enum Occasion {
    /** One file for PostgreSQL's archive_command, in a process of its own. */
    ONE_FILE_IN,
    /** One file for PostgreSQL's restore_command, in a process of its own. */
    ONE_FILE_OUT,
    /** Many such files, in the daemon. */
    SERVICE,
    /** Any other command. */
    COMMAND;

    private static final Duration LONG = Duration.ofMinutes(5);

    /**
     * Returns the time limit for one operation on a store. It is a little shorter than the time that PostgreSQL's command has,
     * so that the command can still say what has failed.
     */
    Duration operationDeadline(Configuration configuration) {
        Duration in = configuration.archivePush().deadline();
        Duration out = configuration.archiveGet().deadline();
        return switch (this) {
            case ONE_FILE_IN -> allButATenth(in);
            case ONE_FILE_OUT -> allButATenth(out);
            case SERVICE -> allButATenth(in.compareTo(out) < 0 ? in : out);
            case COMMAND -> LONG;
        };
    }

    private static Duration allButATenth(Duration whole) {
        return whole.minus(Duration.ofNanos(whole.toNanos() / 10));
    }

    boolean isForOneFile() {
        return this == ONE_FILE_IN || this == ONE_FILE_OUT;
    }
}
