package io.tidemark.pipeline.backup.run;

import io.tidemark.crypto.postgres.WalSegmentSize;
import io.tidemark.pipeline.backup.run.FileProgress.Pages;
import io.tidemark.pipeline.base.failure.IntegrityFailed;
import io.tidemark.pipeline.postgres.PgControl;

/**
 * The sizes that say how a cluster's files are divided. A running server reports them before its control file arrives.
 *
 * @param blockSize bytes in a page
 * @param relationSegmentBlocks number of blocks after which a relation continues in the next file
 */
public record ClusterShape(
        int blockSize, int walBlockSize, int relationSegmentBlocks, WalSegmentSize segmentSize, Pages pages) {
    /** @throws IntegrityFailed if the control file has other values */
    public void require(PgControl control) {
        Pages controlPages = control.checksumVersion() == 0 ? Pages.BARE : Pages.CHECKSUMMED;
        ClusterShape said = new ClusterShape(
                control.blockSize(),
                control.walBlockSize(),
                control.relationSegmentBlocks(),
                control.segmentSize(),
                controlPages);
        if (!said.equals(this)) {
            throw new IntegrityFailed("the server said " + this + ", and its control file says " + said);
        }
    }

    @Override
    public String toString() {
        return "pages of " + blockSize + " bytes " + (pages == Pages.BARE ? "without" : "with") + " checksums, "
                + relationSegmentBlocks + " in a file, WAL segments of " + segmentSize.bytes() + " bytes in pages of "
                + walBlockSize;
    }
}
