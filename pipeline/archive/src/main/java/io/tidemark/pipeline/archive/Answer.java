package io.tidemark.pipeline.archive;

/**
 * What archive-get knows about a file. PostgreSQL ends its recovery when it hears "absent", so no doubt may ever turn into
 * {@link Absent}.
 */
public sealed interface Answer {

    /** The file is at its destination, durable. */
    record Found(String repository) implements Answer {}

    /**
     * Every repository that was asked could be read, has the file under no name, and shows no sign that the file should be
     * there.
     */
    record Absent() implements Answer {}

    /**
     * It is not known whether the file exists.
     *
     * @param repository that could not say; the first one if there are several
     * @param why the failure that the command reports
     */
    record InDoubt(String repository, Doubt doubt, Throwable why) implements Answer {}

    /** A promotion could lose a commit. The launcher asks again, and the server waits meanwhile. */
    record NotYet() implements Answer {}

    /** The kind of doubt, which says whether waiting can help. */
    enum Doubt {
        /** A later file is there. Parallel pushes may finish in any order, so this file may still come. */
        GAP,
        /** The repository could not be reached. The next try may succeed. */
        UNREACHABLE,
        /** Damage, wrong keys or a wrong configuration: a person has to do something. */
        WRONG
    }
}
