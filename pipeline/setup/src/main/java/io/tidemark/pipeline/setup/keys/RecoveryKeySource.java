package io.tidemark.pipeline.setup.keys;

import static io.tidemark.pipeline.base.control.Await.await;

import io.tidemark.crypto.keyset.RecoveryPublicKey;
import io.tidemark.pipeline.base.config.Configuration;
import io.tidemark.pipeline.base.config.RepositoryPlace;
import io.tidemark.pipeline.base.config.RepositorySettings;
import io.tidemark.pipeline.base.failure.RefusedForSafety;
import io.tidemark.pipeline.base.failure.UsageError;
import io.tidemark.pipeline.keys.RecoveryKeyFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import reactor.core.scheduler.Scheduler;

/** Where a new installation gets its recovery key from. The methods block. */
public sealed interface RecoveryKeySource {
    /** Returns the words for the plan. */
    String described();

    /** Setup makes the key, and writes the private half into a new file. */
    record MadeHere(Path privateKey) implements RecoveryKeySource {
        @Override
        public String described() {
            return privateKey.toString();
        }
    }

    /** This host gets only the public half. */
    record MadeElsewhere(Path file, RecoveryPublicKey key) implements RecoveryKeySource {
        @Override
        public String described() {
            return "the one of " + file;
        }
    }

    /** The user has named no place. That is enough for a plan, but nothing can be made. */
    record Undecided() implements RecoveryKeySource {
        @Override
        public String described() {
            return "needs a place: --recovery-key FILE, or --recovery-public-key FILE";
        }

        public static UsageError refusal() {
            return new UsageError(
                    "nothing was set up: the private recovery key decrypts all backups, so setup does not choose a place for it",
                    "add --recovery-key /dev/shm, which is in memory, and take the key from there to a safe. Or make it on another machine with"
                            + " `tidemark keys recovery-key --out recovery.key`, and add --recovery-public-key recovery.key.pub");
        }
    }

    /** @param named a new file, or a directory that exists */
    static RecoveryKeySource madeHere(Path named, Configuration configuration) {
        Path key = Files.isDirectory(named) ? named.resolve("recovery.key") : named;
        for (RepositorySettings repository : configuration.repositories().values()) {
            if (repository.place() instanceof RepositoryPlace.Directory place) {
                requireOutside(key, place.directory(), "the repository, whose readers could decrypt it");
            }
        }
        configuration.clusters().values().stream()
                .flatMap(cluster -> Stream.ofNullable(cluster.dataDirectory()))
                .forEach(data -> requireOutside(key, data, "the data directory, and in each copy of that"));
        WritablePlace.requireForRecoveryKey(key);
        return new MadeHere(key);
    }

    private static void requireOutside(Path key, Path directory, String what) {
        if (WritablePlace.withoutLinks(key).startsWith(WritablePlace.withoutLinks(directory))) {
            throw new UsageError(
                    "the private recovery key would be in " + what + ": " + key,
                    "name another place with --recovery-key");
        }
    }

    /** @param own where the installation keeps the public half. An interrupted run may have put one there */
    static RecoveryKeySource madeElsewhere(Path file, Path own, Scheduler files) {
        RecoveryPublicKey key = await(RecoveryKeyFile.publicKey(file, files));
        if (Files.exists(own) && !await(RecoveryKeyFile.publicKey(own, files)).equals(key)) {
            throw new RefusedForSafety(
                    own + " is another recovery key than " + file + ", and setup replaces no key",
                    "leave out --recovery-public-key to use it, or move it away");
        }
        return new MadeElsewhere(file, key);
    }
}
