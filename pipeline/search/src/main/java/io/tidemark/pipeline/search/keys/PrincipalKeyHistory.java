package io.tidemark.pipeline.search.keys;

import static io.tidemark.pipeline.base.control.Await.await;
import static java.util.Objects.requireNonNull;

import io.tidemark.crypto.tde.keys.PrincipalKeyHeader;
import io.tidemark.crypto.tde.keys.ProviderFile;
import io.tidemark.pipeline.keys.tde.CaptureReader;
import io.tidemark.pipeline.keys.tde.PrincipalKeyUse;
import io.tidemark.pipeline.keys.tde.TdeFiles;
import io.tidemark.pipeline.repository.catalog.Repository;
import io.tidemark.pipeline.repository.catalog.layout.CatalogName;
import io.tidemark.pipeline.search.keys.AuditedSystem.Capture;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BinaryOperator;
import java.util.stream.Stream;

/**
 * Finds out when each principal key of one system came and went. pg_tde writes the time into the header of a key file. A key that was replaced before
 * its files were stored has the time at which its WAL was archived. One use.
 */
final class PrincipalKeyHistory {
    private final AuditedSystem system;
    private final CaptureReader reader;
    private final Map<PrincipalKeyUse, PrincipalKeyHeader> headers = new HashMap<>();
    private final Map<String, ProviderFile.Provider> providers = new HashMap<>();
    private final Map<PrincipalKeyUse, Instant> since = new LinkedHashMap<>();
    private final Map<PrincipalKeyUse, Instant> replaced = new HashMap<>();

    /** The key of each key file, as the last capture shows it. */
    private Map<String, PrincipalKeyUse> inUse = Map.of();

    PrincipalKeyHistory(Repository repository, AuditedSystem system) {
        this.system = system;
        this.reader = new CaptureReader(repository.objects(), system.system());
    }

    /** @param wal what was archived with each capture */
    List<KeyHistory.PrincipalKey> read(Map<CatalogName.Capture, ProtectedData> wal, KeyStates states) {
        List<Capture> captures = system.captures().stream()
                .filter(one -> one.problem() == null)
                .sorted(Comparator.comparing(Capture::written))
                .toList();
        for (int i = 0; i < captures.size(); i++) {
            Map<String, PrincipalKeyUse> now = keysOf(captures.get(i));
            // The last capture has the present addresses of the providers.
            if (!now.equals(inUse) || i == captures.size() - 1) {
                follow(captures.get(i), now);
            }
        }
        Map<String, PrincipalKeyUse> logged = new HashMap<>();
        for (LoggedChange change : system.changes()) {
            change.named().ifPresent(key -> {
                since.putIfAbsent(key, change.archived());
                PrincipalKeyUse before = logged.put(change.file(), key);
                if (before != null && !before.equals(key) && !headers.containsKey(before)) {
                    replaced.put(before, change.archived());
                }
            });
        }
        List<KeyHistory.PrincipalKey> all = new ArrayList<>();
        since.forEach((key, time) -> {
            ProtectedData data = new ProtectedData();
            system.backups().stream()
                    .filter(backup -> backup.principals().contains(key))
                    .forEach(backup -> data.add(backup.label()));
            captures.stream()
                    .filter(capture -> keysOf(capture).containsValue(key))
                    .flatMap(capture -> Stream.ofNullable(
                            wal.get(new CatalogName.Capture(system.system(), capture.node(), capture.name()))))
                    .forEach(archived -> archived.result().wal().forEach(data::add));
            all.add(new KeyHistory.PrincipalKey(
                    system.system(),
                    key.provider(),
                    key.key(),
                    key.id(),
                    time,
                    inUse.containsValue(key) ? null : replaced.get(key),
                    states.of(key, providers.get(key.provider()), headers.get(key)),
                    data.result()));
        });
        all.sort(Comparator.comparing(KeyHistory.PrincipalKey::since));
        return all;
    }

    private static Map<String, PrincipalKeyUse> keysOf(Capture capture) {
        Map<String, PrincipalKeyUse> keys = new TreeMap<>(capture.principals());
        keys.keySet().removeAll(capture.leftOver());
        return keys;
    }

    private void follow(Capture capture, Map<String, PrincipalKeyUse> now) {
        TdeFiles files = await(reader.files(capture.node(), capture.name()));
        Map<String, PrincipalKeyHeader> ofFiles = files.headers();
        now.forEach((file, key) -> {
            PrincipalKeyHeader header = requireNonNull(ofFiles.get(file));
            headers.put(key, header);
            since.merge(key, header.info().created(), BinaryOperator.minBy(Instant::compareTo));
            files.provider(header.info()).ifPresent(provider -> providers.put(provider.name(), provider));
        });
        inUse.forEach((file, key) -> {
            if (!key.equals(now.get(file))) {
                Instant when = now.containsKey(file)
                        ? requireNonNull(ofFiles.get(file)).info().created()
                        : capture.written();
                replaced.merge(key, when, BinaryOperator.maxBy(Instant::compareTo));
            }
        });
        inUse = now;
    }
}
