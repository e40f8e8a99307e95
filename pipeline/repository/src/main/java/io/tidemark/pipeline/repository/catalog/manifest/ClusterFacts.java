package io.tidemark.pipeline.repository.catalog.manifest;

import io.tidemark.crypto.postgres.WalSegmentSize;
import io.tidemark.pipeline.repository.catalog.layout.SystemIdentifier;

/**
 * The values in pg_control that never change during the life of a cluster.
 *
 * @param postgres major version
 * @param controlVersion version of pg_control, such as {@code 1700}
 * @param catalogVersion part of the names of directories in tablespaces, such as {@code 202406281}
 * @param blockSize bytes of a data page
 * @param walBlockSize bytes of a WAL page
 * @param relationSegmentBlocks number of blocks after which a relation continues in another file
 * @param checksumVersion of data pages; 0 without data checksums
 */
public record ClusterFacts(
        SystemIdentifier systemIdentifier,
        int postgres,
        int controlVersion,
        int catalogVersion,
        WalSegmentSize segmentSize,
        int blockSize,
        int walBlockSize,
        int relationSegmentBlocks,
        int checksumVersion) {
    public ClusterFacts {
        if (blockSize < 1024 || blockSize > 32_768 || Integer.bitCount(blockSize) != 1) {
            throw new IllegalArgumentException("invalid block size: " + blockSize);
        }
        if (walBlockSize < 1024 || walBlockSize > 65_536 || Integer.bitCount(walBlockSize) != 1) {
            throw new IllegalArgumentException("invalid WAL block size: " + walBlockSize);
        }
        if (relationSegmentBlocks < 1 || checksumVersion < 0) {
            throw new IllegalArgumentException("invalid cluster: relation segments of " + relationSegmentBlocks
                    + " blocks, checksum version " + checksumVersion);
        }
    }

    /**
     * Returns the name of the directory in which this version keeps its files in a tablespace, such as {@code PG_17_202406281}.
     */
    public String tablespaceDirectory() {
        return "PG_" + postgres + "_" + catalogVersion;
    }
}
