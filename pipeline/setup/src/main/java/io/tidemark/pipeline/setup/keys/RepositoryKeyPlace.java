package io.tidemark.pipeline.setup.keys;

import static java.util.Objects.requireNonNull;

import io.tidemark.pipeline.base.failure.StoreFailed;
import io.tidemark.pipeline.base.failure.SystemWords;
import io.tidemark.pipeline.keys.ConfiguredKeys;
import io.tidemark.pipeline.keys.tde.KeyServerOfPgTde;
import io.tidemark.pipeline.runtime.cluster.DataDirectorySystem;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.IntStream;

/** Where {@code setup} or {@code keys move} keeps a repository key. */
public sealed interface RepositoryKeyPlace {
    String provider();

    /** Returns the words for the plan. Blocks. */
    String described();

    /** Returns the settings of the provider, given those that a configuration has now. */
    Map<String, String> settings(Map<String, String> present);

    /** Returns the fields of its item in {@code keys.recipients}. */
    Map<String, String> recipient();

    /**
     * Makes the key unless it exists. Blocks.
     *
     * @param keys of a configuration with this provider
     */
    void create(Supplier<ConfiguredKeys> keys, SecureRandom random);

    /**
     * Returns a name for a new repository key. Other sites may use the same server, so it has the system identifier. A run that follows an
     * interrupted one gets the same name.
     *
     * @param isTaken whether a name is that of an earlier repository key
     */
    static String nameAtAServer(String cluster, Path data, Predicate<String> isTaken) {
        String first = "tidemark-" + cluster
                + DataDirectorySystem.read(data).map(system -> "-" + system).orElse("");
        return IntStream.iterate(1, i -> i + 1)
                .mapToObj(i -> i == 1 ? first : first + "-" + i)
                .filter(isTaken.negate())
                .findFirst()
                .orElseThrow();
    }

    record InFile(String provider, Path file) implements RepositoryKeyPlace {
        @Override
        public String described() {
            return file + (Files.exists(file) ? ", which exists" : "");
        }

        @Override
        public Map<String, String> settings(Map<String, String> present) {
            return Map.of("keys.provider." + provider + ".file", file.toString());
        }

        @Override
        public Map<String, String> recipient() {
            return Map.of("provider", provider);
        }

        @Override
        public void create(Supplier<ConfiguredKeys> keys, SecureRandom random) {
            try {
                WritablePlace.makeDirectory(requireNonNull(file.getParent()));
                KeyFiles.createKeyIfMissing(file, random);
            } catch (IOException e) {
                throw new StoreFailed("cannot write the repository key " + file + ": " + SystemWords.of(e), e);
            }
        }
    }

    record AtServer(KeyServerOfPgTde server, String key) implements RepositoryKeyPlace {
        @Override
        public String provider() {
            return server.provider();
        }

        @Override
        public String described() {
            return "\"" + key + "\" " + server.place() + ", which has pg_tde's keys";
        }

        @Override
        public Map<String, String> settings(Map<String, String> present) {
            return server.following(present);
        }

        @Override
        public Map<String, String> recipient() {
            Map<String, String> fields = new LinkedHashMap<>(Map.of("provider", provider()));
            fields.put("key", key);
            return fields;
        }

        @Override
        public void create(Supplier<ConfiguredKeys> keys, SecureRandom random) {
            server.createKey(keys.get(), key);
        }
    }
}
