package io.tidemark.pipeline.base.config;

import io.tidemark.kmip.text.SecretText;
import io.tidemark.kmip.text.UnusableFile;
import io.tidemark.pipeline.base.config.declaration.SettingType;
import io.tidemark.pipeline.base.failure.KeysFailed;
import io.tidemark.pipeline.base.secret.KeyLikeText;
import java.nio.charset.StandardCharsets;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Says where a secret is: {@code file:/absolute/path} or {@code env:NAME}. The secret itself is never written into a setting.
 */
public sealed interface SecretReference {
    /** Completes error messages that begin with "expected". */
    String EXPECTED = "file:/absolute/path or env:NAME";

    /** The longest secret, in bytes. */
    int MOST_BYTES = 4096;

    /** A file that nobody else can read, with the secret on its only line. */
    record OfFile(Path path) implements SecretReference {}

    /** An environment variable of the process. */
    record OfEnvironment(String name) implements SecretReference {}

    /** The type of a setting that says where a secret is. */
    record Text() implements SettingType<SecretReference> {
        @Override
        public Optional<SecretReference> parse(String text) {
            return SecretReference.parse(text);
        }

        @Override
        public String expected() {
            return SecretReference.EXPECTED;
        }
    }

    static Optional<SecretReference> parse(String text) {
        try {
            if (text.startsWith("file:") && Path.of(text.substring(5)).isAbsolute()) {
                return Optional.of(new OfFile(Path.of(text.substring(5))));
            }
        } catch (InvalidPathException refused) {
            return Optional.empty();
        }
        return text.startsWith("env:") && text.length() > 4
                ? Optional.of(new OfEnvironment(text.substring(4)))
                : Optional.empty();
    }

    /**
     * Returns the secret. The caller owns the array and must wipe it. Blocks if the secret is in a file.
     *
     * @param what the secret's name in messages, for example {@code passphrase}
     * @throws KeysFailed if there is no secret, or more than one line
     */
    default char[] read(String what, Map<String, String> environment) {
        List<char[]> lines = lines(what, environment);
        if (lines.size() != 1) {
            lines.forEach(line -> Arrays.fill(line, '\0'));
            throw new KeysFailed(
                    described(what) + " has " + lines.size() + " non-empty lines, but only one is expected: the "
                            + what,
                    "put nothing else there");
        }
        return lines.get(0);
    }

    /** Returns all lines that are not blank, at least one, as {@link SecretText} reads them. The caller must wipe them. */
    default List<char[]> lines(String what, Map<String, String> environment) {
        byte[] content = content(what, environment);
        try {
            List<char[]> lines = SecretText.lines(content);
            if (lines.isEmpty()) {
                throw new KeysFailed(described(what) + " is empty");
            }
            return lines;
        } catch (UnusableFile refused) {
            throw new KeysFailed(described(what) + ": " + refused.getMessage(), refused.hint(), refused);
        } finally {
            Arrays.fill(content, (byte) 0);
        }
    }

    /** Returns the content, unchanged. The caller must wipe it. Blocks if the secret is in a file. */
    default byte[] content(String what, Map<String, String> environment) {
        if (this instanceof OfFile file) {
            return PrivateFile.read(what + " file", file.path(), MOST_BYTES);
        }
        String variable = ((OfEnvironment) this).name();
        String value = environment.get(variable);
        if (value == null || value.isEmpty()) {
            throw new KeysFailed(what + ": the environment has no variable " + KeyLikeText.hidden(variable));
        }
        return value.getBytes(StandardCharsets.UTF_8);
    }

    /** Returns a description for messages, for example {@code passphrase file /run/safe/passphrase}. */
    default String described(String what) {
        return this instanceof OfFile file
                ? what + " file " + KeyLikeText.shown(file.path())
                : what + ": the variable " + KeyLikeText.hidden(((OfEnvironment) this).name());
    }
}
