package io.tidemark.pipeline.search.keys;

import io.tidemark.pipeline.repository.catalog.layout.BackupLabel;
import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/** Collects the backups and the WAL of one key. May be used from any thread. */
final class ProtectedData {
    private final SortedSet<BackupLabel> backups = new TreeSet<>();
    private final SortedMap<String, KeyHistory.Wal> wal = new TreeMap<>();

    synchronized void add(BackupLabel backup) {
        backups.add(backup);
    }

    synchronized void add(KeyHistory.Wal more) {
        wal.merge(
                more.system() + "/" + more.first().timeline(),
                more,
                (one, other) -> new KeyHistory.Wal(
                        one.system(),
                        Collections.min(List.of(one.first(), other.first())),
                        Collections.max(List.of(one.last(), other.last())),
                        one.objects() + other.objects()));
    }

    synchronized KeyHistory.Protected result() {
        return new KeyHistory.Protected(List.copyOf(backups), List.copyOf(wal.values()));
    }
}
