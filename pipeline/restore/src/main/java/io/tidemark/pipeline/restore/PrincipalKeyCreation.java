package io.tidemark.pipeline.restore;

import static io.tidemark.pipeline.base.control.Await.await;
import static java.util.Objects.requireNonNull;

import io.tidemark.crypto.SecretBytes;
import io.tidemark.crypto.tde.keys.InternalKey;
import io.tidemark.crypto.tde.keys.ProviderFile;
import io.tidemark.pipeline.base.config.KeyProviderSettings;
import io.tidemark.pipeline.base.config.KeyProviderSettings.FromFile;
import io.tidemark.pipeline.base.failure.KeysFailed;
import io.tidemark.pipeline.base.failure.KeysFailed.Reason;
import io.tidemark.pipeline.base.failure.UsageError;
import io.tidemark.pipeline.base.host.ShellWord;
import io.tidemark.pipeline.keys.provider.FetchedKey;
import io.tidemark.pipeline.keys.provider.KeyProvider;
import io.tidemark.pipeline.keys.provider.KeyReference;
import io.tidemark.pipeline.keys.provider.KeyState;
import io.tidemark.pipeline.restore.plan.RestorePlan;
import io.tidemark.pipeline.restore.request.KeyChoice.Named;
import io.tidemark.pipeline.runtime.Site;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import reactor.core.publisher.Mono;

/**
 * Creates the principal keys of {@code restore --create-principal-key}. A plan must create nothing, so it gets a placeholder for
 * each key that is absent. The real key is stored and read back before the restore writes its first file. The restore then
 * fetches it from its provider, so nothing on a disk is ever encrypted with a key that only this process has.
 */
final class PrincipalKeyCreation {
    private final Site site;
    private final List<Named> wanted;

    /** The keys of which their provider has said that it does not have them. */
    private final Set<Named> absent = ConcurrentHashMap.newKeySet();

    /** The providers in {@code keys.provider}, and those of the origin's pg_tde that the user has named. */
    private final Map<String, KeyProviderSettings> settings;

    private volatile boolean planning = true;

    /** @param wanted the keys to create unless they exist; empty if the user has not asked for that */
    PrincipalKeyCreation(Site site, List<Named> wanted) {
        this.site = site;
        this.settings = new ConcurrentHashMap<>(site.configuration().keys().providers());
        this.wanted = wanted.stream().distinct().toList();
    }

    /** Returns the names of the providers at which keys are created. */
    Set<String> providers() {
        return wanted.stream().map(Named::provider).collect(Collectors.toSet());
    }

    /** Returns one of the origin's own providers as the restore sees it. From now on, its name stands for it. */
    KeyProvider ofOrigin(ProviderFile.Provider provider) {
        settings.put(provider.name(), site.tdeSettings(provider));
        return provider(provider.name());
    }

    /** Returns a provider as the restore sees it. */
    KeyProvider provider(String name) {
        KeyProvider real = site.keys().provider(requireNonNull(settings.get(name), name));
        return new KeyProvider() {
            @Override
            public String name() {
                return name;
            }

            @Override
            public Mono<FetchedKey> fetch(KeyReference reference) {
                Named key = new Named(name, String.valueOf(reference.key()));
                return wanted.contains(key)
                        ? real.fetch(reference)
                                .map(found -> usable(key, found))
                                .onErrorResume(failure -> planning && isAbsent(failure), failure -> placeholder(key))
                        : real.fetch(reference)
                                .map(FetchedKey::asPgTdeGetsIt)
                                .onErrorMap(KeysFailed.class, PrincipalKeyCreation::withOption);
            }
        };
    }

    private static boolean isAbsent(Throwable failure) {
        return failure instanceof KeysFailed keys && keys.reason() == Reason.ABSENT;
    }

    private static KeysFailed withOption(KeysFailed failure) {
        return isAbsent(failure)
                ? new KeysFailed(
                        Reason.ABSENT,
                        String.valueOf(failure.getMessage()),
                        failure.hint().map(hint -> hint + "; ").orElse("") + "--create-principal-key creates the key",
                        failure)
                : failure;
    }

    /** Refuses a key that was revoked: a user who asks for a new key does not want that one. */
    private static FetchedKey usable(Named key, FetchedKey found) {
        if (found.state() == KeyState.DEACTIVATED || found.state() == KeyState.COMPROMISED) {
            found.close();
            throw new KeysFailed(
                    Reason.STATE,
                    "principal key " + key + " exists and is " + found.state().word()
                            + ", and there must not be a second key with its name",
                    "name another key in --principal-key",
                    null);
        }
        return found;
    }

