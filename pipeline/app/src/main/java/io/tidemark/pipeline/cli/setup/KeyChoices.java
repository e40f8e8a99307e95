package io.tidemark.pipeline.cli.setup;

import static io.tidemark.pipeline.base.control.Await.awaitOptional;

import io.tidemark.pipeline.base.failure.UsageError;
import io.tidemark.pipeline.cli.command.CommandContext;
import io.tidemark.pipeline.cli.text.Confirmation;
import io.tidemark.pipeline.setup.NewInstallation;
import io.tidemark.pipeline.setup.keys.RecoveryKeySource;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options with which the user tells {@code setup} where the keys are, or go. */
final class KeyChoices {
    @Option(
            names = "--recovery-key",
            paramLabel = "FILE",
            description =
                    "Where the private recovery key goes: a new file, or a directory that exists. Without it setup asks, even with --yes. With --adopt: where it is, if the restore has not used it from there. With --copy-of: the key for the backups that a lost host has left.")
    @Nullable
    Path recoveryKey;

    @Option(
            names = "--recovery-public-key",
            paramLabel = "FILE",
            description =
                    "The public half of a recovery key that `keys recovery-key` has made elsewhere. Setup then makes none.")
    @Nullable
    Path publicKey;

    @Option(
            names = "--key-file",
            paramLabel = "FILE",
            description =
                    "Keep the repository key in this file, which is made if it is missing. Without it, the key goes to pg_tde's KMIP server or Vault if there is one, and otherwise beside the configuration.")
    @Nullable
    Path keyFile;

    /** Whether setup may ask a question. */
    enum Person {
        ASKED,
        NOT_ASKED
    }

    @Nullable
    Path keyFile(CommandContext context) {
        return keyFile == null
                ? null
                : context.workingDirectory().resolve(keyFile).normalize();
    }

    /** Returns the private recovery key that the user has brought; null if none is named. */
    @Nullable
    Path existingRecoveryKey(CommandContext context) {
        if (publicKey != null) {
            throw new UsageError(
                    "--recovery-public-key is only for the first setup", "name the private key with --recovery-key");
        }
        return recoveryKey == null ? null : context.workingDirectory().resolve(recoveryKey);
    }

    /** Returns where a new installation gets its recovery key from. There is no default, because the private key decrypts everything. */
    RecoveryKeySource recoveryKey(CommandContext context, NewInstallation installation, Person person) {
        Path own = installation.publicRecoveryKey();
        if (publicKey != null) {
            if (recoveryKey != null) {
                throw new UsageError("either --recovery-key or --recovery-public-key");
            }
            return RecoveryKeySource.madeElsewhere(
                    context.workingDirectory().resolve(publicKey).normalize(), own, context.files());
        }
        if (Files.exists(own)) {
            return RecoveryKeySource.madeElsewhere(own, own, context.files());
        }
        Path named = recoveryKey == null && person == Person.ASKED ? ask(context) : recoveryKey;
        return named == null
                ? new RecoveryKeySource.Undecided()
                : RecoveryKeySource.madeHere(
                        context.workingDirectory().resolve(named).normalize(), context.configuration());
    }

    private static @Nullable Path ask(CommandContext context) {
        return awaitOptional(
                        Confirmation.at(context)
                                .line(
                                        "The private recovery key decrypts all backups, so it belongs in a safe, and not on this host.\n"
                                                + "Where should it be written, until you take it there? For example /dev/shm, which is in memory: "))
                .map(answer -> {
                    if (answer.isEmpty()) {
                        throw RecoveryKeySource.Undecided.refusal();
                    }
                    return Path.of(answer);
                })
                .orElse(null);
    }
}
