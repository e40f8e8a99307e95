package io.tidemark.pipeline.keys;

import io.tidemark.pipeline.base.event.Event;
import io.tidemark.pipeline.base.event.EventKind;
import io.tidemark.pipeline.base.event.EventLog;
import io.tidemark.pipeline.repository.catalog.AdmissionMemory;
import io.tidemark.pipeline.repository.catalog.CaptureMemory;
import io.tidemark.pipeline.repository.catalog.RepositoryMarker;
import io.tidemark.pipeline.repository.catalog.layout.CatalogName;
import io.tidemark.pipeline.repository.catalog.layout.Node;
import io.tidemark.pipeline.repository.catalog.layout.SystemIdentifier;
import io.tidemark.pipeline.repository.stage.DigestStage;
import io.tidemark.sinks.local.FileOwner;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryStream;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.time.Instant;
import java.util.HexFormat;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Scheduler;

/**
 * Keeps everything that this host remembers as empty files in one directory. Making a file is one atomic step. So several
 * processes can do it at once, and a killed process leaves nothing half written.
 * <ul>
 * <li>{@code <cluster uuid>-<digest of the repository's place>.<generation>}: the highest number counts. The file's time is
 * that of the last listing.
 * <li>{@code <repository id>.system.<system identifier>}: the repository accepts WAL of this server.
 * <li>{@code <repository id>.<name of the capture, with dots for slashes>}: this capture of key files was there at the file's time.
 * <li>{@code away.<system identifier>.<node>}: the principal key is out of reach since the file's time.
 * <li>{@code away-<digest of the repository's place>.<number of failures>}: the repository failed last at the file's time.
 * <li>{@code mark-<digest of a subject>}: one of the {@link TimeMarks}.
 * </ul>
 */
