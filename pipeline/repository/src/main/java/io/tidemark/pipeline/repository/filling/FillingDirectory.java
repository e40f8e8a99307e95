package io.tidemark.pipeline.repository.filling;

import io.tidemark.pipeline.base.failure.Busy;
import io.tidemark.pipeline.base.failure.IntegrityFailed;
import io.tidemark.pipeline.base.failure.RefusedForSafety;
import io.tidemark.pipeline.base.file.WholeFile;
import io.tidemark.pipeline.base.hint.ShownCommand;
import io.tidemark.pipeline.base.host.ShellWord;
import io.tidemark.pipeline.repository.catalog.manifest.FilePath;
import io.tidemark.pipeline.repository.stage.DurableFile;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.stream.Stream;

/** The directory {@code tidemark.filling} of a data directory. The methods block. */
public record FillingDirectory(Path dataDirectory) {
    public static final String NAME = "tidemark.filling";
    public static final FilePath BASE = FilePath.of("base");
    /** The file system that serves it. */
    public static final String PROGRAM = "tidemark-fs";
    /** It lies in the data directory, so that it outlives the filling. */
    public static final String LOG = "tidemark-filling.log";

    private static final String RECORD = "filling.json";
    private static final String KEYS = "keys";
    private static final String TROUBLE = "trouble.json";
    private static final String LOCK = "lock";
    private static final String MOUNT = "mount";
    private static final Path LINK = Path.of(NAME, MOUNT, BASE.name());
    /** Nobody may read this file, so that pg_basebackup fails instead of leaving {@code base} out. */
    private static final String UNREADABLE = "unfinished";

    private static final FileAttribute<?> PRIVATE =
            PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------"));

    public Path path() {
        return dataDirectory.resolve(NAME);
    }

    public Path mountPoint() {
        return path().resolve(MOUNT);
    }

    /** Returns a path of the socket of {@code tidemark-fs}. It leads through that process, because such a path has at most 107 bytes. */
    public Path socket() throws IOException {
        long process = process().orElseThrow(() -> new IOException("no file system serves '" + dataDirectory + "'"));
        return Path.of("/proc", Long.toString(process), "cwd", "socket");
    }

    /** Returns the file that exists while the process of the restore delivers the pages itself. */
    public Path earlyFiller() {
        return path().resolve("early-filler");
    }

    public Path log() {
        return dataDirectory.resolve(LOG);
    }

    public boolean exists() {
        return Files.exists(path(), LinkOption.NOFOLLOW_LINKS);
    }

    /** Returns whether {@code base} is this filling's link. Only then may the filling stop the server, or put its own files in that place. */
    public boolean isDiverted() {
        return isLink(BASE.under(dataDirectory));
    }

    /** Returns whether the file system has exchanged the link and the real {@code base}. Until the clean-up, the link is in this directory. */
    public boolean isExchanged() {
        return isLink(BASE.under(path()));
    }

    private static boolean isLink(Path path) {
        try {
            return Files.readSymbolicLink(path).equals(LINK);
        } catch (IOException isSomethingElse) {
            return false;
        }
    }

    /** Returns whether the real {@code base} is in its place again. */
    public boolean isFilled() {
        return Files.isDirectory(BASE.under(dataDirectory), LinkOption.NOFOLLOW_LINKS) && !hasFiles();
    }

    /**
     * Returns whether this directory is a copy of another data directory's filling. {@code pg_rewind} follows links, so it brings a complete
     * {@code base}, and stale files here.
     */
    public boolean isStray() {
        // The link is read first: once it is gone, the exchange has taken this filling's own files away too.
        return !isDiverted() && hasDatabases() && hasFiles() && !hasSwappedStaleFiles();
    }

    /** Somebody may also have replaced the link by an empty directory. Then the only files are those here. */
    private boolean hasDatabases() {
        try (Stream<Path> databases = Files.list(BASE.under(dataDirectory))) {
            return databases.anyMatch(database -> Files.exists(database.resolve("PG_VERSION")));
        } catch (IOException isNoDirectory) {
            return false;
        }
    }

