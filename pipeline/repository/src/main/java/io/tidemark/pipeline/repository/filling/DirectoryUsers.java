package io.tidemark.pipeline.repository.filling;

import io.tidemark.pipeline.base.file.WholeFile;
import io.tidemark.pipeline.postgres.ServerSigns;
import java.io.IOException;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import java.util.regex.Pattern;

/**
 * Finds the processes that outlive the exchange at the end of a filling, as far as this user may see them. The methods block. Source: proc(5).
 *
 * @param dataDirectory without links
 */
public record DirectoryUsers(Path dataDirectory) {
    private static final Path PROCESSES = Path.of("/proc");
    /** The kernel names a file of a detached mount by its path in that mount. */
    private static final Pattern IN_DETACHED_MOUNT = Pattern.compile("/base/([0-9]+|pgsql_tmp)/.*");
    /** The name of the cluster may come first. The title of a session always goes on with a host and a state. */
    private static final Pattern IO_WORKER = Pattern.compile("postgres: (.*: )?io worker [0-9]+");

    /** @param title as {@code ps} shows it for a process of PostgreSQL; otherwise only the program, because arguments may be secret */
    public record User(long process, String title) {
        public boolean isIoWorker() {
            return IO_WORKER.matcher(title).matches();
        }

        @Override
        public String toString() {
            return "process " + process + " (" + title + ")";
        }
    }

    /**
     * Returns the processes that are reading the list of the data directory. For {@code pg_basebackup}, the server has it open from its first entry to
     * its last. Source: PostgreSQL 18, {@code sendDir} (basebackup.c).
     */
    public List<User> copiers() throws IOException {
        long self = ProcessHandle.current().pid();
        return matching(process -> number(process) != self && hasOpen(process, dataDirectory.toString()::equals));
    }

    /** Returns the server's processes that have opened files through the mount, which is detached now. They fail if {@code tidemark-fs} ends. */
    public List<User> ofDetachedMount() throws IOException {
        return matching(process -> isPostgres(process)
                && ServerSigns.isSame(process.resolve("cwd"), dataDirectory)
                && hasOpen(process, IN_DETACHED_MOUNT.asMatchPredicate()));
    }

    /** Returns the processes of {@code tidemark-fs} that work here. Unlike the lock, this finds them after their files were removed. */
    public List<User> fileSystems() throws IOException {
        Path filling = new FillingDirectory(dataDirectory).path();
        return matching(process -> text(process.resolve("comm")).equals(FillingDirectory.PROGRAM)
                && ServerSigns.isSame(process.resolve("cwd"), filling));
    }

    private static List<User> matching(Predicate<Path> wanted) throws IOException {
        List<User> found = new ArrayList<>();
        try (DirectoryStream<Path> processes = Files.newDirectoryStream(PROCESSES, "[0-9]*")) {
            for (Path process : processes) {
                if (wanted.test(process)) {
                    found.add(
                            new User(number(process), text(process.resolve(isPostgres(process) ? "cmdline" : "comm"))));
                }
            }
        }
        return found;
    }

    private static boolean isPostgres(Path process) {
        return text(process.resolve("comm")).matches("postgres|postmaster");
    }

    private static long number(Path process) {
        return Long.parseLong(String.valueOf(process.getFileName()));
    }

    private static String text(Path file) {
        try {
            return WholeFile.SETTINGS.utf8(file).replace('\0', ' ').strip();
        } catch (IOException endedOrHidden) {
            return "";
        }
    }

    private static boolean hasOpen(Path process, Predicate<String> wanted) {
        try (DirectoryStream<Path> descriptors = Files.newDirectoryStream(process.resolve("fd"))) {
            for (Path descriptor : descriptors) {
                if (wanted.test(target(descriptor))) {
                    return true;
                }
            }
            return false;
        } catch (IOException | DirectoryIteratorException endedOrHidden) {
            return false;
        }
    }

    private static String target(Path descriptor) {
        try {
            return Files.readSymbolicLink(descriptor).toString();
        } catch (IOException closed) {
            return "";
        }
    }
}
