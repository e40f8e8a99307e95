package io.tidemark.pipeline.tools.tde;

import io.tidemark.pipeline.repository.catalog.manifest.PageSpan;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The result for all relations of a data directory.
 *
 * @param checksummed whether the cluster's pages have checksums; if not, only their headers were checked
 * @param encryptedFiles the number of files for which pg_tde has a key
 * @param pages the number of pages that are not all zeros
 * @param filesWithFaults the number of files with a fault; the first {@value #MOST_FAULTS} are listed
 */
public record RelationReport(
        boolean checksummed, long files, long encryptedFiles, long pages, long filesWithFaults, List<Fault> faults) {
    static final int MOST_FAULTS = 10_000;

    public RelationReport {
        faults = List.copyOf(faults);
    }

    /** What is wrong with a file. */
    public enum Kind {
        /** Some pages have a wrong checksum or header. */
        BAD_PAGES,
        /** None of its pages is a valid plain page, and pg_tde has no key for it. */
        NO_KEY,
        /** pg_tde has a key for it, but some pages are plain. */
        PLAIN_UNDER_KEY,
        /**
         * No page is valid, and a key of its database is damaged. So the file is either encrypted with that key, or damaged
         * itself.
         */
        DAMAGED_KEY,
        /** It ends with an incomplete page. */
        CUT,
        /** It is encrypted, and the principal key cannot be fetched. So its pages were not checked. */
        CLOSED
    }

    /**
     * A file with a fault.
     *
     * @param file relative to the data directory
     * @param blocks numbers of the bad pages in the whole fork of the relation
     * @param problem why the key could not be opened; null for other faults
     */
    public record Fault(
            String file,
            Kind fault,
            long badPages,
            long pages,
            List<PageSpan> blocks,
            @Nullable String problem) {}
}
