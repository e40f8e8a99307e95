package io.tidemark.pipeline.repository.catalog.layout;

import io.tidemark.crypto.postgres.TimelineId;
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
    public static BranchName parse(String option, String text) {
        Matcher parts = NAME.matcher(text);
        if (!parts.matches()) {
            throw new UsageError(
                    option + " '" + text + "', expected a WAL file and the beginning of its digest",
                    "`tidemark check` and restore --dry-run print the names of the branches, such as 000000010000000000000005.3fa9c0d1e2b4a5f6");
        }
        return new BranchName(parts.group(1), parts.group(2));
    }

    public static BranchName of(String file, String sha256) {
        return new BranchName(file, sha256.substring(0, DIGITS));
    }

    public TimelineId timeline() {
        return TimelineId.parse(file.substring(0, 8));
    }

    /** Whether this names a content of its file. */
    public boolean fits(String sha256) {
        return sha256.startsWith(digest);
    }

    @Override
    public String toString() {
        return file + "." + digest;
    }
}
