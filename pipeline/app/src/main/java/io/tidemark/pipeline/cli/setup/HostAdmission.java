package io.tidemark.pipeline.cli.setup;

import static io.tidemark.pipeline.base.control.Await.await;

import io.tidemark.crypto.keyset.FileRecipient;
import io.tidemark.crypto.keyset.ProviderRecipient;
import io.tidemark.crypto.keyset.Recipient;
import io.tidemark.pipeline.base.failure.KeysFailed;
import io.tidemark.pipeline.base.failure.TidemarkException;
import io.tidemark.pipeline.base.hint.ShownCommand;
import io.tidemark.pipeline.cli.command.CommandContext;
import io.tidemark.pipeline.cli.keys.RecoverySheet;
import io.tidemark.pipeline.cli.text.ErrorText;
import io.tidemark.pipeline.keys.ConfiguredKeys;
import io.tidemark.pipeline.keys.RecipientChoice;
import io.tidemark.pipeline.keys.tde.KeyServerOfPgTde;
import io.tidemark.pipeline.maintenance.init.Initialise;
import io.tidemark.pipeline.maintenance.keyset.KeysetStatus;
import io.tidemark.pipeline.maintenance.keyset.RotationReport;
import io.tidemark.pipeline.setup.adoption.AdoptionSources;
import io.tidemark.pipeline.setup.adoption.LostParts;
import io.tidemark.pipeline.setup.keys.KeyFiles;
import io.tidemark.pipeline.workflow.keys.KeysOperation;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Makes the keys of a new host recipients of the keyset. A new generation can be encrypted only for keys that this host has, so the
 * other recipients are left with the older generations. Those lack the key for what is stored from then on.
 */
record HostAdmission(CommandContext context) {
    /** Returns why each provider of a recipient does not give its key, by the name of its settings. */
    Map<String, String> failingProviders() {
        Map<String, String> why = new LinkedHashMap<>();
        for (ConfiguredKeys.WantedKey wanted : context.site().keys().wanted()) {
            try {
                if (wanted.wrapper() == null) {
                    await(wanted.provider().fetch(wanted.key())).close();
                } else {
                    wanted.tryAtServer();
                }
            } catch (TidemarkException failure) {
                // A key ring with several keys is there for pg_tde.
                if (!(failure instanceof KeysFailed keys && keys.reason() == KeysFailed.Reason.AMBIGUOUS)) {
                    why.put("keys.provider." + wanted.provider().name(), ErrorText.inOneLine(failure));
                }
            }
        }
        return why;
    }

    /** Whether each configured key for daily work opens the newest generation in every repository that has a keyset. */
    boolean isRecipient() {
        List<KeysetStatus> known = statuses();
        return !known.isEmpty()
                && context.site().keys().recipients().stream()
                        .filter(choice -> choice.use() == RecipientChoice.Use.DAILY)
                        .allMatch(choice -> known.stream().allMatch(status -> opens(choice, status.recipients())));
    }

    /** A configuration that has survived may name a key server that has not. */
    void requireKeyOfPgTdesServer(AdoptionSources from) {
        String why = from.keepsFile() ? failingProviders().get(KeyServerOfPgTde.GROUP) : null;
        if (why != null) {
            ShownCommand move = from.keyServer() == null
                    ? ShownCommand.of("keys", "move", "--key-file", new KeyFiles(from.file()).repositoryKey())
                    : ShownCommand.of("keys", "move");
            Path recoveryKey = context.configuration().keys().recoveryKey();
            throw new KeysFailed(
                    LostParts.UNDONE + ": the configured repository key is not available: " + why,
                    "if its server is lost, make a new key with "
                            + move.and(
                                    "--set", "keys.recovery-key=" + Objects.toString(recoveryKey, "/PATH/recovery.key"))
                            + ", and run this command again");
        }
    }

    private List<KeysetStatus> statuses() {
        return new KeysOperation(context.site(), context.cluster())
                .status().stream().filter(status -> status.failure() == null).toList();
    }

    private static boolean opens(RecipientChoice choice, List<Recipient> recipients) {
        return await(choice.standing(recipients)) == RecipientChoice.Standing.RECIPIENT;
    }

    /**
     * Returns the recipients that a new generation would not have, each with a sentence. Leaves out those that the user knows of: the
     * key file or the key at pg_tde's server that this host's key replaces, and the providers that are left out.
     *
     * @param ownProvider the provider of the key that this host makes; null if it makes none
     */
    Map<String, String> losingAccess(@Nullable String ownProvider, Set<String> leftOut) {
        List<RecipientChoice> configured = context.site().keys().recipients();
        List<Recipient> present = statuses().stream()
                .max(Comparator.comparingInt(KeysetStatus::used))
                .map(KeysetStatus::recipients)
                .orElse(List.of());
        boolean hasOneFile =
                present.stream().filter(FileRecipient.class::isInstance).count() == 1;
        boolean hasOwnKey = ownProvider != null
                || context.configuration().keys().providers().containsKey(KeyServerOfPgTde.PROVIDER);
        Map<String, String> losing = new LinkedHashMap<>();
        for (Recipient recipient : present) {
            String provider =
                    recipient instanceof ProviderRecipient server ? server.key().provider() : recipient.name();
            boolean isReplaced = provider.equals(KeyServerOfPgTde.PROVIDER)
                    || recipient instanceof FileRecipient && hasOwnKey && (hasOneFile || provider.equals(ownProvider));
            if (!isReplaced
                    && !leftOut.contains("keys.provider." + provider)
                    && configured.stream().noneMatch(choice -> opens(choice, List.of(recipient)))) {
                losing.put(
                        "recipient." + recipient.name(),
                        RecoverySheet.describe(recipient) + " can decrypt the keyset, but this host lacks that key");
            }
        }
        return losing;
    }

    /** Makes a generation for the configured recipients, with a new key if another one is removed. */
    RotationReport admit() {
        return new KeysOperation(context.site(), context.cluster()).changeRecipients(Initialise.RecoveryKey.WAIVED);
    }

    /** Adds a key that only the configured recipients get, and returns the number of its generation. */
    int rotate() {
        KeysOperation keys = new KeysOperation(context.site(), context.cluster());
        RotationReport report = keys.rotate(Initialise.RecoveryKey.WAIVED);
        // A run that finds a repository behind only brings that one up to date.
        return (report.outcome() == RotationReport.Outcome.ROTATED
                        ? report
                        : keys.rotate(Initialise.RecoveryKey.WAIVED))
                .generation();
    }
}