public final class MemoryDirectory
        implements GenerationMemory, AdmissionMemory, CaptureMemory, OutageMemory, RepositoryOutages, TimeMarks {
    private static final long LISTING_COUNTS_MILLIS = TimeUnit.HOURS.toMillis(LISTING_COUNTS_HOURS);

    private final Path directory;
    private final Scheduler files;
    private final EventLog events;

    /**
     * @param directory created when there is something to remember, and only for its owner
     * @param files also gives the time
     * @param events receives the reason if something cannot be remembered or read
     */
    public MemoryDirectory(Path directory, Scheduler files, EventLog events) {
        this.directory = directory;
        this.files = files;
        this.events = events;
    }

    @Override
    public Mono<Recollection> recall(String cluster, String location) {
        return Mono.fromCallable(() -> read(key(cluster, location))).subscribeOn(files);
    }

    @Override
    public Mono<Void> remember(String cluster, String location, int generation) {
        return Mono.<Void>fromRunnable(() -> write(key(cluster, location), generation))
                .subscribeOn(files);
    }

    @Override
    public Mono<Boolean> knows(RepositoryMarker root, SystemIdentifier system) {
        return Mono.fromCallable(() -> Files.exists(admission(root, system), LinkOption.NOFOLLOW_LINKS))
                .subscribeOn(files);
    }

    @Override
    public Mono<Void> remember(RepositoryMarker root, SystemIdentifier system) {
        return Mono.<Void>fromRunnable(() -> make(admission(root, system), KeysEvent.SAVING_NOT_WRITTEN))
                .subscribeOn(files);
    }

    @Override
    public Mono<Boolean> knows(RepositoryMarker root, CatalogName capture) {
        return Mono.fromCallable(() -> isYoung(capture(root, capture), TimeUnit.HOURS.toMillis(1)))
                .subscribeOn(files);
    }

    @Override
    public Mono<Void> remember(RepositoryMarker root, CatalogName capture) {
        return Mono.<Void>fromRunnable(() -> {
                    Path file = capture(root, capture);
                    if (make(file, KeysEvent.SAVING_NOT_WRITTEN)) {
                        forgetOthers(file);
                    }
                })
                .subscribeOn(files);
    }

    @Override
    public Mono<Boolean> isAway(SystemIdentifier system, Node node) {
        return Mono.fromCallable(() -> isAway(away(system, node))).subscribeOn(files);
    }

    @Override
    public Mono<Void> wentAway(SystemIdentifier system, Node node) {
        return Mono.<Void>fromRunnable(() -> {
                    if (!isAway(away(system, node))) {
                        make(away(system, node), KeysEvent.SAVING_NOT_WRITTEN);
                    }
                })
                .subscribeOn(files);
    }

    @Override
    public Mono<Void> cameBack(SystemIdentifier system, Node node) {
        return Mono.<Void>fromRunnable(() -> {
                    try {
                        Files.deleteIfExists(away(system, node));
                    } catch (IOException | RuntimeException left) {
                        // The file loses its effect after a minute.
                    }
                })
                .subscribeOn(files);
    }

    @Override
    public Mono<Instant> pausedUntil(String place) {
        String key = key("away", place);
        return Mono.defer(() -> Mono.justOrEmpty(pauseEnd(key, highest(key)))).subscribeOn(files);
    }

    @Override
    public Mono<Instant> failed(String place) {
        String key = key("away", place);
        return Mono.defer(() -> {
                    int before = highest(key);
                    Optional<Instant> known = pauseEnd(key, before);
                    if (known.isPresent()) {
                        return Mono.just(known.get());
                    }
                    int now = Math.min(before, MOST_DOUBLINGS) + 1;
                    write(key, now, KeysEvent.OUTAGE_NOT_WRITTEN);
                    return Mono.justOrEmpty(pauseEnd(key, now));
                })
                .subscribeOn(files);
    }

    @Override
    public Mono<Boolean> answered(String place) {
        String key = key("away", place);
        return Mono.fromCallable(() -> forget(key, highest(key))).subscribeOn(files);
    }

    @Override
    public Optional<Instant> markedAt(String subject) {
        try {
            return Optional.of(Files.getLastModifiedTime(markOf(subject)).toInstant());
        } catch (IOException | RuntimeException none) {
            return Optional.empty();
        }
    }

    @Override
    public boolean mark(String subject) {
        return make(markOf(subject), KeysEvent.SAVING_NOT_WRITTEN);
    }

    private Path markOf(String subject) {
        return directory.resolve(key("mark", subject));
    }

    private Optional<Instant> pauseEnd(String key, int failures) {
        Duration pause = Duration.ofMillis(FIRST_PAUSE.toMillis() << Math.max(0, failures - 1));
        if (failures == 0 || !isYoung(file(key, failures), pause.toMillis())) {
            return Optional.empty();
        }
        try {
            return Optional.of(
                    Files.getLastModifiedTime(file(key, failures)).toInstant().plus(pause));
        } catch (IOException | RuntimeException forgotten) {
            return Optional.empty();
        }
    }

    /** Returns whether there was a file and it was deleted. */
    private boolean forget(String key, int failures) {
        try {
            return failures > 0 && Files.deleteIfExists(file(key, failures));
        } catch (IOException | RuntimeException left) {
            // The repository is tried again when its pause ends.
            return false;
        }
    }

    private boolean isAway(Path file) {
        return isYoung(file, TimeUnit.SECONDS.toMillis(COUNTS_SECONDS));
    }

    private Path away(SystemIdentifier system, Node node) {
        return directory.resolve("away." + system + "." + node);
    }

    private Path capture(RepositoryMarker root, CatalogName capture) {
        return directory.resolve(
                root.repository() + "." + capture.objectName().value().replace('/', '.'));
    }

    /** Makes archive-push look for the captures in a repository again. Blocks. */
    public void forgetCaptures(RepositoryMarker root) {
        forgetAllBut("", root.repository() + ".*.tde");
    }

    private void forgetOthers(Path file) {
        String name = file.getFileName().toString();
        forgetAllBut(name, name.substring(0, name.lastIndexOf('.') + 1));
    }

    private void forgetAllBut(String name, String prefix) {
        try (DirectoryStream<Path> found = Files.newDirectoryStream(directory, prefix + "*")) {
            for (Path other : found) {
                if (!other.getFileName().toString().equals(name)) {
                    Files.deleteIfExists(other);
                }
            }
        } catch (IOException | RuntimeException left) {
            // An old file that remains does no harm.
        }
    }

    private Recollection read(String key) {
        int highest = highest(key);
        return new Recollection(highest, highest > 0 && isYoung(file(key, highest), LISTING_COUNTS_MILLIS));
    }

    private int highest(String key) {
        int highest = 0;
        try (DirectoryStream<Path> found = Files.newDirectoryStream(directory, key + ".*")) {
            for (Path file : found) {
                String number = file.getFileName().toString().substring(key.length() + 1);
                if (number.matches("[0-9]{8}")) {
                    highest = Math.max(highest, Integer.parseInt(number));
                }
            }
        } catch (NoSuchFileException nothingRememberedYet) {
            return 0;
        } catch (IOException | RuntimeException unreadable) {
            events.report(Event.of(KeysEvent.MEMORY_NOT_READ)
                    .with("directory", directory)
                    .with("error", unreadable));
        }
        return highest;
    }

    /**
     * Returns whether this host has used a keyset of any cluster at that place. Blocks. Returns false if the directory cannot
     * be read.
     */
    public boolean hasUsed(String location) {
        String digest = key("", location);
        try (DirectoryStream<Path> found = Files.newDirectoryStream(directory, "*" + digest + ".*")) {
            for (Path file : found) {
                if (!file.getFileName().toString().startsWith("away")) {
                    return true;
                }
            }
            return false;
        } catch (IOException | RuntimeException unknown) {
            return false;
        }
    }

    private boolean isYoung(Path file, long millis) {
        try {
            long age = now() - Files.getLastModifiedTime(file).toMillis();
            // A time in the future proves nothing, because the clock was changed.
            return age >= 0 && age < millis;
        } catch (IOException | RuntimeException gone) {
            return false;
        }
    }

    private long now() {
        return files.now(TimeUnit.MILLISECONDS);
    }

    private void write(String key, int generation) {
        // There is no generation below the first, so only the saved listing is lost.
        write(key, generation, generation > 1 ? KeysEvent.MEMORY_NOT_WRITTEN : KeysEvent.SAVING_NOT_WRITTEN);
    }

    private void write(String key, int generation, EventKind loss) {
        int before = highest(key);
        if (before > generation) {
            return;
        }
        if (make(file(key, generation), loss) && before > 0 && before < generation) {
            try {
                Files.deleteIfExists(file(key, before));
            } catch (IOException | RuntimeException left) {
                // A file with a lower number does no harm.
            }
        }
    }

    /** Makes the file, or sets its time to now. */
    private boolean make(Path file, EventKind loss) {
        try {
            FileOwner.makeDirectories(
                    directory,
                    null,
                    PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
            try {
                Files.createFile(
                        file, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")));
                FileOwner owner = FileOwner.ofNewFilesIn(directory);
                if (owner != null) {
                    owner.take(file);
                }
            } catch (FileAlreadyExistsException another) {
                // The file exists from an earlier call or from another process.
            }
            Files.setLastModifiedTime(file, FileTime.fromMillis(now()));
            return true;
        } catch (IOException | RuntimeException unwritable) {
            events.report(Event.of(loss)
                    .with("file", file.getFileName())
                    .with("directory", directory)
                    .with("error", unwritable));
            return false;
        }
    }

    private static String key(String cluster, String location) {
        byte[] digest = DigestStage.newSha256().digest(location.getBytes(StandardCharsets.UTF_8));
        return cluster + "-" + HexFormat.of().formatHex(digest, 0, 6);
    }

    private Path file(String key, int generation) {
        return directory.resolve(key + String.format(Locale.ROOT, ".%08d", generation));
    }

    private Path admission(RepositoryMarker root, SystemIdentifier system) {
        return directory.resolve(root.repository() + ".system." + system);
    }
}
