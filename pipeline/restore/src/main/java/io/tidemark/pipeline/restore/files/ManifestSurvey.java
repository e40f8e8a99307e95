package io.tidemark.pipeline.restore.files;

import static io.tidemark.pipeline.base.control.Await.await;

import io.tidemark.crypto.postgres.RelFileLocator;
import io.tidemark.crypto.postgres.WalSegmentName;
import io.tidemark.pipeline.base.failure.IntegrityFailed;
import io.tidemark.pipeline.repository.catalog.manifest.FilePath;
import io.tidemark.pipeline.repository.catalog.manifest.ManifestLine;
import io.tidemark.pipeline.repository.catalog.server.StoredConfiguration;
import io.tidemark.pipeline.restore.tde.EncryptedFiles;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;

/**
 * What a plan needs to know about a backup, found by reading the manifest once. Files are counted and not kept, so memory grows
 * with the number of directories, tablespaces and packs only. The manifest's reader has already checked every line; this class
 * checks what only a restore needs.
 */
public final class ManifestSurvey {
    public static final FilePath GLOBAL = FilePath.of("global");
    public static final FilePath CONTROL = FilePath.of("global/pg_control");
    static final FilePath VERSION = FilePath.of("PG_VERSION");
    /** Each database has one directory. No cluster has as many databases. */
    private static final int MAX_DIRECTORIES = 1 << 18;

    private static final Set<String> CONFIGURATION = Set.of("postgresql.conf", "pg_hba.conf", "pg_ident.conf");

    private static final int MAX_NAMED = 20;
    private static final int MAX_SHARED = 4096;

    private ManifestLine.@Nullable Header header;
    private final Map<Integer, ManifestLine.Pack> packs = new HashMap<>();
    private final List<ManifestLine.Tablespace> tablespaces = new ArrayList<>();
    private final TreeMap<FilePath, ManifestLine.StoredDirectory> directories = new TreeMap<>();
    private final TreeMap<FilePath, ManifestLine.StoredLink> links = new TreeMap<>();
    private final Map<FilePath, Path> configurationLinks = new HashMap<>();
    private final Map<FilePath, Integer> entries = new HashMap<>();
    private final SortedSet<WalSegmentName> ownWal = new TreeSet<>();
    private final Set<FilePath> ownHistories = new HashSet<>();
    private final List<FilePath> leftOut = new ArrayList<>();
    private final List<ManifestLine.StoredFile> configuration = new ArrayList<>();
    private final Set<FilePath> configurationNames = new HashSet<>();
    private final Map<String, ManifestLine.StoredFile> shared = new HashMap<>();
    private final EncryptedFiles encrypted = new EncryptedFiles();
    private final Set<String> namesAtTop = new HashSet<>();
    /** pg_tde's files in a backup without captures: it was loaded, and had no principal key yet. */
    private final List<ManifestLine.StoredFile> uncaptured = new ArrayList<>();

    private final FileCounts counts = new FileCounts();
    private final Set<FilePath> notWanted = new HashSet<>();
    private ManifestLine.@Nullable StoredFile storedConfiguration;
    private int entriesAtTop;
    private boolean control;
    private boolean version;
    private boolean autoConf;

    /** Returns after the checksum at the end of the manifest was verified. */
    public static ManifestSurvey of(Flux<ManifestLine> lines) {
        ManifestSurvey survey = await(lines.collect(ManifestSurvey::new, ManifestSurvey::accept));
        survey.requireWhole();
        return survey;
    }

    /** Does the same for a backup that is restored although it lacks a part of its cluster. Only the control file must be there. */
    public static ManifestSurvey ofIncomplete(Flux<ManifestLine> lines) {
        ManifestSurvey survey = await(lines.collect(ManifestSurvey::new, ManifestSurvey::accept));
        if (survey.encrypted.isKnown()) {
            survey.addKeyFiles();
        }
        survey.shared(CONTROL.name());
        return survey;
    }

    public ManifestLine.Header header() {
        if (header == null) {
            throw new IllegalStateException("a manifest without header was taken for a backup");
        }
        return header;
    }

    public Map<Integer, ManifestLine.Pack> packs() {
        return packs;
    }

    public List<ManifestLine.Tablespace> tablespaces() {
        return tablespaces;
    }

    /** The directories of the backup, in an order in which each comes before those within it. */
    public TreeMap<FilePath, ManifestLine.StoredDirectory> directories() {
        return directories;
    }

