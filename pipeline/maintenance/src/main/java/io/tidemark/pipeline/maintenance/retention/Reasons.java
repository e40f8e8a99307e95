package io.tidemark.pipeline.maintenance.retention;

import io.tidemark.pipeline.maintenance.retention.RetentionDecision.Verdict;
import io.tidemark.pipeline.repository.catalog.needs.DatedBackup;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Collects the reasons why each backup is kept. Each instance is used once, by one thread. */
final class Reasons {
    private final Map<DatedBackup, List<String>> reasons = new TreeMap<>(DatedBackup.BY_TIME);

    Reasons(List<DatedBackup> backups) {
        backups.forEach(backup -> reasons.put(backup, new ArrayList<>()));
    }

    void add(DatedBackup backup, String reason) {
        List<String> all = reasons.get(backup);
        if (all != null && !all.contains(reason)) {
            all.add(reason);
        }
    }

    boolean keep(DatedBackup backup) {
        return !reasons.getOrDefault(backup, List.of()).isEmpty();
    }

    private List<String> words(DatedBackup backup) {
        return keep(backup) ? reasons.getOrDefault(backup, List.of()) : List.of("no rule keeps it");
    }

    List<Verdict> verdicts() {
        return reasons.keySet().stream()
                .map(backup -> new Verdict(backup, keep(backup), words(backup)))
                .toList();
    }
}
