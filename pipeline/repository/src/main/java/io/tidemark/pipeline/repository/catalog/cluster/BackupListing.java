package io.tidemark.pipeline.repository.catalog.cluster;

import io.tidemark.crypto.postgres.ForkNumber;
import io.tidemark.pipeline.postgres.wal.heap.NamingCatalog;
import io.tidemark.pipeline.repository.catalog.manifest.FilePath;
import io.tidemark.pipeline.repository.catalog.manifest.FileState;
import io.tidemark.pipeline.repository.catalog.manifest.ManifestLine;
import io.tidemark.pipeline.repository.catalog.manifest.ManifestLine.StoredFile;
import io.tidemark.pipeline.repository.catalog.manifest.ManifestLine.StoredLink;
import io.tidemark.pipeline.repository.catalog.manifest.RelationSegment;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;

/** Remembers which of PostgreSQL's own files and directories a manifest names. It takes eight bytes for a relation. For one thread. */
public final class BackupListing {
    private static final Pattern OWN = Pattern.compile("(?:base|global|pg_[a-z_]+)(?:/.*)?");
    private static final Pattern SEGMENT = Pattern.compile("[0-9A-F]{4,15}");

    private final Set<String> directories = new HashSet<>();
    private final Set<String> files = new HashSet<>();
    private final Map<String, Numbers> relations = new HashMap<>();
    private final Map<String, NavigableSet<Long>> segments = new HashMap<>();
    private final Set<Long> encryptedDatabases = new HashSet<>();
    private final List<String> hidden = new ArrayList<>();
    private boolean hasEncryptedWal;
    private boolean hasEncryptedRelations;

    /** The numbers of the relations in one directory. Each is doubled, and one is added if the file has content. */
    private static final class Numbers {
        private long[] values = new long[16];
        private int count;
        private boolean isSorted;

        void add(long value) {
            if (count == values.length) {
                values = Arrays.copyOf(values, count + count / 2);
            }
            values[count++] = value;
            isSorted = false;
        }

        boolean has(long value) {
            if (!isSorted) {
                Arrays.sort(values, 0, count);
                isSorted = true;
            }
            return Arrays.binarySearch(values, 0, count, value) >= 0;
        }
    }

    /** Takes the next line. A link counts as a directory only if a restore makes it again. */
    public void add(ManifestLine line) {
        if (line instanceof StoredFile file) {
            add(file);
        } else if (line instanceof ManifestLine.Entry entry
                && (!(entry instanceof StoredLink link) || link.isRestored())
                && OWN.matcher(entry.path().toString()).matches()) {
            directories.add(entry.path().toString());
        }
    }

    private void add(StoredFile file) {
        String path = file.path().toString();
        String directory = path.substring(0, Math.max(0, path.lastIndexOf('/')));
        RelationSegment relation = file.relation();
        if (relation != null) {
            add(file, relation, directory);
        } else if (directory.equals("pg_wal")) {
            hasEncryptedWal |= file.state() != FileState.PLAIN;
        } else if (file.size() > 0) {
            String name = file.path().name();
            if (TransactionLogs.DIRECTORIES.contains(directory)
                    && SEGMENT.matcher(name).matches()) {
                segments.computeIfAbsent(directory, first -> new TreeSet<>()).add(Long.parseLong(name, 16));
            } else if (isSmallPart(file.path())) {
                files.add(path);
            }
        }
    }

    /** A backup has only the init fork of an unlogged relation. */
    private void add(StoredFile file, RelationSegment relation, String directory) {
        hasEncryptedRelations |= file.state() != FileState.PLAIN;
        if (file.state() == FileState.OPENED) {
            encryptedDatabases.add(relation.locator().database());
        }
        if (relation.segment() == 0 && (relation.fork() == ForkNumber.MAIN || relation.fork() == ForkNumber.INIT)) {
            relations
                    .computeIfAbsent(directory, first -> new Numbers())
                    .add(2 * relation.locator().relation() + Long.signum(file.size()));
        }
    }

    /** Whether this is one of the files with a fixed name that a cluster needs. */
    public static boolean isSmallPart(FilePath path) {
        String name = path.name();
        return name.equals(RequiredParts.VERSION)
                || name.equals(NamingCatalog.MAP)
                || name.equals("pg_control")
                || path.isDirectlyBelow(KeyFileParts.DIRECTORY);
    }

    /** Notes a link in the place of one of PostgreSQL's own files or directories. The backup lacks what is behind it. */
    public void addHidden(FilePath link) {
        hidden.add(link.toString());
    }

    List<String> hidden() {
        return hidden;
    }

    boolean hasDirectory(String path) {
        return directories.contains(path);
    }

    /** Whether one of the {@linkplain #isSmallPart small parts} is there, and not empty. */
    boolean hasFile(String path) {
        return files.contains(path);
    }

    boolean hasRelation(String directory, long number) {
        return hasRows(directory, number) || has(directory, 2 * number);
    }

    /** Whether a relation is there, and not empty. */
    boolean hasRows(String directory, long number) {
        return has(directory, 2 * number + 1);
    }

    private boolean has(String directory, long value) {
        Numbers numbers = relations.get(directory);
        return numbers != null && numbers.has(value);
    }

    /** Returns the numbers of the files in one of {@link TransactionLogs#DIRECTORIES} that are not empty. */
    NavigableSet<Long> segments(String directory) {
        return segments.getOrDefault(directory, Collections.emptyNavigableSet());
    }

    boolean hasEncryptedRelations() {
        return hasEncryptedRelations;
    }

    /** Returns the databases of which a relation was decrypted. A file that is stored as it was found may have had no key. */
    Set<Long> encryptedDatabases() {
        return encryptedDatabases;
    }

    /** Whether pg_tde has encrypted a segment that is among the backup's files. */
    boolean hasEncryptedWal() {
        return hasEncryptedWal;
    }
}
