package io.tidemark.pipeline.postgres;

import io.tidemark.crypto.postgres.WalSegmentName;
import io.tidemark.crypto.postgres.WalSegmentSize;
import io.tidemark.pipeline.base.failure.IntegrityFailed;
import io.tidemark.pipeline.base.failure.NotInThisVersion;
import io.tidemark.pipeline.base.file.WholeFile;
import io.tidemark.pipeline.postgres.wal.KnownPostgres;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Set;
import java.util.TreeSet;
import java.util.zip.CRC32C;

/**
 * Identifies the cluster of a data directory, even if its server is newer than this version of Tidemark. The format of the
 * control file is unknown then, but some of it was the same in all versions so far: the system identifier comes first; the CRC
 * comes last, followed by zeros; and the size of a WAL segment follows the size of a WAL page.
 *
 * @param postgres major version from {@code PG_VERSION}; 0 if that file does not say it
 * @param systemIdentifier unsigned
 */
public record ClusterIdentity(int postgres, long systemIdentifier, WalSegmentSize segmentSize) {
    private static final String VERSION_FILE = "PG_VERSION";

    /** In all versions, the sizes come after the checkpoint and the fields for standbys. */
    private static final int FIRST_SIZE = 200;

    private static final int MIN_WAL_PAGE = 1 << 10;
    private static final int MAX_WAL_PAGE = 1 << 16;

    /**
     * Reads the control file. Blocks.
     *
     * @throws NoSuchFileException if there is no control file
     * @throws IntegrityFailed if the control file is damaged, or was being written while it was read
     * @throws NotInThisVersion if an unknown version of the file does not have the expected form
     */
    public static ClusterIdentity read(Path dataDirectory) throws IOException {
        int postgres = majorVersion(dataDirectory);
        if (!KnownPostgres.isNewer(postgres)) {
            PgControl control = PgControl.read(dataDirectory);
            return new ClusterIdentity(postgres, control.systemIdentifier(), control.segmentSize());
        }
        Path file = dataDirectory.resolve(PgControl.PATH);
        ByteBuffer in = ByteBuffer.wrap(WholeFile.SMALL.bytes(file)).order(ByteOrder.LITTLE_ENDIAN);
        int length = checkedLength(in, file);
        Set<Integer> sizes = sizes(in, length);
        if (sizes.size() != 1) {
            sizes.retainAll(sizesOfSegments(dataDirectory.resolve("pg_wal")));
        }
        if (sizes.size() != 1) {
            throw new NotInThisVersion(
                    file + " of PostgreSQL " + postgres + " does not say how large a WAL segment is where "
                            + KnownPostgres.RANGE + " do",
                    "upgrade Tidemark: nothing is archived until then");
        }
        return new ClusterIdentity(
                postgres, in.getLong(0), new WalSegmentSize(sizes.iterator().next()));
    }

    /** Returns the position of the CRC, the last value in the file that is not zero. */
    private static int checkedLength(ByteBuffer in, Path file) {
        if (in.limit() != PgControl.FILE_BYTES) {
            throw new IntegrityFailed(file + ": " + in.limit() + " bytes, a control file has " + PgControl.FILE_BYTES);
        }
        int last = in.limit() - 1;
        while (last > FIRST_SIZE && in.get(last) == 0) {
            last--;
        }
        int length = last & -Integer.BYTES;
        CRC32C crc = new CRC32C();
        crc.update(in.duplicate().limit(length));
        if (last == FIRST_SIZE || (int) crc.getValue() != in.getInt(length)) {
            throw new IntegrityFailed(
                    file + ": the CRC is wrong, or not where " + KnownPostgres.RANGE + " have it",
                    "look at pg_controldata's output for this directory, and upgrade Tidemark if that finds no fault");
        }
        return length;
    }

    private static Set<Integer> sizes(ByteBuffer in, int length) {
        Set<Integer> found = new TreeSet<>();
        for (int at = FIRST_SIZE; at < length; at += Integer.BYTES) {
            int page = in.getInt(at - Integer.BYTES);
            boolean isWalPage = page >= MIN_WAL_PAGE && page <= MAX_WAL_PAGE && Integer.bitCount(page) == 1;
            if (isWalPage && WalSegmentSize.isPossible(in.getInt(at))) {
                found.add(in.getInt(at));
            }
        }
        return found;
    }

    private static Set<Integer> sizesOfSegments(Path wal) throws IOException {
        Set<Integer> found = new TreeSet<>();
        try (DirectoryStream<Path> files = Files.newDirectoryStream(wal)) {
            for (Path file : files) {
                if (WalSegmentName.isName(file.getFileName().toString())) {
                    found.add((int) Files.size(file));
                }
            }
        }
        return found;
    }

    /** Returns the major version in {@code PG_VERSION}; 0 if the file is missing or has something else. Blocks. */
    public static int majorVersion(Path dataDirectory) throws IOException {
        try {
            String text =
                    WholeFile.SMALL.text(dataDirectory.resolve(VERSION_FILE)).strip();
            return text.matches("[1-9][0-9]{0,2}") ? Integer.parseInt(text) : 0;
        } catch (NoSuchFileException none) {
            return 0;
        }
    }
}
