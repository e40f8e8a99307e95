package io.tidemark.pipeline.restore.files;

import io.tidemark.crypto.tde.keys.KeyRing;
import io.tidemark.pipeline.base.file.WholeFile;
import io.tidemark.pipeline.repository.catalog.manifest.FilePath;
import io.tidemark.pipeline.restore.tde.RestoredKeys;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;

/**
 * Writes the directory {@code pg_tde/} of the restored server, and adds missing keys to the key rings in its data directory.
 * Blocks.
 */
public final class RestoredKeyFiles {
    private final Path dataDirectory;
    private final SafeDirectory root;

    public RestoredKeyFiles(Path dataDirectory, SafeDirectory root) {
        this.dataDirectory = dataDirectory;
        this.root = root;
    }

    /**
     * Writes the key files. An interrupted restore may have left other key files, with another key for the WAL; they are
     * removed.
     *
     * @return what the user should know
     */
    public List<String> write(RestoredKeys keys) throws IOException {
        root.removeFiles(
                RestoredPaths.KEY_FILES,
                name -> RestoredPaths.isKeyFile(RestoredPaths.KEY_FILES.child(name))
                        && !keys.files().containsKey(name));
        for (Map.Entry<String, byte[]> file : keys.files().entrySet()) {
            root.write(RestoredPaths.KEY_FILES.child(file.getKey()), file.getValue());
        }
        for (Map.Entry<FilePath, byte[]> ring : keys.ringRecords().entrySet()) {
            complete(ring.getKey(), ring.getValue());
        }
        List<String> remarks = new ArrayList<>();
        keys.filesOfProviders().forEach((path, provider) -> {
            if (!Files.exists(dataDirectory.resolve(path))) {
                remarks.add("pg_tde's key provider \"" + provider + "\" needs '" + dataDirectory.resolve(path)
                        + "', which is not here: put it there before the server starts");
            }
        });
        return remarks;
    }

    /**
     * Adds records to a key ring. If pg_tde added a key while the backup read the ring, the ring ends with half a record, and
     * pg_tde would refuse it. This half is removed; the key is among the records that are added.
     */
    private void complete(FilePath ring, byte[] records) throws IOException {
        Path file = ring.under(dataDirectory);
        byte[] found = Files.isRegularFile(file, LinkOption.NOFOLLOW_LINKS) ? WholeFile.KEYS.bytes(file) : new byte[0];
        int whole = KeyRing.wholeBytes(found.length);
        if (whole == found.length && records.length == 0) {
            Arrays.fill(found, (byte) 0);
            return;
        }
        byte[] completed = Arrays.copyOf(found, whole + records.length);
        System.arraycopy(records, 0, completed, whole, records.length);
        try {
            root.replace(ring, completed);
        } finally {
            Arrays.fill(found, (byte) 0);
            Arrays.fill(completed, (byte) 0);
        }
    }

    /** Returns how many entries of the directory are not from the backup. */
    public static int entriesIn(FilePath directory, RestoredKeys keys) {
        int rings = (int) keys.newRings().stream()
                .filter(ring -> ring.isDirectlyBelow(directory))
                .count();
        return rings + (directory.equals(RestoredPaths.KEY_FILES) ? keys.files().size() : 0);
    }

    /** Returns the same number for the data directory itself. */
    public static int entriesAtTop(RestoredKeys keys) {
        return (int) keys.newRings().stream().filter(FilePath::isAtTop).count();
    }
}