    /** Returns whether some tablespaces are directories in {@code pg_tblspc}, and not links. */
    public boolean hasInPlaceTablespaces() {
        return directories.tailMap(RestoredPaths.TABLESPACES, /* inclusive= */ false).keySet().stream()
                .takeWhile(path -> path.isBelow(RestoredPaths.TABLESPACES))
                .anyMatch(path -> path.isDirectlyBelow(RestoredPaths.TABLESPACES));
    }

    /** The links that the restore makes again. */
    public TreeMap<FilePath, ManifestLine.StoredLink> links() {
        return links;
    }

    /** Returns how many entries the restore puts into a directory, or into the directory that a link leads to. */
    public int entriesIn(FilePath directory) {
        return entries.getOrDefault(directory, 0);
    }

    public int entriesAtTop() {
        return entriesAtTop;
    }

    /** Returns whether the backup has an entry of this name directly in the data directory. */
    public boolean isAtTop(String name) {
        return namesAtTop.contains(name);
    }

    /** The WAL segments that lie in the backup itself. */
    public SortedSet<WalSegmentName> ownWal() {
        return ownWal;
    }

    public Set<FilePath> ownHistories() {
        return ownHistories;
    }

    /**
     * Entries that are not restored, the first few: links that lead out of the data directory, and files that only a running
     * server has.
     */
    public List<FilePath> leftOut() {
        return leftOut;
    }

    /** The files in which the backup found damaged pages, with the block numbers; the first few. */
    public List<String> damaged() {
        return counts.damaged();
    }

    /** The configuration files in the data directory. Settings in later files override those in earlier ones. */
    public List<ManifestLine.StoredFile> configuration() {
        return configuration;
    }

    /** The files that a server without further configuration needs to start, as far as the backup has them. */
    public Set<FilePath> configurationNames() {
        return configurationNames;
    }

    /** The file with the server's configuration; empty if the backup has none. */
    public Optional<ManifestLine.StoredFile> storedConfiguration() {
        return Optional.ofNullable(storedConfiguration);
    }

    /** The links that the origin had in place of these files, with their targets. */
    public Map<FilePath, Path> configurationLinks() {
        return configurationLinks;
    }

    /** Returns a file of {@code global} by its name. */
    public ManifestLine.StoredFile shared(String name) {
        ManifestLine.StoredFile file = shared.get(name);
        if (file == null) {
            throw new IntegrityFailed("backup " + header().label() + " has no 'global/" + name + "'");
        }
        return file;
    }

    /** What pg_tde encrypts in this backup. */
    public EncryptedFiles encrypted() {
        return encrypted;
    }

    /** The unlogged relations, with their indexes; the first few thousand. */
    public Set<RelFileLocator> unlogged() {
        return counts.unlogged();
    }

    public boolean hasAutoConf() {
        return autoConf;
    }

    public long badBlocks() {
        return counts.badBlocks();
    }

    public long files() {
        return counts.files();
    }

    public long bytes() {
        return counts.bytes();
    }

    /** Whether the backup has files of a database's tables. */
    public boolean hasFilesOf(long database) {
        return counts.hasFilesOf(database);
    }

    /** Returns how much room the files take if some databases come back without their data. */
    public long bytesOnDisk(Set<Long> emptyDatabases) {
        return counts.bytesOnDisk(emptyDatabases);
    }

    /** The number of steps for the progress: one for each small file, and one for each chunk of a large file. */
    public long steps() {
        return counts.steps();
    }

    private void accept(ManifestLine line) {
        switch (line.kind()) {
            case HEADER -> header = (ManifestLine.Header) line;
            case ABANDONED -> throw new IntegrityFailed("an abandoned backup cannot be restored");
            case PACK -> packs.put(((ManifestLine.Pack) line).number(), (ManifestLine.Pack) line);
            case TABLESPACE -> tablespaces.add((ManifestLine.Tablespace) line);
            case CAPTURE -> encrypted.accept((ManifestLine.Capture) line);
            case FILE -> entry((ManifestLine.Entry) line);
            case FOOTER -> {}
        }
    }

    /**
     * Returns whether the restore writes this entry from the backup. Some entries are left out, and pg_tde's key files are made
     * anew.
     */
    public boolean isRestored(ManifestLine.Entry entry) {
        return RestoredPaths.isRestored(entry) && !isReplaced(entry) && !notWanted.contains(entry.path());
    }

    /**
     * Says that the restore writes pg_tde's files, because pg_tde was set up after the backup.
     */
    public void addKeyFiles() {
        uncaptured.forEach(this::leaveOut);
        if (!directories.containsKey(RestoredPaths.KEY_FILES)) {
            entry(new ManifestLine.StoredDirectory(
                    RestoredPaths.KEY_FILES,
                    header().directoryMode(),
                    header().stop().time()));
        }
    }

