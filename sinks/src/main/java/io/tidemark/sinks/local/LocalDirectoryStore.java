package io.tidemark.sinks.local;

import io.netty.buffer.ByteBuf;
import io.tidemark.sinks.ByteRange;
import io.tidemark.sinks.DamagedObject;
import io.tidemark.sinks.DiskSpace;
import io.tidemark.sinks.Leftover;
import io.tidemark.sinks.ObjectBody;
import io.tidemark.sinks.ObjectName;
import io.tidemark.sinks.ObjectStore;
import io.tidemark.sinks.PutOutcome;
import io.tidemark.sinks.StoreCapabilities;
import io.tidemark.sinks.StoreUnsuitable;
import io.tidemark.sinks.StoredObject;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.security.SecureRandom;
import java.time.Instant;
import java.util.Collection;
import java.util.HexFormat;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.publisher.SynchronousSink;
import reactor.core.scheduler.Scheduler;

/**
 * Stores objects in a directory, each as a file of its name. A put writes {@code .tmp/<random>}, synchronises this file, links
 * it to the object's name and synchronises the directories. So a crash leaves nothing behind but files in {@code .tmp/}. Files
 * have mode 0600, directories 0700.
 *
 * <p>All file I/O runs on the given scheduler, in short steps that never wait for a subscriber. Any number of stores, in any
 * number of processes, may use one root at the same time.
 *
 * <p>Source: docs/FORMAT.md.
 */
public final class LocalDirectoryStore implements ObjectStore {
    private static final StoreCapabilities CAPABILITIES =
            new StoreCapabilities(StoreCapabilities.Durability.FSYNC, 8, Long.MAX_VALUE);
    private static final Path MOUNT_TABLE = Path.of("/proc/self/mounts");

    /** How many entries of a directory a listing keeps in memory at a time. They take about 1 MiB. */
    static final int PAGE_ENTRIES = 4096;

    private final Root root;
    private final Scheduler files;
    private final SecureRandom random;
    private final DirectoryProbe probe;
    private final int pageEntries;

    // True once the mount was found suitable. Two threads may both find it false; then the check runs twice, which does
    // no harm.
    private volatile boolean mountChecked;

    LocalDirectoryStore(Path path, Scheduler files, SecureRandom random, Path mountTable, int pageEntries) {
        this.root = new Root(path);
        this.files = files;
        this.random = random;
        this.probe = new DirectoryProbe(root, mountTable);
        this.pageEntries = pageEntries;
    }

    /**
     * Opens a store whose root {@link #create} has made, without I/O. If the root is missing, now or later because its mount
     * has gone away, each call fails with {@link io.tidemark.sinks.StoreUnavailable}. The root is never created here.
     *
     * @param path the directory that contains {@code tidemark.json}: {@code <directory>/<cluster>}
     * @param files runs all file I/O; its threads may block
     * @param random makes the names of temporary files
     */
    public static LocalDirectoryStore open(Path path, Scheduler files, SecureRandom random) {
        return new LocalDirectoryStore(path, files, random, MOUNT_TABLE, PAGE_ENTRIES);
    }

    /**
     * Creates the root and missing directories above it, and tests whether the file system can do what a store needs. Only
     * {@code init} calls this. An existing root is not changed.
     *
     * @param served the data directory that will be archived there, or null. If root calls this, new directories go to the
     *     owner of the data directory; if that is missing or root's own, to the owner of the directory in which they are
     *     created
     * @return the store; fails with {@link StoreUnsuitable} if the file system can neither link nor rename without replacing,
     *     if it cannot synchronise directories, or if its mount may lose writes
     */
    public static Mono<LocalDirectoryStore> create(
            Path path, @Nullable Path served, Scheduler files, SecureRandom random) {
        return create(new LocalDirectoryStore(path, files, random, MOUNT_TABLE, PAGE_ENTRIES), served);
    }

    static Mono<LocalDirectoryStore> create(LocalDirectoryStore store, @Nullable Path served) {
        return Mono.fromSupplier(() -> {
                    store.makeRoot(served);
                    store.probe.mount();
                    store.probe.links(store.randomName());
                    return store;
                })
                .subscribeOn(store.files);
    }

    @Override
    public Mono<PutOutcome> putIfAbsent(ObjectName name, ObjectBody body) {
        Mono<PutOutcome> put = Mono.defer(() -> Put.of(files, new PendingFile(root, randomName(), name), body));
        return Mono.defer(() -> mountChecked ? put : mountCheck().then(put));
    }

    @Override
    public Flux<ByteBuf> get(ObjectName name) {
        return read(() -> new Reading(root, name, null));
    }

    @Override
    public Flux<ByteBuf> get(ObjectName name, ByteRange range) {
        return read(() -> new Reading(root, name, range));
    }

    @Override
    public Mono<StoredObject> stat(ObjectName name) {
        return Mono.fromSupplier(() -> statOf(name)).subscribeOn(files).flatMap(Mono::justOrEmpty);
    }

    @Override
    public Flux<StoredObject> list(String prefix) {
        return list(prefix, "");
    }

