package io.tidemark.pipeline.setup.adoption;

import static io.tidemark.pipeline.base.control.Await.await;
import static io.tidemark.pipeline.base.control.Await.awaitOptional;

import io.tidemark.pipeline.base.config.RecipientSettings;
import io.tidemark.pipeline.base.failure.RefusedForSafety;
import io.tidemark.pipeline.base.failure.TidemarkException;
import io.tidemark.pipeline.keys.ConfiguredKeys;
import io.tidemark.pipeline.keys.RecipientKey;
import io.tidemark.pipeline.keys.provider.FetchedKey;
import io.tidemark.pipeline.keys.provider.FileKeyProvider;
import io.tidemark.pipeline.keys.provider.KeyReference;
import io.tidemark.pipeline.runtime.Site;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import reactor.core.scheduler.Scheduler;

/**
 * The recipients of a keyset. They count for an adoption, because the saved settings are only as new as the last backup.
 *
 * @param current those of the newest generation
 * @param ever those of all generations that are known, pruned ones included
 */
public record KnownRecipients(List<RecipientKey> current, List<RecipientKey> ever) {
    public KnownRecipients {
        current = List.copyOf(current);
        ever = List.copyOf(ever);
    }

    /** @param mark the check value of a key, or the identifier of a recovery key */
    public boolean has(String mark) {
        return current.stream().anyMatch(key -> mark.equals(markOf(key)));
    }

    /** @param mark as for {@link #has} */
    public boolean wasRemoved(String mark) {
        return !has(mark) && ever.stream().anyMatch(key -> mark.equals(markOf(key)));
    }

    /** Fails if the configuration, which may be an old copy, would give a removed recipient its access back. */
    public void requireNoneRemoved(Site site) {
        ConfiguredKeys keys = site.keys();
        List<String> removed = new ArrayList<>();
        for (RecipientSettings recipient : site.configuration().keys().recipients()) {
            if (recipient instanceof RecipientSettings.OfProvider of
                    && of.how() != RecipientSettings.OfProvider.How.ENCRYPT) {
                try (FetchedKey key = await(keys.provider(of.provider()).fetch(KeyReference.named(of.key())))) {
                    if (wasRemoved(key.check().hex())) {
                        removed.add("the key of provider \"" + of.provider() + "\"");
                    }
                }
            }
        }
        keys.publicRecoveryKeys().stream()
                .filter(key -> wasRemoved(key.id()))
                .forEach(key -> removed.add("recovery key " + key.id()));
        if (!removed.isEmpty()) {
            throw new RefusedForSafety(
                    LostParts.UNDONE + ": keys.recipients names what was removed from the keyset: "
                            + String.join(", ", removed),
                    "take that out of the configuration, or name a key file that does not exist yet. Then run the command again");
        }
    }

    private static @Nullable String markOf(RecipientKey key) {
        return key.provider() == null && key.check() == null ? key.id() : key.check();
    }

    List<RecipientKey> files() {
        return current.stream()
                .filter(key -> key.provider() == null && key.check() != null)
                .toList();
    }

    /** Returns whether a key of this name at a server is a recipient, or was one. */
    public boolean hasOrHad(String name) {
        return Stream.concat(current.stream(), ever.stream())
                .anyMatch(key -> key.provider() != null && key.name().equals(name));
    }

    public List<RecipientKey> atServers() {
        return current.stream().filter(key -> key.provider() != null).toList();
    }

    /** Returns the check value of a key in a file; empty if there is no such key, or it cannot be read. Blocks. */
    static Optional<String> checkValue(Path file, @Nullable String name, Scheduler files) {
        return awaitOptional(new FileKeyProvider("saved", file, files)
                .fetch(KeyReference.named(name))
                .map(key -> {
                    try (key) {
                        return key.check().hex();
                    }
                })
                .onErrorComplete(TidemarkException.class));
    }
}
