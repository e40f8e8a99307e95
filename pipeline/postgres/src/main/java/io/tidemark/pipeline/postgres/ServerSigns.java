package io.tidemark.pipeline.postgres;

import io.tidemark.pipeline.base.file.WholeFile;
import java.io.IOException;
import java.math.BigInteger;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * Decides whether a data directory is free of a server, before something changes its files. A {@code postmaster.pid} whose
 * process is not visible does not prove that: the server may run in another container, or on another host that shares the disk.
 * Blocks.
 *
 * @param why a sentence for messages; empty if the server has stopped
 */
public record ServerSigns(Verdict verdict, String why) {
    private static final ServerSigns NONE = new ServerSigns(Verdict.STOPPED, "");
    private static final Path PROCESSES = Path.of("/proc");
    /** PID_MAX_LIMIT of Linux. No process on any host has a higher number. */
    private static final long HIGHEST_PID = 4_194_304;

    private static final Set<String> PROGRAMS = Set.of("postgres", "postmaster");
    /** File systems that only one host can have mounted. */
    private static final Set<String> OF_ONE_HOST =
            Set.of("ext2", "ext3", "ext4", "xfs", "btrfs", "zfs", "f2fs", "overlay", "tmpfs");

    public enum Verdict {
        RUNS,
        /** There is a {@code postmaster.pid}, and nothing shows that its server has ended. */
        MAY_RUN,
        STOPPED
    }

    public static ServerSigns in(Path dataDirectory) throws IOException {
        String runs = "a PostgreSQL server runs in '" + dataDirectory + "'";
        for (Map.Entry<Long, Path> process : visibleProcesses().entrySet()) {
            if (isSame(process.getValue(), dataDirectory)) {
                return new ServerSigns(Verdict.RUNS, runs + " (process " + process.getKey() + ")");
            }
        }
        Path file = dataDirectory.resolve(PostmasterPid.NAME);
        if (!Files.exists(file, LinkOption.NOFOLLOW_LINKS)) {
            return NONE;
        }
        PostmasterPid content = PostmasterPid.read(dataDirectory);
        Optional<Long> pid = content.pid();
        OptionalLong attached = pid.isPresent() ? attached(content, pid.get().toString()) : OptionalLong.empty();
        if (attached.orElse(0) > 0) {
            return new ServerSigns(
                    Verdict.RUNS, runs + ": " + attached.getAsLong() + " processes use its shared memory");
        }
        if (attached.isPresent() || pid.orElse(0L) > HIGHEST_PID || isOlderThanBoot(file)) {
            return NONE;
        }
        return new ServerSigns(
                Verdict.MAY_RUN,
                "postmaster.pid says that " + runs
                        + pid.map(number -> " (process " + number + ")").orElse("")
                        + ", and nothing here shows that it has ended: it may run in another container or on another host");
    }

    /** Returns the data directories of the servers that run on this host, as far as this user may see them. */
    public static SortedSet<Path> dataDirectories() throws IOException {
        SortedSet<Path> found = new TreeSet<>();
        for (Path link : visibleProcesses().values()) {
            if (Files.exists(link.resolve("postmaster.pid"))) {
                try {
                    found.add(link.toRealPath());
                } catch (IOException ended) {
                    continue;
                }
            }
        }
        return found;
    }

    /** Returns the data directory of a visible server that has this directory as its {@code pg_wal} or as a tablespace. */
    public static Optional<Path> serverUsing(Path directory) throws IOException {
        for (Path data : visibleProcesses().values()) {
            List<Path> used = new ArrayList<>(List.of(data.resolve("pg_wal")));
            try (Stream<Path> tablespaces = Files.list(data.resolve("pg_tblspc"))) {
                tablespaces.forEach(used::add);
                if (used.stream().anyMatch(one -> isSame(one, directory))) {
                    return Optional.of(Files.readSymbolicLink(data));
                }
            } catch (IOException endedOrHidden) {
                continue;
            }
        }
        return Optional.empty();
    }

    /**
     * Returns a link to the working directory of each process of PostgreSQL, which is its data directory. That includes processes
     * in containers on this host, and sessions that have outlived their postmaster.
     */
    private static SortedMap<Long, Path> visibleProcesses() throws IOException {
        SortedMap<Long, Path> found = new TreeMap<>();
        try (DirectoryStream<Path> processes = Files.newDirectoryStream(PROCESSES, "[0-9]*")) {
            for (Path process : processes) {
                try {
                    if (PROGRAMS.contains(
                            WholeFile.SETTINGS.text(process.resolve("comm")).split("\n", -1)[0])) {
                        found.put(Long.valueOf(process.getFileName().toString()), process.resolve("cwd"));
                    }
                } catch (IOException endedOrHidden) {
                    continue;
                }
            }
        }
        return found;
    }

    /** Whether two paths lead to the same file; false if that cannot be found out. */
    public static boolean isSame(Path one, Path other) {
        try {
            return Files.isSameFile(one, other);
        } catch (IOException endedOrHidden) {
            return false;
        }
    }

    /**
     * Returns how many processes use the shared memory that the file names. It outlives a server that was killed. Empty if it is
     * not visible from here. Source: proc(5), and PostgreSQL 17, {@code PGSharedMemoryIsInUse}.
     */
    private static OptionalLong attached(PostmasterPid pidFile, String pid) throws IOException {
        Path segments = PROCESSES.resolve("sysvipc/shm");
        String[] named = words(pidFile.sharedMemory());
        if (named.length != 2 || !named[0].matches("[0-9]{1,20}") || !Files.isReadable(segments)) {
            return OptionalLong.empty();
        }
        // The kernel prints the key as a signed number of 32 bits.
        String key = Integer.toString(new BigInteger(named[0]).intValue());
        for (String line : WholeFile.SETTINGS.text(segments).lines().toList()) {
            // key, id, rights, size, creator, last user, number of users
            String[] segment = words(line);
            if (segment.length > 6 && segment[0].equals(key) && segment[1].equals(named[1])) {
                long users = Long.parseLong(segment[6]);
                // Key and id can be the same in two containers, so an unused segment counts only if its creator fits
                // too.
                return users > 0 || segment[4].equals(pid) ? OptionalLong.of(users) : OptionalLong.empty();
            }
        }
        return OptionalLong.empty();
    }

    private static String[] words(String line) {
        return line.strip().split("\\s+", -1);
    }

    /** Returns whether the file was written before this kernel started, on a disk that no other host can use now. */
    private static boolean isOlderThanBoot(Path file) throws IOException {
        long written = Files.getLastModifiedTime(file).toInstant().getEpochSecond();
        return OF_ONE_HOST.contains(Files.getFileStore(file).type())
                && WholeFile.SETTINGS
                        .text(PROCESSES.resolve("stat"))
                        .lines()
                        .anyMatch(
                                line -> line.matches("btime [0-9]{1,12}") && written < Long.parseLong(words(line)[1]));
    }
}