    @Override
    public Flux<StoredObject> list(String prefix, String after) {
        return Flux.<StoredObject, Listing>generate(() -> new Listing(prefix, after), (listing, sink) -> {
                    listing.next(sink);
                    return listing;
                })
                .skipWhile(found -> found.name().value().compareTo(after) <= 0)
                .subscribeOn(files);
    }

    @Override
    public Mono<Void> delete(ObjectName name) {
        return FileWork.<Root, Void>of(
                        files,
                        () -> root,
                        (subject, steps) ->
                                Mono.<Void>fromRunnable(() -> remove(name)).subscribeOn(steps),
                        subject -> {})
                .then();
    }

    @Override
    public Flux<Leftover> leftovers() {
        return Flux.<Leftover, Leftovers>generate(
                        () -> new Leftovers(root),
                        (temporary, sink) -> {
                            temporary.next(sink);
                            return temporary;
                        },
                        Leftovers::close)
                .subscribeOn(files);
    }

    @Override
    public Mono<Void> discard(Leftover leftover) {
        return Mono.<Void>fromRunnable(() -> Leftovers.remove(root, leftover)).subscribeOn(files);
    }

    /** Does nothing, because files cannot be locked against deletion. */
    @Override
    public Mono<Void> retain(ObjectName name, Instant until) {
        return Mono.empty();
    }

    @Override
    public Mono<DiskSpace> space() {
        return Mono.fromSupplier(() -> {
                    File directory = root.path().toFile();
                    return new DiskSpace(directory.getUsableSpace(), directory.getTotalSpace());
                })
                .filter(space -> space.totalBytes() > 0)
                .subscribeOn(files);
    }

    @Override
    public StoreCapabilities capabilities() {
        return CAPABILITIES;
    }

    @Override
    public String location() {
        return root.path().toString();
    }

    @Override
    public String toString() {
        return "LocalDirectoryStore[" + root.path() + "]";
    }

    private Flux<ByteBuf> read(Supplier<Reading> reading) {
        return FileWork.of(
                files,
                reading,
                (opened, steps) -> Flux.<ByteBuf>generate(opened::next).subscribeOn(steps),
                Reading::close);
    }

    private Mono<Void> mountCheck() {
        return Mono.<Void>fromRunnable(() -> {
                    root.identity();
                    probe.mount();
                    mountChecked = true;
                })
                .subscribeOn(files);
    }

    private Optional<StoredObject> statOf(ObjectName name) {
        Object identity = root.identity();
        try {
            Optional<BasicFileAttributes> found = root.attributesOf(name);
            if (found.isEmpty()) {
                root.requireSame(identity);
                return Optional.empty();
            }
            BasicFileAttributes attributes = found.get();
            if (!attributes.isRegularFile()) {
                throw new DamagedObject("stat " + root.file(name) + ": it is not a regular file", null);
            }
            return Optional.of(new StoredObject(
                    name, attributes.size(), attributes.lastModifiedTime().toInstant()));
        } catch (IOException e) {
            throw FileFailure.of("stat", root.file(name), e);
        }
    }

    private void remove(ObjectName name) {
        Object identity = root.identity();
        Path file = root.file(name);
        try {
            Optional<BasicFileAttributes> found = root.attributesOf(name);
            if (found.isEmpty()) {
                root.requireSame(identity);
                return;
            }
            if (found.get().isDirectory()) {
                throw new DamagedObject("delete " + file + ": it is a directory", null);
            }
            Files.deleteIfExists(file);
        } catch (NoSuchFileException e) {
            root.requireSame(identity);
            return;
        } catch (IOException e) {
            throw FileFailure.of("delete", file, e);
        }
        Path directory = file.getParent();
        Root.synchronise(directory == null ? root.path() : directory);
    }

    private void makeRoot(@Nullable Path served) {
        Collection<Path> made;
        try {
            made = FileOwner.makeDirectories(root.path(), served, Root.DIRECTORY_MODE);
        } catch (IOException e) {
            throw FileFailure.of("create", root.path(), e);
        }
        if (!Files.isDirectory(root.path())) {
            throw new StoreUnsuitable("create " + root.path() + ": it exists and is not a directory", null);
        }
        for (Path directory : made) {
            Path above = directory.getParent();
            if (above != null) {
                Root.synchronise(above);
            }
        }
    }

    private String randomName() {
        byte[] bytes = new byte[16];
        random.nextBytes(bytes);
        return HexFormat.of().formatHex(bytes);
    }

    /** The state of one listing. It reads the first directory when the first object is requested, on the file scheduler. */
    private final class Listing {
        private final String prefix;
        private final String after;
        private @Nullable SortedWalk walk;

        Listing(String prefix, String after) {
            this.prefix = prefix;
            this.after = after;
        }

        void next(SynchronousSink<StoredObject> sink) {
            try {
                if (walk == null) {
                    walk = SortedWalk.of(root, prefix, after, pageEntries);
                }
                StoredObject object = walk.next();
                if (object == null) {
                    sink.complete();
                } else {
                    sink.next(object);
                }
            } catch (IOException e) {
                throw FileFailure.of("list", root.path(), e);
            }
        }
    }
}