    /** Tidemark 1.3.0 has mounted a stray filling, which leaves a real socket, and has filled it. The server's newer files are here then. */
    private boolean hasSwappedStaleFiles() {
        try {
            return Files.isDirectory(BASE.under(path()), LinkOption.NOFOLLOW_LINKS)
                    && Files.readAttributes(path().resolve("socket"), BasicFileAttributes.class)
                            .isOther()
                    && map().isComplete(path());
        } catch (IOException neverMountedHere) {
            return false;
        }
    }

    /** A copy that was made just after the exchange has files only where the mount was. The own mount is never asked, because it may hang. */
    private boolean hasFiles() {
        return Files.isDirectory(BASE.under(path()), LinkOption.NOFOLLOW_LINKS)
                || !isExchanged() && Files.isDirectory(BASE.under(mountPoint()), LinkOption.NOFOLLOW_LINKS);
    }

    /** Returns whether backups have to wait for this filling. */
    public boolean isUnfinished() {
        return exists() && !isStray();
    }

    public void requireNotStray() {
        if (isStray()) {
            throw new RefusedForSafety(
                    "'" + path() + "' was copied from another data directory, and this one does not need it",
                    ShownCommand.of("filling", "--remove-stray", dataDirectory) + " removes it, and nothing else");
        }
    }

    /** Returns what is wrong with an unfinished filling that does not have its link; empty if nothing is. */
    public Optional<String> withoutLink() {
        Path base = BASE.under(dataDirectory);
        if (isDiverted() || isFilled() || !isUnfinished()) {
            return Optional.empty();
        }
        if (hasDatabases() && hasSwappedStaleFiles()) {
            return Optional.of(
                    "'" + base + "' has stale files, which Tidemark 1.3.0 has swapped in from the copy of another "
                            + "directory's filling. Stop the server, and restore it to a time before that, which "
                            + log() + " shows");
        }
        return Optional.of("'" + base + "' is no longer the link to the filling's files. "
                + (Files.exists(base, LinkOption.NOFOLLOW_LINKS) ? "Move it away, and make" : "Make")
                + " the link again: ln -s " + LINK + " " + ShellWord.of(base));
    }

    /** Refuses a backup, which would miss {@code base} or have zeros in place of missing pages. */
    public void requireEndedForBackup() {
        if (isUnfinished()) {
            throw new Busy(
                    "no backup is taken: the instant recovery in '" + dataDirectory + "' is not filled yet",
                    "take it after " + ShownCommand.of("filling", "--wait", dataDirectory)
                            + ". Until then, the restored backup and the archived WAL protect the cluster");
        }
    }

    /** Makes the directory with its record. The restore does that first, so that its next run finds the claim. */
    public void begin(FillingRecord record) throws IOException {
        Files.createDirectory(path(), PRIVATE);
        save(record);
        DurableFile.syncDirectoryOf(path());
    }

    /**
     * Moves {@code base} into this directory, and puts the link to the mount in its place.
     *
     * @param keys encrypted already
     */
    public void divert(PageMap map, byte[] keys) throws IOException {
        map.create(path(), record().claim().id());
        write(path().resolve(KEYS), out -> out.write(keys));
        Files.createFile(path().resolve(UNREADABLE), PosixFilePermissions.asFileAttribute(Set.of()));
        Files.createDirectory(mountPoint(), PRIVATE);
        // Without the mount, the link leads to this file. A server then fails, and does not recover into an empty
        // directory.
        write(BASE.under(mountPoint()), out -> {});
        Files.move(BASE.under(dataDirectory), BASE.under(path()), StandardCopyOption.ATOMIC_MOVE);
        Files.createSymbolicLink(BASE.under(dataDirectory), LINK);
        DurableFile.syncDirectoryOf(BASE.under(path()));
        DurableFile.syncDirectoryOf(path());
    }

    /** Undoes {@link #begin} and {@link #divert} for a restore that was interrupted. Its next run writes all files again. */
    public void takeBack() throws IOException {
        if (Files.isDirectory(BASE.under(path()), LinkOption.NOFOLLOW_LINKS)) {
            if (Files.isSymbolicLink(BASE.under(dataDirectory))) {
                Files.delete(BASE.under(dataDirectory));
            }
            Files.move(BASE.under(path()), BASE.under(dataDirectory), StandardCopyOption.ATOMIC_MOVE);
        }
        remove();
    }

