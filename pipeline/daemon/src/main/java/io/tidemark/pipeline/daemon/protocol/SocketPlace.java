package io.tidemark.pipeline.daemon.protocol;

import io.tidemark.pipeline.base.config.HostFiles;
import io.tidemark.pipeline.base.failure.UsageError;
import io.tidemark.pipeline.base.file.WholeFile;
import io.tidemark.pipeline.base.host.ShellWord;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The directory with the daemon's socket, its lock, and the time of its last start. The client program finds it by the same
 * rule, which {@code docs/operate/daemon.md} describes. The rule uses the environment and the user database, but not the configuration
 * file, so that the client need not read that.
 */
public record SocketPlace(Path directory) {
    private static final Path RUN = HostFiles.at("/run/tidemark");
    private static final Path USERS = Path.of("/etc/passwd");
    /** Limit in Java; the system itself allows one byte more. */
    private static final int LONGEST_PATH = 106;

    private static final int WRITABLE_BY_OTHERS = 0022;
    private static final int PERMISSIONS = 0777;

    /**
     * Returns every place that the rule can lead to, the valid one first. A daemon may have been started when another place was
     * valid.
     */
    public static List<SocketPlace> allOfThisProcess(Map<String, String> environment) {
        return all(environment, RUN, home(uid()));
    }

    /**
     * @param run directory in which services have their directories, by user number
     * @param home directory of the user; null if it is not known
     */
    static List<SocketPlace> all(Map<String, String> environment, Path run, @Nullable Path home) {
        List<SocketPlace> places = new ArrayList<>(2);
        Path ofService = run.resolve(Integer.toString(uid()));
        if (Files.isDirectory(ofService)) {
            places.add(new SocketPlace(ofService));
        }
        String memory = environment.getOrDefault("TIDEMARK_KEYS__MEMORY", "");
        String state = environment.getOrDefault("XDG_STATE_HOME", "");
        if (memory.startsWith("/")) {
            places.add(new SocketPlace(path(memory)));
        } else if (state.startsWith("/")) {
            places.add(new SocketPlace(path(state).resolve("tidemark")));
        } else if (home != null) {
            places.add(new SocketPlace(home.resolve(".local/state/tidemark")));
        }
        if (places.isEmpty()) {
            throw new UsageError(
                    "there is no place for the daemon's socket: neither " + ofService + " nor a home directory of user "
                            + uid(),
                    "set TIDEMARK_KEYS__MEMORY to a directory of this user, for PostgreSQL as well");
        }
        return places;
    }

    private static Path path(String text) {
        try {
            return Path.of(text);
        } catch (InvalidPathException e) {
            throw new UsageError("the place of the daemon's socket is not a path: " + e.getReason(), e);
        }
    }

    public Path socket() {
        return directory.resolve("daemon.socket");
    }

    /** Returns the file that the daemon holds locked as long as it lives. It says which process that is. */
    public Path lock() {
        return directory.resolve("daemon.lock");
    }

    /** Returns the file whose time says when a command last started a daemon. A daemon that ends normally removes it. */
    public Path lastStart() {
        return directory.resolve("daemon.started");
    }

    /** Makes the directory if it is missing, for this user only. Blocks. */
    public void make() {
        int length = socket().toString().getBytes(StandardCharsets.UTF_8).length;
        if (length > LONGEST_PATH) {
            throw new UsageError(
                    "the path of the daemon's socket, " + socket() + ", has " + length + " bytes; " + LONGEST_PATH
                            + " are possible",
                    "set TIDEMARK_KEYS__MEMORY to a directory with a shorter name, for PostgreSQL as well");
        }
        try {
            Files.createDirectories(
                    directory, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
        } catch (IOException e) {
            throw new UsageError(
                    "cannot make the directory of the daemon's socket, " + directory + ": " + e,
                    "let this user write there, or set TIDEMARK_KEYS__MEMORY to a directory that this user owns, for PostgreSQL as well",
                    e);
        }
        requireOwn();
    }

    /** Throws if another user could have put a socket there. A directory that does not exist is no problem. Blocks. */
    public void requireOwn() {
        try {
            Object owner = Files.getAttribute(directory, "unix:uid");
            int mode = (Integer) Files.getAttribute(directory, "unix:mode");
            if (!owner.equals(uid()) || (mode & WRITABLE_BY_OTHERS) != 0) {
                throw new UsageError(
                        "the directory of the daemon's socket, " + directory + ", belongs to user "
                                + owner
                                + " and has mode " + Integer.toOctalString(mode & PERMISSIONS)
                                + ": it has to be this user's ("
                                + uid() + "), and writable by nobody else",
                        (owner.equals(uid()) ? "" : "chown " + uid() + " " + ShellWord.of(directory) + "; ")
                                + "chmod go-w " + ShellWord.of(directory));
            }
        } catch (NoSuchFileException missing) {
            return;
        } catch (IOException e) {
            throw new UsageError("cannot look at the directory of the daemon's socket, " + directory + ": " + e, e);
        }
    }

    /** Returns the number of the effective user. */
    static int uid() {
        try {
            for (String line : WholeFile.SETTINGS
                    .text(Path.of("/proc/self/status"))
                    .lines()
                    .toList()) {
                if (line.startsWith("Uid:")) {
                    return Integer.parseInt(line.split("\t", -1)[2]);
                }
            }
            throw new UsageError("/proc/self/status does not show which user runs this process");
        } catch (IOException e) {
            throw new UsageError("cannot read /proc/self/status, which shows the user of this process: " + e, e);
        }
    }

    /**
     * Returns the home directory from the user database, as the client program does. Java's {@code user.home} is normally the
     * same, but newer releases prefer $HOME to a short one such as {@code /}.
     */
    private static @Nullable Path home(int uid) {
        try {
            for (String line : WholeFile.SETTINGS.utf8(USERS).lines().toList()) {
                String[] fields = line.split(":", -1);
                if (fields.length > 5 && fields[2].equals(Integer.toString(uid)) && fields[5].startsWith("/")) {
                    return path(fields[5]);
                }
            }
        } catch (IOException unreadable) {
            // The system may keep its users elsewhere.
        }
        String home = System.getProperty("user.home", "");
        return home.startsWith("/") ? path(home) : null;
    }
}
