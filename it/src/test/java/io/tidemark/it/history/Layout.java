package io.tidemark.it.history;

import java.util.List;
import java.util.Random;

/**
 * How a cluster and its backups are set up. It stays the same for a whole history.
 *
 * @param tablespace whether there is a tablespace from the start; steps may make more
 * @param linkedConfiguration whether {@code postgresql.conf} is a link to a file outside of the data directory
 * @param repositories as {@code Cluster} takes them: a {@code ?} makes one optional
 * @param bucket whether the second repository is in a bucket of S3
 * @param processors how many processors Java sees
 * @param encrypted whether pg_tde encrypts tables and WAL
 * @param summaries whether backups read only what the WAL summaries name
 * @param major the version of PostgreSQL before the first upgrade
 * @param sftp whether the first repository is reached through an SFTP server
 */
record Layout(
        Wal wal,
        boolean tablespace,
        boolean linkedConfiguration,
        List<String> repositories,
        boolean bucket,
        boolean daemon,
        int processors,
        boolean encrypted,
        boolean summaries,
        int major,
        boolean sftp) {
    /** A layout whose backups compare pages. */
    Layout(
            Wal wal,
            boolean tablespace,
            boolean linkedConfiguration,
            List<String> repositories,
            boolean bucket,
            boolean daemon,
            int processors,
            boolean encrypted) {
        this(
                wal,
                tablespace,
                linkedConfiguration,
                repositories,
                bucket,
                daemon,
                processors,
                encrypted,
                false,
                17,
                false);
    }

    /** Returns the same layout with {@code backup.changes: summaries}. */
    Layout withSummaries() {
        return with(wal, repositories, true, major, sftp);
    }

    /** Returns the same layout on another version, unless it needs pg_tde. */
    Layout beginningWith(int version) {
        return with(wal, repositories, summaries, encrypted ? major : version, sftp);
    }

    /** Returns the same layout with the first repository on an SFTP server. */
    Layout overSftp() {
        return with(wal, repositories, summaries, major, true);
    }

    /** Returns the same layout with a second repository in a bucket, and with a {@link #keyServer} if it has pg_tde. */
    Layout withServers() {
        return new Layout(
                wal,
                tablespace,
                true,
                hasSecondRepository() ? repositories : List.of("first", "second"),
                true,
                daemon,
                processors,
                encrypted);
    }

    /** Returns the same layout without a mount point in the data directory, and without an optional repository. */
    Layout forRestoresInPlace() {
        return with(
                wal == Wal.MOUNTED ? Wal.PLAIN : wal,
                hasSecondRepository() ? List.of("first", "second") : repositories,
                summaries,
                major,
                sftp);
    }

    private Layout with(Wal place, List<String> names, boolean usesSummaries, int version, boolean usesSftp) {
        return new Layout(
                place,
                tablespace,
                linkedConfiguration,
                names,
                bucket,
                daemon,
                processors,
                encrypted,
                usesSummaries,
                version,
                usesSftp);
    }

    /** Where {@code pg_wal} is. */
    enum Wal {
        PLAIN,
        LINKED,
        /** A mount point in the data directory. If the test may not mount, the directory is plain. */
        MOUNTED
    }

    /**
     * Draws a layout. Most have the daemon, because each WAL file starts a Java process without it. A seed gives the same layout
     * with and without a server for pg_tde, apart from the encryption.
     */
    static Layout drawn(Random random) {
        List<String> repositories = List.of(
                        List.of("first"), List.of("first"), List.of("first", "second"), List.of("first", "second?"))
                .get(random.nextInt(4));
        return new Layout(
                Wal.values()[random.nextInt(Wal.values().length)],
                random.nextInt(3) == 0,
                random.nextInt(4) == 0,
                repositories,
                random.nextInt(4) == 0 && repositories.size() > 1,
                random.nextInt(8) != 0,
                random.nextBoolean() ? 2 : 16,
                (random.nextInt(4) == 0 && System.getProperty("tidemark.pg_tde") != null)
                        || Boolean.getBoolean("tidemark.encrypted"));
    }

    /** Whether pg_tde has its principal keys at a KMIP server, and not in a key ring. */
    boolean keyServer() {
        return encrypted && linkedConfiguration;
    }

    boolean hasSecondRepository() {
        return repositories.size() > 1;
    }
}
