package io.tidemark.pipeline.setup.adoption;

import io.tidemark.crypto.keyset.RecoveryPublicKey;
import io.tidemark.pipeline.base.config.EffectiveConfiguration;
import io.tidemark.pipeline.repository.catalog.heads.SavedSettings;
import io.tidemark.pipeline.setup.LocalServer;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import reactor.core.scheduler.Scheduler;

/**
 * Everything that an adoption makes a configuration from.
 *
 * @param file where the configuration goes
 * @param present what that file has now; its text is empty if there is none
 * @param typed the settings from the recovery sheet, and those of {@code --set}
 * @param backupFormat that of the newest backup
 * @param recoveryKey the public half of the key that the user has brought; null if a repository key opens the repository
 * @param recipients who can decrypt the keyset now, and who could
 */
public record AdoptionSources(
        Path file,
        EffectiveConfiguration present,
        String cluster,
        LocalServer server,
        Map<String, String> typed,
        SavedSettings saved,
        int backupFormat,
        @Nullable RecoveryPublicKey recoveryKey,
        KnownRecipients recipients,
        Map<String, String> environment,
        Scheduler files) {
    /** Whether the file is that of a host that archives, and not one that was written only for a restore. */
    public boolean keepsFile() {
        return !present.configuration().keys().recipients().isEmpty();
    }

    /** Returns the public keys of the recovery recipients that only the saved settings know. */
    public List<RecoveryPublicKey> otherRecoveryKeys() {
        return saved.recoveryKeys().stream()
                .filter(key -> !keepsFile() && !key.equals(recoveryKey) && recipients.has(key.id()))
                .distinct()
                .toList();
    }
}
