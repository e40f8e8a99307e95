package io.tidemark.pipeline.demo.scratch;

import io.tidemark.pipeline.base.failure.PostgresFailed;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * The operating-system user that runs scratch servers and the commands for them. PostgreSQL refuses to run as root. So if the
 * caller is root, this is an unprivileged user without a login, and {@code setpriv} (package util-linux) switches to it.
 * Otherwise it is the caller.
 *
 * @param uid number of the user and of the group
 * @param prefix the command that switches to this user; empty if it is the caller
 */
public record Account(int uid, List<String> prefix) {
    /** The user {@code nobody} on Debian. It owns no files except those that the demo and the tests give to it. */
    private static final int UNPRIVILEGED = 65_534;

    public Account {
        prefix = List.copyOf(prefix);
    }

    /** Returns the account for work below a directory that the caller has just made. */
    static Account forOwnerOf(Path directory) {
        int caller = ownerOf(directory);
        if (caller != 0) {
            return new Account(caller, List.of());
        }
        String id = Integer.toString(UNPRIVILEGED);
        return new Account(
                UNPRIVILEGED, List.of("setpriv", "--reuid=" + id, "--regid=" + id, "--clear-groups", "--no-new-privs"));
    }

    /** Returns the command line that runs a command as this user. */
    public List<String> command(List<String> command) {
        List<String> all = new ArrayList<>(prefix);
        all.addAll(command);
        return all;
    }

    /** Makes this user the owner of a file or of an empty directory. */
    public void give(Path path) {
        if (prefix.isEmpty()) {
            return;
        }
        try {
            Files.setAttribute(path, "unix:uid", uid, LinkOption.NOFOLLOW_LINKS);
            Files.setAttribute(path, "unix:gid", uid, LinkOption.NOFOLLOW_LINKS);
        } catch (IOException e) {
            throw new PostgresFailed("cannot give " + path + " to user " + uid, e);
        }
    }

    private static int ownerOf(Path path) {
        try {
            return (Integer) Files.getAttribute(path, "unix:uid");
        } catch (IOException e) {
            throw new PostgresFailed("cannot determine the owner of " + path, e);
        }
    }
}
