package io.tidemark.pipeline.base.host;

import io.tidemark.pipeline.base.failure.UsageError;
import io.tidemark.pipeline.base.file.WholeFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;

/** The owner, the group and the mode of a file, and the rules for who may read or write it. */
public record OwnFile(Path path, int owner, int group, int mode) {
    private static final int ROOT = 0;
    private static final int WRITABLE_BY_OTHERS = 0022;
    private static final int OPEN_TO_OTHERS = 0077;
    private static final int OPEN_TO_OTHERS_BUT_READABLE_BY_GROUP = 0037;
    /** The mode with which PostgreSQL opens a data directory to its group, PG_DIR_MODE_GROUP. */
    private static final int DIRECTORY_OF_GROUP = 0050;

    /** Follows links, because the file that is read in the end must be safe. */
    public static OwnFile of(Path path) throws IOException {
        Map<String, Object> attributes = Files.readAttributes(path, "unix:uid,gid,mode");
        return new OwnFile(path, number(attributes, "uid"), number(attributes, "gid"), number(attributes, "mode"));
    }

    private static int number(Map<String, Object> attributes, String name) {
        if (attributes.get(name) instanceof Integer number) {
            return number;
        }
        throw new IllegalStateException("the file system does not know a file's " + name);
    }

    /** Throws unless only root and the calling user can have written the file. */
    public void requireTrusted(String what) {
        requireOwner(what);
        if ((mode & WRITABLE_BY_OTHERS) != 0) {
            throw new UsageError(
                    what + " " + path + " can be written by others (mode " + octal() + ")",
                    "chmod go-w " + ShellWord.of(path));
        }
    }

    /**
     * Throws unless only root and the calling user can read the file. As in PostgreSQL's rule for private keys, the group may
     * read a file that belongs to root.
     */
    public void requirePrivate(String what) {
        requireOwner(what);
        requireClosed(what, owner == ROOT);
    }

    /**
     * Does the same for a file of a PostgreSQL server, which may also belong to the server's user. After {@code initdb -g} the
     * server lets the data directory's group read its files, and pg_tde does so with key rings. That group may then read this
     * file too.
     *
     * @param dataDirectory the server's data directory
     */
    public void requirePrivateToServer(String what, OwnFile dataDirectory) {
        if (owner != dataDirectory.owner) {
            requireOwner(what);
        }
        boolean isOfItsGroup =
                (dataDirectory.mode & DIRECTORY_OF_GROUP) == DIRECTORY_OF_GROUP && group == dataDirectory.group;
        requireClosed(what, owner == ROOT || isOfItsGroup);
    }

    private void requireClosed(String what, boolean toAllButTheGroup) {
        if ((mode & (toAllButTheGroup ? OPEN_TO_OTHERS_BUT_READABLE_BY_GROUP : OPEN_TO_OTHERS)) != 0) {
            throw new UsageError(
                    what + " " + path + " is open to others (mode " + octal() + ")",
                    "chmod " + (toAllButTheGroup ? "u=rw,g=r,o= " : "u=rw,go= ") + ShellWord.of(path));
        }
    }

    private void requireOwner(String what) {
        int caller = caller();
        if (owner != ROOT && owner != caller) {
            throw new UsageError(
                    what + " " + path + " belongs to user " + owner + ", not to root or to the caller, user " + caller);
        }
    }

    private String octal() {
        String digits = Integer.toOctalString(mode & 07777);
        return "0".repeat(Math.max(0, 4 - digits.length())) + digits;
    }

    /**
     * Returns the effective user id, which is the second number of the line {@code Uid:}. The owner of /proc/self would not do:
     * it is root for processes that are not dumpable.
     */
    public static int caller() {
        try {
            for (String line :
                    WholeFile.SMALL.utf8(Path.of("/proc/self/status")).lines().toList()) {
                if (line.startsWith("Uid:")) {
                    int start = line.indexOf('\t', 5) + 1;
                    return Integer.parseInt(line.substring(start, line.indexOf('\t', start)));
                }
            }
            throw new IllegalStateException("/proc/self/status has no line Uid");
        } catch (IOException e) {
            throw new UsageError("the caller's user number cannot be read from /proc/self/status: " + e, e);
        }
    }
}
