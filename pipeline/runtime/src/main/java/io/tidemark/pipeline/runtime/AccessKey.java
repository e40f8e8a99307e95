package io.tidemark.pipeline.runtime;

import io.tidemark.pipeline.base.config.RepositoryPlace.BucketIdentity;
import io.tidemark.pipeline.base.config.SecretReference;
import io.tidemark.pipeline.base.failure.KeysFailed;
import io.tidemark.sinks.s3.S3Credentials;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/**
 * Reads the identifier and the secret of a bucket's access key, each from its own place. Values that cannot be right are
 * refused before anything is sent to a store: an identifier is sent in the clear, so after an exchange of the two files the
 * secret would be.
 */
final class AccessKey {
    private static final int AWS_SECRET_CHARACTERS = 40;
    private static final int LEAST_ID_CHARACTERS = 16;
    private static final int MOST_ID_CHARACTERS = 24;

    private final Map<String, String> environment;

    AccessKey(Map<String, String> environment) {
        this.environment = environment;
    }

    /** Reads both parts. Blocks if one of them is in a file. */
    S3Credentials.KeyPair read(BucketIdentity.KeyPair places) {
        String id = value("access-key", places.accessKey());
        String secret = value("secret-key", places.secretKey());
        if (isAwsSecret(id) && isAwsId(secret)) {
            throw new KeysFailed(
                    "access-key holds what looks like a secret, and secret-key what looks like the id of an access key",
                    "exchange s3.access-key and s3.secret-key, or their files; nothing was sent");
        }
        return new S3Credentials.KeyPair(id, secret);
    }

    private String value(String what, SecretReference place) {
        List<char[]> lines = place.lines(what, environment);
        try {
            for (char[] line : lines) {
                requireNoneOfAws(place.described(what), line);
            }
            if (lines.size() == 1) {
                return plain(place.described(what), new String(lines.get(0)).strip());
            }
        } finally {
            lines.forEach(line -> Arrays.fill(line, '\0'));
        }
        // The message of this method says how many lines there are.
        return new String(place.read(what, environment));
    }

    /**
     * Refuses lines of {@code ~/.aws/credentials}, of its environment variables, and of the file that the AWS console offers
     * for download.
     */
    private static void requireNoneOfAws(String where, char[] line) {
        String text = new String(line).strip().toLowerCase(Locale.ROOT);
        if (text.startsWith("[") && text.endsWith("]")
                || text.contains("aws_access_key_id")
                || text.contains("aws_secret_access_key")
                || text.startsWith("access key id,")) {
            throw new KeysFailed(
                    where + " has names beside the values, as the files of AWS have",
                    "leave out access-key and secret-key, and name the profile with s3.profile: it is looked for in"
                            + " ~/.aws/credentials, or in the file that AWS_SHARED_CREDENTIALS_FILE names; or put the value"
                            + " alone into a file");
        }
    }

    private static String plain(String where, String value) {
        for (int i = 0; i < value.length(); i++) {
            char one = value.charAt(i);
            if (one <= ' ' || one >= 0x7f) {
                throw new KeysFailed(
                        where + " has a character at position " + (i + 1) + " that no access key has",
                        "copy the value again, without anything around it");
            }
        }
        return value;
    }

    private static boolean isAwsSecret(String value) {
        return value.length() == AWS_SECRET_CHARACTERS
                && value.chars()
                        .allMatch(c -> c >= 'a' && c <= 'z'
                                || c >= 'A' && c <= 'Z'
                                || c >= '0' && c <= '9'
                                || c == '/'
                                || c == '+');
    }

    private static boolean isAwsId(String value) {
        return value.length() >= LEAST_ID_CHARACTERS
                && value.length() <= MOST_ID_CHARACTERS
                && value.chars().allMatch(c -> c >= 'A' && c <= 'Z' || c >= '0' && c <= '9');
    }
}
