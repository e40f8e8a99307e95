package io.tidemark.pipeline.cli.setup;

import io.tidemark.pipeline.base.failure.UsageError;
import io.tidemark.pipeline.setup.adoption.AdoptedInstallation.Trust;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options with which {@code setup} takes over the repository of a lost host. */
final class AdoptOptions {
    @Option(
            names = "--adopt",
            description =
                    "After a disaster recovery: take over the repository, with the settings that its newest backup has saved.")
    boolean adopt;

    @Option(
            names = "--trust-saved",
            paramLabel = "yes|no",
            description =
                    "With --adopt: whether to take the saved programs, SQL, addresses and files. --yes does not answer this.")
    @Nullable
    String trust;

    @Option(
            names = "--leave-out",
            paramLabel = "NAME",
            description =
                    "With --adopt: go on without a saved setting or group, such as repository.local, or without recipient.NAME; may be repeated.")
    List<String> leftOut = List.of();

    @Option(
            names = "--rotate-keys",
            description =
                    "With --adopt: make a new encryption key even if no recipient is removed. If one is, such as the lost key file, the adoption always does.")
    boolean rotateKeys;

    void requireFitting() {
        if (!adopt && (trust != null || rotateKeys || !leftOut.isEmpty())) {
            throw new UsageError("--rotate-keys, --trust-saved and --leave-out have no meaning without --adopt");
        }
        if (trust != null && !trust.matches("yes|no")) {
            throw new UsageError("--trust-saved '" + trust + "', expected yes or no");
        }
    }

    Optional<Trust> trust() {
        return Optional.ofNullable(trust).map(word -> word.equals("yes") ? Trust.YES : Trust.NO);
    }
}