    /** Removes this directory. Nothing may be mounted. It removes no directory that has entries, so it cannot remove the server's files. */
    public void remove() throws IOException {
        if (!exists()) {
            return;
        }
        try {
            Files.deleteIfExists(BASE.under(mountPoint()));
            try (Stream<Path> entries = Files.list(path())) {
                for (Path entry : entries.sorted(Comparator.comparing(one -> one.endsWith(RECORD)))
                        .toList()) {
                    Files.deleteIfExists(entry);
                }
            }
        } catch (NoSuchFileException removedByAnotherProcess) {
            // The filler and "tidemark filling --continue" may both do this.
        }
        Files.deleteIfExists(path());
        DurableFile.syncDirectoryOf(path());
    }

    public Path recordFile() {
        return path().resolve(RECORD);
    }

    public boolean hasRecord() {
        return Files.exists(recordFile());
    }

    /** Returns when pages have last arrived, or the filling was last mounted or changed. */
    Instant lastChange() throws IOException {
        List<Instant> times = new ArrayList<>();
        for (String name : List.of(PageMap.MAP, LOCK, RECORD)) {
            times.add(Files.getLastModifiedTime(path().resolve(name)).toInstant());
        }
        return Collections.max(times);
    }

    public FillingRecord record() throws IOException {
        try {
            return FillingRecord.read(WholeFile.LIST.bytes(recordFile()));
        } catch (IllegalArgumentException damaged) {
            throw new IntegrityFailed(
                    "'" + recordFile() + "' is damaged, or of a later version: " + damaged.getMessage(), damaged);
        }
    }

    public void save(FillingRecord record) throws IOException {
        write(recordFile(), out -> out.write(record.write()));
    }

    public PageMap map() throws IOException {
        return PageMap.read(path());
    }

    public byte[] encryptedKeys() throws IOException {
        return WholeFile.LIST.bytes(path().resolve(KEYS));
    }

    public FillingTrouble trouble() throws IOException {
        try {
            return FillingTrouble.read(WholeFile.LIST.bytes(path().resolve(TROUBLE)));
        } catch (NoSuchFileException | IllegalArgumentException unknown) {
            return FillingTrouble.NONE;
        }
    }

    public void save(FillingTrouble trouble) throws IOException {
        write(path().resolve(TROUBLE), out -> out.write(trouble.write()));
    }

    /** Returns the number of the process that serves this filling; empty if none does. */
    public OptionalLong process() throws IOException {
        // Java refuses a second lock on the same file within one process.
        synchronized (FillingDirectory.class) {
            try (FileChannel file = FileChannel.open(path().resolve(LOCK), StandardOpenOption.READ);
                    FileLock free = file.tryLock(0, Long.MAX_VALUE, /* shared= */ true)) {
                if (free != null) {
                    return OptionalLong.empty();
                }
                String number = WholeFile.LIST.text(path().resolve(LOCK)).strip();
                return OptionalLong.of(number.matches("[0-9]{1,10}") ? Long.parseLong(number) : 0);
            } catch (NoSuchFileException never) {
                return OptionalLong.empty();
            }
        }
    }

    /** Returns the file system that has this number. In another container, the number may be that of any process. */
    public static Optional<ProcessHandle> fileSystem(long process) {
        return ProcessHandle.of(process)
                .filter(found -> found.info().command().orElse("").contains(PROGRAM));
    }

    interface Content {
        void writeTo(OutputStream out) throws IOException;
    }

    /** Replaces a file in one step, durably. */
    static void write(Path file, Content content) throws IOException {
        Path temporary = file.resolveSibling(file.getFileName() + ".new");
        try (FileChannel channel = FileChannel.open(
                temporary,
                Set.of(StandardOpenOption.CREATE, StandardOpenOption.TRUNCATE_EXISTING, StandardOpenOption.WRITE),
                PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")))) {
            OutputStream out = new BufferedOutputStream(Channels.newOutputStream(channel), 1 << 16);
            content.writeTo(out);
            out.flush();
            channel.force(true);
        }
        Files.move(temporary, file, StandardCopyOption.ATOMIC_MOVE);
        DurableFile.syncDirectoryOf(file);
    }
}
