package io.tidemark.pipeline.setup.keys;

import static java.util.Objects.requireNonNull;

import io.tidemark.pipeline.base.failure.RefusedForSafety;
import io.tidemark.pipeline.base.failure.StoreFailed;
import io.tidemark.pipeline.base.failure.SystemWords;
import io.tidemark.pipeline.base.failure.UsageError;
import io.tidemark.pipeline.base.host.Installation;
import io.tidemark.pipeline.base.host.ShellWord;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;

/** Checks that {@code setup} may write into a directory, and says how to get one. Blocks. */
public final class WritablePlace {
    private WritablePlace() {}

    /** Fails unless this user may make files in a directory, or may make the directory. */
    public static void require(Path directory) {
        Path existing = existing(directory);
        if (!Files.isDirectory(existing) || !Files.isWritable(existing)) {
            String user = System.getProperty("user.name");
            throw new UsageError("user " + user + " may not write to " + directory, hint(directory, user));
        }
    }

    static void requireForRecoveryKey(Path key) {
        require(requireNonNull(key.getParent()));
        if (Files.exists(key)) {
            throw new RefusedForSafety(
                    key + " exists, and a recovery key is never overwritten",
                    "name another file with --recovery-key. To use that key, name its public half with --recovery-public-key");
        }
    }

    /** Makes a directory that only this user can read, unless it exists. */
    public static void makeDirectory(Path directory) {
        try {
            if (!Files.isDirectory(directory)) {
                Files.createDirectories(
                        directory, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
            }
        } catch (IOException e) {
            throw new StoreFailed("cannot make " + directory + ": " + SystemWords.of(e), e);
        }
    }

    static String hint(Path directory, String user) {
        Path existing = existing(directory);
        if (!Files.isDirectory(existing)) {
            return existing + " is not a directory: name another place";
        }
        String install = "sudo install -d -m 0700 -o " + ShellWord.of(user) + " ";
        if (!existing.equals(directory)) {
            return install + ShellWord.of(directory.toString());
        }
        return Installation.mayServeOthers(directory)
                ? "name a directory that only Tidemark uses. For example, make this one: " + install
                        + ShellWord.of(directory.resolve(Installation.OWN_DIRECTORY))
                : "sudo chown " + ShellWord.of(user) + " " + ShellWord.of(directory);
    }

    /** Resolves the links in that part of a path which exists. */
    static Path withoutLinks(Path path) {
        Path existing = existing(path);
        try {
            return existing.toRealPath().resolve(existing.relativize(path));
        } catch (IOException unreadable) {
            return path;
        }
    }

    private static Path existing(Path path) {
        Path parent = path.getParent();
        return parent == null || Files.exists(path) ? path : existing(parent);
    }
}
