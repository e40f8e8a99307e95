package io.tidemark.pipeline.restore.request;

import io.tidemark.pipeline.base.failure.UsageError;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The name of a branch, which the user gives with {@code --branch}. It names a file that only this branch has, such as {@code
 * 000000010000000000000005.3fa9c0d1e2b4a5f6}.
 *
 * @param file the name that PostgreSQL gives to the segment or history file
 * @param digest the first digits of the file's SHA-256 in hexadecimal, or the digest in the name of a rival's object
 */
public record BranchName(String file, String digest) {
    private static final Pattern NAME = Pattern.compile("([0-9A-F]{24}|[0-9A-F]{8}\\.history)\\.([0-9a-f]{8,64})");
    private static final int DIGITS = 16;

    /** @throws UsageError if the text is not a name of a branch */
    public static BranchName parse(String text) {
        Matcher parts = NAME.matcher(text);
        if (!parts.matches()) {
            throw new UsageError(
                    "--branch '" + text + "', expected a WAL file and the beginning of its digest",
                    "restore --dry-run prints the names of the branches, such as 000000010000000000000005.3fa9c0d1e2b4a5f6");
        }
        return new BranchName(parts.group(1), parts.group(2));
    }

    public static BranchName of(String file, String sha256) {
        return new BranchName(file, sha256.substring(0, DIGITS));
    }

    @Override
    public String toString() {
        return file + "." + digest;
    }
}