    private Mono<FetchedKey> placeholder(Named key) {
        return Mono.fromSupplier(() -> {
            absent.add(key);
            return new FetchedKey(newKey(InternalKey.Cipher.AES_128), key.key(), null, KeyState.NOT_KEPT);
        });
    }

    private SecretBytes newKey(InternalKey.Cipher cipher) {
        return SecretBytes.random(bits(cipher) / Byte.SIZE, site.random());
    }

    private static int bits(InternalKey.Cipher cipher) {
        return cipher == InternalKey.Cipher.AES_256 ? 256 : 128;
    }

    /** Fails if one of the key rings is in a directory that the restore fills. */
    void requireOutside(Path directory) {
        for (Named key : wanted) {
            ring(key)
                    .filter(ring -> resolved(ring).startsWith(resolved(directory)))
                    .ifPresent(ring -> {
                        throw new UsageError(
                                "--create-principal-key: the key ring " + ring + " is inside " + directory
                                        + ", which the restore fills. Each copy of that directory would hold the key beside the data",
                                "name a file outside of it: --set "
                                        + ShellWord.of("keys.provider." + key.provider() + ".file=/PATH/keyring"));
                    });
        }
    }

    /** Resolves the links in the part of a path that exists. */
    private static Path resolved(Path path) {
        Path parent = path.toAbsolutePath().getParent();
        try {
            return path.toRealPath();
        } catch (IOException missing) {
            return parent == null
                    ? path
                    : resolved(parent).resolve(path.getFileName()).normalize();
        }
    }

    /** Returns the plan with a note about each key. Fails if it can be seen already that a key cannot be stored. */
    RestorePlan announcedIn(RestorePlan plan) {
        requireOutside(plan.directory());
        plan.places().outside().forEach(place -> requireOutside(place.directory()));
        List<String> notes = new ArrayList<>();
        for (Named key : wanted) {
            if (absent.contains(key)) {
                ring(key).ifPresent(PrincipalKeyCreation::requireWritable);
                notes.add("principal key \"" + key.key() + "\" will be created with "
                        + bits(plan.serverCipher(site.cpu())) + " bits " + place(key)
                        + ". Back it up: the restored server does not start without it");
            } else {
                notes.add("principal key \"" + key.key() + "\" exists already " + place(key)
                        + ", and is used as it is. Back it up: the restored server does not start without it");
            }
        }
        return plan.withNotes(notes);
    }

    private static void requireWritable(Path ring) {
        Path directory = ring.resolveSibling(".").normalize();
        if (!Files.isDirectory(directory)) {
            throw new UsageError(
                    "--create-principal-key: the directory of the key ring " + ring + " does not exist",
                    "mkdir -p -m 700 " + ShellWord.of(directory));
        }
        if (!Files.isWritable(Files.exists(ring) ? ring : directory)) {
            throw new UsageError(
                    "--create-principal-key: this user may not write the key ring " + ring,
                    "name a file in a directory that belongs to PostgreSQL's user");
        }
    }

    /**
     * Stores the keys that do not exist, and reads them back. From now on there are no placeholders.
     *
     * @return what the user should know after the restore
     */
    List<String> create(RestorePlan plan) {
        planning = false;
        List<String> remarks = new ArrayList<>();
        for (Named key : wanted) {
            try (SecretBytes made = newKey(plan.serverCipher(site.cpu()))) {
                // This is also done for a key that exists, because an interrupted run may not have made it durable.
                site.keys().storePrincipalKey(requireNonNull(settings.get(key.provider())), key.key(), made);
                try (FetchedKey stored = await(provider(key.provider()).fetch(KeyReference.named(key.key())))) {
                    if (stored.bytes().matches(made)) {
                        remarks.add("principal key \"" + key.key() + "\" was created " + place(key) + ", check value "
                                + stored.check() + ": back it up now");
                    }
                }
            }
        }
        return remarks;
    }

    private Optional<Path> ring(Named key) {
        return settings.get(key.provider()) instanceof FromFile file ? Optional.of(file.file()) : Optional.empty();
    }

    private String place(Named key) {
        return requireNonNull(settings.get(key.provider())).place();
    }
}
