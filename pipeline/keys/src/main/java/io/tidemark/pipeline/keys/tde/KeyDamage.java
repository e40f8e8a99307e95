package io.tidemark.pipeline.keys.tde;

import static io.tidemark.crypto.postgres.RelFileLocator.DEFAULT_TABLESPACE;

import io.tidemark.crypto.DamagedTdeFile;
import io.tidemark.crypto.postgres.RelFileLocator;
import io.tidemark.crypto.tde.keys.ProviderFile;
import io.tidemark.pipeline.base.failure.IntegrityFailed;
import io.tidemark.pipeline.base.failure.KeysFailed;
import io.tidemark.pipeline.base.failure.NotInThisVersion;
import io.tidemark.pipeline.base.failure.TidemarkException;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Damage in a server's key files that no principal key can repair: a damaged entry, or a whole file that is damaged or has an
 * unknown format. Only what needs the damaged part fails.
 *
 * @param file its name in {@code pg_tde/}
 * @param relation the relation whose entry is damaged, as far as the entry still says it; null for a range of WAL, a key
 *     provider or a whole file
 * @param why {@link IntegrityFailed} or {@link NotInThisVersion}, which names the file, the position and the purpose of the
 *     damaged part
 */
public record KeyDamage(String file, @Nullable RelFileLocator relation, TidemarkException why) {
    static final String KNOWN_PROVIDERS =
            "this version knows providers of the types file, vault-v2 and kmip: upgrade Tidemark, or give pg_tde a principal key at one of those";

    static KeyDamage ofRelation(String file, RelFileLocator relation, DamagedTdeFile damaged) {
        return new KeyDamage(
                file, relation, damage(file, "the key of relation " + path(relation) + " is damaged", damaged));
    }

    static KeyDamage ofRange(String from, DamagedTdeFile damaged) {
        return new KeyDamage(
                TdeFiles.WAL_KEYS,
                null,
                damage(TdeFiles.WAL_KEYS, "the key of the WAL from " + from + " on is damaged", damaged));
    }

    /** Returns the damage of an invalid range. */
    public static KeyDamage ofRanges(DamagedTdeFile damaged) {
        return of(TdeFiles.WAL_KEYS, "a range of WAL is damaged", damaged);
    }

    /** Returns the damaged records of key providers, and the lost ones that a key file names. */
    static List<KeyDamage> ofProviders(TdeFiles files) {
        Map<String, KeyDamage> damage = new TreeMap<>();
        for (long owner : files.providerOwners()) {
            String file = TdeFiles.providersName(owner);
            files.providers(owner).stream()
                    .flatMap(providers -> providers.faults().stream().map(fault -> ofProvider(file, providers, fault)))
                    .findFirst()
                    .ifPresent(first -> damage.put(file, first));
        }
        files.headers().forEach((keys, header) -> {
            long owner = TdeFiles.providerOwner(header.info());
            String file = TdeFiles.providersName(owner);
            int id = header.info().provider();
            // The key file of a dropped database stays, and may name a provider that was deleted afterwards.
            if (files.providers(owner)
                    .filter(providers -> providers.hasRecord(id))
                    .isEmpty()) {
                DamagedTdeFile lost =
                        new DamagedTdeFile(0, "no record of provider " + id + ", which " + keys + " names");
                damage.putIfAbsent(file, of(file, "a key provider is lost", lost));
            }
        });
        return List.copyOf(damage.values());
    }

    private static KeyDamage ofProvider(String file, ProviderFile providers, DamagedTdeFile fault) {
        return providers
                .ofUnknownType(fault)
                .map(unknown -> new KeyDamage(
                        file,
                        null,
                        new NotInThisVersion(TdeFiles.DIRECTORY + "/" + file + ": " + unknown, KNOWN_PROVIDERS)))
                .orElseGet(() -> of(file, "a key provider is damaged", fault));
    }

    static KeyDamage of(String file, String what, DamagedTdeFile damaged) {
        return new KeyDamage(file, null, damage(file, what, damaged));
    }

    private static IntegrityFailed damage(String file, String what, DamagedTdeFile damaged) {
        return new IntegrityFailed(
                TdeFiles.DIRECTORY + "/" + file + ": " + what + ": " + damaged.getMessage(),
                "an older copy of the file may still have it, such as that in the last backup: put it back before the server is"
                        + " started again",
                damaged);
    }

    /** Returns the path of the relation's file, if it can be known without the system catalog. */
    private static String path(RelFileLocator relation) {
        return relation.tablespace() == DEFAULT_TABLESPACE
                ? "base/" + relation.database() + "/" + relation.relation()
                : relation.toString();
    }

    /** Returns the same damage as the reason for a missing key. */
    public KeysFailed asMissingKey() {
        return new KeysFailed(
                KeysFailed.Reason.UNUSABLE,
                String.valueOf(why.getMessage()),
                why.hint().orElse(null),
                why);
    }
}
