package io.tidemark.pipeline.rescue.scratch;

import static io.tidemark.pipeline.base.control.Await.awaitCleanUp;
import static java.util.Objects.requireNonNull;

import io.tidemark.pipeline.base.config.RehearsalRules;
import io.tidemark.pipeline.base.failure.HintedMessage;
import io.tidemark.pipeline.base.failure.RefusedForSafety;
import io.tidemark.pipeline.base.failure.StoreFailed;
import io.tidemark.pipeline.base.failure.SystemWords;
import io.tidemark.pipeline.base.failure.TidemarkException;
import io.tidemark.pipeline.base.failure.UsageError;
import io.tidemark.pipeline.base.host.OwnSession;
import io.tidemark.pipeline.base.host.TemporaryDirectory;
import io.tidemark.pipeline.base.host.lock.LockFile;
import io.tidemark.pipeline.restore.request.KeyChoice;
import io.tidemark.sinks.local.FileOwner;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryStream;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import reactor.core.publisher.Mono;

/**
 * The private directory of a scratch server. Blocks. Three things see to it that neither the server nor its data stay:
 * <ol>
 * <li>A watchdog, a shell script in a session of its own, waits for the end of its standard input. {@link #close} ends that input,
 *     and so does the kernel if this process is killed. The watchdog then stops the server and removes the directory.
 * <li>If the watchdog was killed too, or the machine has crashed, the next {@link #create} does the same for each directory whose
 *     lock nobody holds.
 * <li>PostgreSQL ends by itself when its {@code postmaster.pid} is gone.
 * </ol>
 */
public final class ScratchPlace implements AutoCloseable {
    private static final String PREFIX = TemporaryDirectory.SCRATCH_PREFIX;
    private static final Path ON_A_DISK = Path.of("/var/tmp");
    private static final String LOCK = "lock";
    private static final String KEEP = "keep";
    private static final String PARTIAL = "partial";
    private static final String KEY_RING = "keyring";
    /** A directory gets its lock a moment after it was made. */
    private static final Duration WITHOUT_LOCK = Duration.ofMinutes(10);

    private static final Duration TO_REMOVE = Duration.ofHours(1);
    /** The kernel allows 107 bytes for the path of a socket, of which the rest of its name takes 40. */
    private static final int LONGEST_PARENT = 67;

    private static final long NUMBERS = 100_000_000;
    /** The disk may be that of production, which must never fill up. A small disk keeps a twentieth instead. */
    private static final long RESERVE_BYTES = 1L << 30;

    /** Ends only PostgreSQL's programs that work in the directory, at first as an immediate shutdown does. The lock goes last. */
    private static final String WATCHDOG = """
  trap '' HUP INT QUIT TERM PIPE
  place=$1 round=0 signal=QUIT PATH=$PATH:/usr/bin:/bin
  read -r _
  [ ! -e "$place/keep" ] || exit 0
  while [ "$round" -lt 300 ]; do
      found=''
      for process in /proc/[0-9]*; do
          read -r name <"$process/comm" || continue
          case $name in postgres | postmaster | pg_dump | setsid) ;; *) continue ;; esac
          case $(readlink "$process/cwd") in "$place" | "$place"/*) found=yes; kill -"$signal" "${process#/proc/}" ;; esac
      done
      [ -n "$found" ] || break
      round=$((round + 1))
      [ "$round" -lt 100 ] || signal=KILL
      sleep 0.1
  done
  [ ! -h "$place/keyring" ] || rm -f -- "$(readlink "$place/keyring")"
            [ ! -h "$place/partial" ] || rm -f -- "$(readlink "$place/partial")"
  for _ in 1 2 3 4 5; do
      rm -rf -- "$place/data" "$place/tablespaces" && rm -rf -- "$place" && exit 0
      sleep 1
  done
  exit 1
  """;

    private final Path root;
    private final LockFile lock;
    private final Process watchdog;

    private ScratchPlace(Path root, LockFile lock, Process watchdog) {
        this.root = root;
        this.lock = lock;
        this.watchdog = watchdog;
    }

    /**
     * Removes what earlier runs of this user have left in a directory, and makes a new place there.
     *
     * @param remarks is told what was removed
     */
    public static ScratchPlace create(Path parent, Instant now, Consumer<String> remarks) {
        try {
            Path real = usable(parent);
            sweep(real, now, remarks);
            Path root = make(real, now);
            Process watchdog = watchdog(root);
            // Nobody may find the file before it is locked.
            LockFile lock = LockFile.take(root.resolve("lock.new")).orElseThrow();
            Files.move(root.resolve("lock.new"), root.resolve(LOCK));
            Files.createDirectory(root.resolve("tablespaces"));
            return new ScratchPlace(root, lock, watchdog);
        } catch (IOException e) {
            throw new UsageError(
                    "cannot make a scratch directory in '" + parent + "': " + SystemWords.of(e),
                    "name another place: --scratch DIR",
                    e);
        }
    }

