package io.tidemark.pipeline.setup.keys;

import static java.util.Objects.requireNonNull;

import io.tidemark.pipeline.base.failure.UsageError;
import io.tidemark.pipeline.repository.stage.SmallFile;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.Arrays;
import java.util.Collections;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/** The keys and credentials that {@code setup} puts beside a configuration. The methods that write block. */
public final class KeyFiles {
    /** The provider of a key file, unless a lost host had another name for it. */
    public static final String PROVIDER = "box";

    private static final int KEY_BYTES = 32;

    /** The server's archive_command does not have the variables of the shell, so their values go into files. */
    private static final Map<String, String> OF_BUCKETS =
            Map.of("access-key", "AWS_ACCESS_KEY_ID", "secret-key", "AWS_SECRET_ACCESS_KEY");

    private final Path configuration;
    private final Map<Path, String> credentials = new TreeMap<>();

    public KeyFiles(Path configuration) {
        this.configuration = configuration;
    }

    public Path repositoryKey() {
        return configuration.resolveSibling("box.key");
    }

    public Path publicRecoveryKey() {
        return configuration.resolveSibling("recovery.key.pub");
    }

    /** Takes Amazon's variables for an S3 repository, and returns the settings that name their files. Empty if the shell has none. */
    public Map<String, String> takeBucketCredentials(String repository, Map<String, String> environment) {
        if (!environment.keySet().containsAll(OF_BUCKETS.values())) {
            return Map.of();
        }
        if (environment.containsKey("AWS_SESSION_TOKEN")) {
            throw new UsageError(
                    "the credentials in the environment are temporary, and archiving would stop when they expire",
                    "use the instance's role, a profile, or a key without AWS_SESSION_TOKEN");
        }
        Map<String, String> settings = new TreeMap<>();
        OF_BUCKETS.forEach((setting, variable) -> settings.put(
                "repository." + repository + ".s3." + setting,
                take(repository + "." + setting, String.valueOf(environment.get(variable)))));
        return settings;
    }

    /** Takes a secret for a file of this name, and returns the reference to it. */
    public String take(String name, String secret) {
        Path file = configuration.resolveSibling(name);
        credentials.put(file, secret);
        return "file:" + file;
    }

    public Set<Path> credentialFiles() {
        return Collections.unmodifiableSet(credentials.keySet());
    }

    public void writeCredentials() throws IOException {
        WritablePlace.makeDirectory(requireNonNull(configuration.getParent()));
        for (Map.Entry<Path, String> credential : credentials.entrySet()) {
            // No configuration names these files yet. An earlier run may have failed with a mistyped key.
            Files.deleteIfExists(credential.getKey());
            createIfMissing(credential.getKey(), credential.getValue().getBytes(StandardCharsets.UTF_8));
        }
    }

    public static void createKeyIfMissing(Path file, SecureRandom random) throws IOException {
        byte[] key = new byte[KEY_BYTES];
        try {
            random.nextBytes(key);
            createIfMissing(file, key);
        } finally {
            Arrays.fill(key, (byte) 0);
        }
    }

    public static void createIfMissing(Path file, byte[] content) throws IOException {
        if (!Files.exists(file, LinkOption.NOFOLLOW_LINKS)) {
            SmallFile.createWhole(file, content, "rw-------");
        }
    }
}
