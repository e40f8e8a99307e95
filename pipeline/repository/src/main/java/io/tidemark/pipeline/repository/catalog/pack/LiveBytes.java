package io.tidemark.pipeline.repository.catalog.pack;

import io.tidemark.pipeline.repository.catalog.layout.BackupLabel;
import io.tidemark.pipeline.repository.catalog.layout.ObjectNames;
import io.tidemark.pipeline.repository.catalog.layout.SystemIdentifier;
import io.tidemark.pipeline.repository.catalog.manifest.ManifestLine.Pack;
import io.tidemark.pipeline.repository.catalog.manifest.ManifestReader;
import io.tidemark.pipeline.repository.catalog.sealed.Facts;
import io.tidemark.pipeline.repository.catalog.sealed.SealedObjects;
import io.tidemark.pipeline.repository.catalog.sealed.Unreadable;
import io.tidemark.sinks.ObjectName;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import reactor.core.publisher.Mono;

/**
 * How much of each of its packs a backup needs. A pack is deleted only as a whole, so the rest is dead weight that the backup keeps
 * alive. The fact {@code live} of a manifest has one byte for each pack line: the needed part, in 255ths, rounded up.
 */
public final class LiveBytes {
    private static final String FACT = "live";
    private static final int WHOLE = 255;

    /** The facts of an object are limited to 1 MiB. So many packs hold about 19 TB. */
    private static final int MOST_PACKS = 300_000;

    /** The index and the facts of a small pack may outweigh its chunks. Storing those again would free nothing. */
    private static final long LEAST_DEAD_BYTES = 16 << 10;

    private final Map<Pack, Integer> shares = new HashMap<>();

    /** The size of the packs that some backups name. */
    public record Total(long liveBytes, long deadBytes) {}

    /**
     * Returns the facts of a new manifest with this fact added.
     *
     * @param packs in the order of their lines
     * @param needed the stored length of the chunks that the backup needs, by the number of their pack
     */
    public static Facts into(Facts facts, BackupLabel label, List<Pack> packs, Map<Integer, Long> needed) {
        if (packs.size() > MOST_PACKS) {
            return facts;
        }
        byte[] all = new byte[packs.size()];
        for (int i = 0; i < all.length; i++) {
            Pack pack = packs.get(i);
            long share =
                    (needed.getOrDefault(pack.number(), 0L) * WHOLE + pack.objectLength() - 1) / pack.objectLength();
            all[i] = (byte) (pack.label().equals(label) ? WHOLE : Math.min(WHOLE, share));
        }
        return facts.with(FACT, Base64.getEncoder().encodeToString(all));
    }

    /** Reads what one backup needs. */
    public static Mono<LiveBytes> of(SealedObjects objects, SystemIdentifier system, BackupLabel backup) {
        ObjectName name = ObjectNames.manifest(system, backup);
        return Mono.zip(
                        objects.facts(name),
                        ManifestReader.head(objects.file(name), name.value())
                                .ofType(Pack.class)
                                .collectList(),
                        (facts, packs) -> {
                            LiveBytes live = new LiveBytes();
                            live.add(fact(facts), packs);
                            return live;
                        })
                .onErrorComplete(Unreadable::isAboutOneObject);
    }

    /** Returns the fact of a manifest. A backup without it counts as needing all of its packs. */
    public static String fact(Facts facts) {
        return facts.text(FACT).orElse("");
    }

    /** Adds a backup. A later one needs of a pack only what an earlier one needs, so the largest share covers the others. */
    public void add(String fact, List<Pack> packs) {
        byte[] known = Optional.of(fact)
                .filter(text -> text.matches("[A-Za-z0-9+/]*+={0,2}") && text.length() % 4 == 0)
                .map(Base64.getDecoder()::decode)
                .orElse(new byte[0]);
        for (int i = 0; i < packs.size(); i++) {
            shares.merge(packs.get(i), known.length == packs.size() ? Byte.toUnsignedInt(known[i]) : WHOLE, Math::max);
        }
    }

    private long live(Pack pack) {
        return pack.objectLength() * shares.getOrDefault(pack, WHOLE) / WHOLE;
    }

    public boolean isMostlyDead(Pack pack) {
        long dead = pack.objectLength() - live(pack);
        return dead >= LEAST_DEAD_BYTES && dead > live(pack);
    }

    public Total total() {
        long live = shares.keySet().stream().mapToLong(this::live).sum();
        return new Total(
                live, shares.keySet().stream().mapToLong(Pack::objectLength).sum() - live);
    }
}