    /** The names of Java's temporary directories would leave too little room for the socket. */
    private static Path make(Path parent, Instant now) throws IOException {
        for (long number = now.toEpochMilli(); ; number++) {
            try {
                return Files.createDirectory(
                        parent.resolve(PREFIX + number % NUMBERS),
                        PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
            } catch (FileAlreadyExistsException taken) {
                // The next number may be free.
            }
        }
    }

    private static Path usable(Path parent) throws IOException {
        Path real = parent.toRealPath();
        String text = real.toString();
        if (text.getBytes(StandardCharsets.UTF_8).length > LONGEST_PARENT
                || text.chars().anyMatch(c -> c == ',' || c == '"' || c < ' ')) {
            throw new UsageError(
                    "the scratch server cannot have its socket below '" + real + "': expected at most " + LONGEST_PARENT
                            + " bytes, without a comma or a double quote",
                    "name another place: --scratch DIR");
        }
        return real;
    }

    private static Process watchdog(Path root) throws IOException {
        return OwnSession.of(List.of("/bin/sh", "-c", WATCHDOG, "tidemark-watchdog", root.toString()))
                .directory(Path.of("/").toFile())
                .redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                .start();
    }

    private static void sweep(Path parent, Instant now, Consumer<String> remarks) throws IOException {
        try (DirectoryStream<Path> places = Files.newDirectoryStream(parent, PREFIX + "[0-9]*")) {
            for (Path place : places) {
                if (isLeftOver(place, now)) {
                    remarks.accept(
                            isRemoved(watchdog(place))
                                    ? "removed " + place + ", which an interrupted run had left"
                                    : "cannot remove " + place + ", which an interrupted run has left");
                }
            }
        }
    }

    private static boolean isLeftOver(Path place, Instant now) {
        try {
            if (!Files.isDirectory(place, LinkOption.NOFOLLOW_LINKS)
                    || !Files.getAttribute(place, "unix:uid", LinkOption.NOFOLLOW_LINKS)
                            .equals(FileOwner.ofThisProcess())
                    || Files.exists(place.resolve(KEEP))) {
                return false;
            }
            if (Files.notExists(place.resolve(LOCK))) {
                return Files.getLastModifiedTime(place)
                        .toInstant()
                        .plus(WITHOUT_LOCK)
                        .isBefore(now);
            }
            return LockFile.holder(place.resolve(LOCK)).isEmpty() && Files.exists(place);
        } catch (IOException gone) {
            return false;
        }
    }

    private static boolean isRemoved(Process watchdog) throws IOException {
        watchdog.getOutputStream().close();
        awaitCleanUp(TO_REMOVE, Mono.fromFuture(watchdog.onExit()));
        return watchdog.exitValue() == 0;
    }

    /** The directory itself, which also has the server's socket. Only its owner can enter it. */
    public Path root() {
        return root;
    }

    public Path data() {
        return root.resolve("data");
    }

    public Path tablespaces() {
        return root.resolve("tablespaces");
    }

    /** Makes a directory for what is downloaded, and returns it. Empty if the disk has less than so many bytes free besides its reserve. */
    public Optional<Path> forDownloads(long bytes) {
        try {
            return Files.getFileStore(root).getUsableSpace() < bytes + RESERVE_BYTES
                    ? Optional.empty()
                    : Optional.of(Files.createDirectory(root.resolve("downloads")));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Fails unless the disk has room for so many more bytes, and for a reserve. */
    public void requireRoom(long bytes) {
        requireRoom(requireNonNull(root.getParent()), bytes);
    }

    /** Returns the directory in which places are made. */
    public static Path parent(RehearsalRules rules) {
        return rules.directory() != null
                ? rules.directory()
                : Files.isWritable(ON_A_DISK) ? ON_A_DISK : TemporaryDirectory.writable();
    }

    /** Returns why no copy of this size could be made there now; empty if it could. */
    public static Optional<String> obstacle(Path parent, long bytes) {
        try {
            requireRoom(usable(parent), bytes);
            return Optional.of("'" + parent + "' cannot be written").filter(any -> !Files.isWritable(parent));
        } catch (IOException | UncheckedIOException | TidemarkException failure) {
            return Optional.of(HintedMessage.read(SystemWords.of(failure)).text());
        }
    }

    private static void requireRoom(Path parent, long bytes) {
        try {
            FileStore disk = Files.getFileStore(parent);
            long reserve = Math.min(RESERVE_BYTES, disk.getTotalSpace() / 20);
            long free = disk.getUsableSpace();
            if (free < bytes + reserve) {
                throw new RefusedForSafety(
                        "the disk of '" + parent + "' has " + (free >> 20)
                                + " MiB free, and the scratch copy "
                                + (bytes > 0 ? "needs " + (bytes >> 20) + " MiB and " : "") + "must leave "
                                + (reserve >> 20) + " MiB",
                        "make room, or name a place on another disk: --scratch DIR");
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Names one unfinished file elsewhere that goes with the directory, if it is still there then. */
    void alsoRemove(Path file) throws IOException {
        Files.createSymbolicLink(root.resolve(PARTIAL), file);
    }

    /** Returns a new principal key for the copy. It exists only in memory, and goes with the directory. */
    public KeyChoice.Named throwAwayKey(SecureRandom random) {
        return ThrowAwayKey.create(root.resolve(KEY_RING), ThrowAwayKey.places(), random);
    }

    /** Returns the files outside of the directory that belong to it. */
    public List<Path> filesElsewhere() {
        try {
            Path link = root.resolve(KEY_RING);
            return Files.isSymbolicLink(link) ? List.of(Files.readSymbolicLink(link)) : List.of();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** From now on nothing removes the directory or stops its server. */
    public void keep() {
        try {
            Files.write(root.resolve(KEEP), new byte[0]);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Stops the server and removes the directory, unless it is kept. */
    @Override
    public void close() {
        try (lock) {
            // Somebody may have killed the first watchdog.
            if (!isRemoved(watchdog) && !isRemoved(watchdog(root))) {
                throw new StoreFailed(
                        "cannot remove the scratch directory " + root,
                        "remove it yourself: it has a copy of the cluster");
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
