package io.tidemark.pipeline.setup.adoption;

import io.tidemark.crypto.keyset.RecoveryPublicKey;
import io.tidemark.pipeline.base.config.EffectiveConfiguration;
import io.tidemark.pipeline.keys.RecipientKey;
import io.tidemark.pipeline.keys.tde.KeyServerOfPgTde;
import io.tidemark.pipeline.repository.catalog.heads.SavedSettings;
import io.tidemark.pipeline.setup.LocalServer;
import io.tidemark.pipeline.setup.keys.KeyFiles;
import io.tidemark.pipeline.setup.keys.RepositoryKeyPlace;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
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
 * @param keyServer where the restored server has its principal keys; null if at no server
 * @param keyFile null unless the user has asked for one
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
        @Nullable KeyServerOfPgTde keyServer,
        @Nullable Path keyFile,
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

    /**
     * Returns where this host's repository key goes. At pg_tde's server it keeps its name, so a key that has survived there stays. Blocks.
     *
     * @param ofFile the name of the provider, if the key is to be in a file
     */
    RepositoryKeyPlace placeForAKey(String ofFile, Set<String> leftOut) {
        if (keyFile == null && keyServer != null) {
            return new RepositoryKeyPlace.AtServer(
                    keyServer,
                    recipients.atServers().stream()
                            .filter(key -> keyServer.provider().equals(key.provider())
                                    && !leftOut.contains("recipient." + key.provider()))
                            .map(RecipientKey::name)
                            .findFirst()
                            .orElseGet(() -> RepositoryKeyPlace.nameAtAServer(
                                    cluster, server.dataDirectory(), recipients::hasOrHad)));
        }
        Path key = keyFile == null ? new KeyFiles(file).repositoryKey() : keyFile;
        for (int i = 2;
                keyFile == null
                        && KnownRecipients.checkValue(key, null, files)
                                .filter(recipients::wasRemoved)
                                .isPresent();
                i++) {
            key = key.resolveSibling("box-" + i + ".key");
        }
        return new RepositoryKeyPlace.InFile(ofFile, key);
    }
}
