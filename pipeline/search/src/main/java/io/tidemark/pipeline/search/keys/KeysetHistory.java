package io.tidemark.pipeline.search.keys;

import static io.tidemark.pipeline.base.control.Await.awaitEach;
import static io.tidemark.sinks.SideBySide.sideBySide;

import io.tidemark.crypto.postgres.WalSegmentName;
import io.tidemark.pipeline.keys.GenerationRecord;
import io.tidemark.pipeline.keys.RecipientKey;
import io.tidemark.pipeline.repository.catalog.Repository;
import io.tidemark.pipeline.repository.catalog.heads.BackupHeads;
import io.tidemark.pipeline.repository.catalog.holdings.Inventory;
import io.tidemark.pipeline.repository.catalog.layout.CatalogName;
import io.tidemark.pipeline.repository.catalog.layout.ObjectNames;
import io.tidemark.pipeline.repository.catalog.manifest.ManifestLine;
import io.tidemark.sinks.ObjectMissing;
import io.tidemark.sinks.ObjectName;
import io.tidemark.sinks.StoredObject;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Mono;

/** Finds the encryption keys and the recipients of a repository. After a rotation it tries the keys on the beginning of each object, because nodes change keys at different times. */
final class KeysetHistory {
    private final Repository repository;
    private final List<GenerationRecord> generations;
    private final int keyCount;
    private final Consumer<String> notKnown;

    /** The number of encryption keys in each generation of this repository, as far as it is known. */
    private final SortedMap<Integer, Integer> counts = new TreeMap<>();

    KeysetHistory(Repository repository, List<GenerationRecord> generations, Consumer<String> notKnown) {
        this.repository = repository;
        this.generations = generations;
        this.keyCount = repository.keyset().newestFirst().size();
        this.notKnown = notKnown;
        List<GenerationRecord> own = own();
        for (int i = own.size() - 1; i >= 0; i--) {
            GenerationRecord one = own.get(i);
            Integer ofNext = counts.get(one.number() + 1);
            if (one.keys() > 0) {
                counts.put(one.number(), one.keys());
            } else if (ofNext != null) {
                // A generation has the keys of the one before it, or one more.
                counts.put(one.number(), one.commitment().equals(own.get(i + 1).commitment()) ? ofNext : ofNext - 1);
            }
        }
    }

    private List<GenerationRecord> own() {
        return generations.stream()
                .filter(one -> one.cluster().equals(repository.marker().cluster()))
                .toList();
    }

    List<KeyHistory.EncryptionKey> encryptionKeys() {
        List<ProtectedData> data =
                Stream.generate(ProtectedData::new).limit(keyCount).toList();
        for (Inventory system : Inventory.all(repository)) {
            Map<ObjectName, Integer> ofBackups = new HashMap<>();
            BackupHeads heads = system.headsWithPacks();
            awaitEach(
                    repository
                            .store()
                            .list(system.system() + "/")
                            .transform(sideBySide(this::withKey, KeyAudit.concurrency(repository), 1)),
                    found -> {
                        WalSegmentName segment = found.getKey().walSegment();
                        if (segment == null) {
                            ofBackups.put(found.getKey().objectName(), found.getValue());
                        } else {
                            data.get(found.getValue() - 1)
                                    .add(new KeyHistory.Wal(system.system(), segment, segment, 1));
                        }
                    });
            for (ManifestLine.Header backup : system.completeBackups()) {
                Stream.concat(
                                Stream.of(ObjectNames.manifest(system.system(), backup.label())),
                                heads.packs(backup.label()).stream()
                                        .map(pack -> ObjectNames.pack(system.system(), pack.label(), pack.number())))
                        .flatMap(name -> Stream.ofNullable(ofBackups.get(name)))
                        .forEach(key -> data.get(key - 1).add(backup.label()));
            }
        }
        return IntStream.rangeClosed(1, keyCount)
                .mapToObj(key -> new KeyHistory.EncryptionKey(
                        key, made(key), made(key + 1), data.get(key - 1).result()))
                .toList();
    }

    private Mono<Map.Entry<CatalogName, Integer>> withKey(StoredObject object) {
        return Mono.justOrEmpty(ObjectNames.parse(object.name()))
                .map(CatalogName::original)
                .filter(name -> name.isArchivedSegment()
                        || name instanceof CatalogName.Partial
                        || name instanceof CatalogName.Pack
                        || name instanceof CatalogName.Manifest)
                .flatMap(name -> (keyCount == 1
                                ? Mono.just(1)
                                : repository.objects().exactly().keyNumber(object))
                        .filter(key -> key <= keyCount)
                        .switchIfEmpty(Mono.fromRunnable(
                                () -> notKnown.accept("none of these keys decrypts " + object.name())))
                        .onErrorComplete(ObjectMissing.class)
                        .map(key -> Map.entry(name, key)));
    }

    private @Nullable Instant made(int key) {
        return own().stream()
                .filter(one -> counts.getOrDefault(one.number(), 0) == key
                        && (one.number() == key || counts.getOrDefault(one.number() - 1, key) < key))
                .map(GenerationRecord::created)
                .findFirst()
                .orElse(null);
    }

    List<KeyHistory.RepositoryKey> recipients(KeyStates states) {
        List<KeyHistory.RepositoryKey> all = new ArrayList<>();
        for (RecipientKey key : generations.stream()
                .flatMap(one -> one.recipients().stream())
                .distinct()
                .toList()) {
            List<GenerationRecord> with = generations.stream()
                    .filter(one -> one.recipients().contains(key))
                    .toList();
            GenerationRecord last = with.get(with.size() - 1);
            boolean isOwn = own().contains(last);
            GenerationRecord next = generations.stream()
                    .dropWhile(one -> !one.equals(last))
                    .skip(1)
                    .findFirst()
                    .orElse(null);
            Instant replaced =
                    next == null ? null : next.cluster().equals(last.cluster()) ? next.created() : last.removed();
            all.add(new KeyHistory.RepositoryKey(
                    key,
                    with.get(0).created(),
                    replaced,
                    last.removed(),
                    isOwn ? counts.getOrDefault(last.number(), keyCount) : 0,
                    states.of(key)));
        }
        return all;
    }
}