    public List<ManifestLine.StoredFile> uncapturedKeyFiles() {
        return uncaptured;
    }

    /** Says that a small file of the backup is not restored. */
    public void leaveOut(ManifestLine.StoredFile file) {
        if (notWanted.add(file.path())) {
            count(file.path(), -1);
            counts.removeSmall(file);
        }
    }

    /** The restored server gets new key files of pg_tde. */
    private boolean isReplaced(ManifestLine.Entry entry) {
        return encrypted.isKnown() && entry instanceof ManifestLine.StoredFile && RestoredPaths.isKeyFile(entry.path());
    }

    private void entry(ManifestLine.Entry entry) {
        FilePath path = entry.path();
        if (isReplaced(entry)) {
            return;
        }
        if (entry instanceof ManifestLine.StoredFile file && path.equals(StoredConfiguration.PATH)) {
            storedConfiguration = file;
            return;
        }
        if (entry instanceof ManifestLine.StoredLink link && isConfiguration(path)) {
            configurationLinks.put(path, link.target().toPath());
        }
        if (!RestoredPaths.isRestored(entry)) {
            if (leftOut.size() < MAX_NAMED) {
                leftOut.add(path);
            }
            return;
        }
        requireOwnName(path);
        count(path, 1);
        if (isConfiguration(path)) {
            configurationNames.add(path);
        }
        if (entry instanceof ManifestLine.StoredDirectory directory) {
            if (directories.size() >= MAX_DIRECTORIES) {
                throw new IntegrityFailed(
                        "backup with more than " + MAX_DIRECTORIES + " directories, at '" + path + "'");
            }
            directories.put(path, directory);
        } else if (entry instanceof ManifestLine.StoredLink link) {
            links.put(path, link);
        } else if (entry instanceof ManifestLine.StoredFile file) {
            file(file);
        }
    }

    /**
     * Checks that a path behind a link is one that PostgreSQL itself uses there. A manifest that somebody has forged must not
     * write other files outside of the data directory.
     */
    private void requireOwnName(FilePath path) {
        FilePath link = links.floorKey(path);
        if (link == null || !path.isBelow(link)) {
            return;
        }
        if (!RestoredPaths.isOwnBehind(link, path, header().cluster().tablespaceDirectory())) {
            throw new IntegrityFailed("'" + path + "' is not a file that PostgreSQL creates under the link '" + link
                    + "': it is not restored");
        }
    }

    private static boolean isConfiguration(FilePath path) {
        return path.isAtTop() && CONFIGURATION.contains(path.name());
    }

    private void count(FilePath path, int more) {
        if (path.isAtTop()) {
            entriesAtTop += more;
            // a cluster has some thirty entries there
            if (namesAtTop.size() < MAX_SHARED) {
                namesAtTop.add(path.name());
            }
        } else {
            entries.merge(RestoredPaths.directoryOf(path), more, Integer::sum);
        }
    }

    private void file(ManifestLine.StoredFile file) {
        encrypted.accept(file);
        if (RestoredPaths.isKeyFile(file.path()) && uncaptured.size() < MAX_SHARED) {
            uncaptured.add(file);
        }
        if (file.path().equals(RestoredPaths.AUTO_CONF)) {
            configuration.add(file);
        } else if (file.path().equals(RestoredPaths.CONF)) {
            configuration.add(0, file);
        }
        // a cluster has some fifty files there
        if (file.path().isDirectlyBelow(GLOBAL) && shared.size() < MAX_SHARED) {
            shared.put(file.path().name(), file);
        }
        counts.add(file);
        control |= file.path().equals(CONTROL);
        autoConf |= file.path().equals(RestoredPaths.AUTO_CONF);
        version |= file.path().equals(VERSION);
        if (file.path().isDirectlyBelow(RestoredPaths.WAL) && file.path().name().endsWith(".history")) {
            ownHistories.add(file.path());
        }
        if (RestoredPaths.isSegmentInWal(file.path())) {
            WalSegmentName segment = WalSegmentName.parse(file.path().name());
            if (file.size() == header().cluster().segmentSize().bytes()) {
                ownWal.add(segment);
            }
        }
    }

    private void requireWhole() {
        if (!control || !version) {
            throw new IntegrityFailed("backup " + header().label() + " has no '" + (control ? VERSION : CONTROL)
                    + "': it is not a backup of a data directory");
        }
        if (encrypted.isKnown() && !directories.containsKey(RestoredPaths.KEY_FILES)) {
            throw new IntegrityFailed("backup " + header().label() + " names captures of pg_tde, and has no directory '"
                    + RestoredPaths.KEY_FILES + "' for its key files");
        }
    }
}
