package io.tidemark.pipeline.restore.request;

import io.tidemark.pipeline.base.host.EnumWord;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * What the user has said about the cluster that a restore replaces.
 *
 * @param walFrom a directory with WAL that has survived its data directory, absolute; null if there is none
 * @param consents the refusals that the user has overruled
 * @param excluded the paths of {@code backup.exclude}. No backup brings them back, so {@code --delta} keeps them
 */
public record OldCluster(@Nullable Path walFrom, Set<Consent> consents, List<String> excluded) {
    public static final OldCluster NOTHING_SAID = new OldCluster(null, Set.of());

    public enum Consent {
        /** Commits that only the old cluster's WAL has may be left out. */
        WITHOUT_OLD_WAL,
        /** No server runs, although there is a {@code postmaster.pid}. */
        ASSUME_STOPPED,
        /** Production may come back with the data of some databases only. */
        EMPTY_OTHER_DATABASES,
        /** The configuration files of the backup replace those of the cluster. */
        CONFIG_OF_BACKUP;

        /** Returns the option of {@code restore}. */
        @Override
        public String toString() {
            return "--" + EnumWord.of(this);
        }
    }

    public OldCluster {
        consents = Set.copyOf(consents);
        excluded = List.copyOf(excluded);
    }

    public OldCluster(@Nullable Path walFrom, Set<Consent> consents) {
        this(walFrom, consents, List.of());
    }

    public boolean allows(Consent consent) {
        return consents.contains(consent);
    }
}
