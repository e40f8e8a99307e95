package io.tidemark.pipeline.demo;

/**
 * The content of a table, short enough to compare the tables of two servers.
 *
 * @param sha256 digest of all rows as text, ordered by key
 */
record TableState(String table, long rows, String sha256) {
    String shortDigest() {
        return sha256.substring(0, 16);
    }
}
