package io.tidemark.pipeline.maintenance.expire;

import io.tidemark.pipeline.catalog.BackupLabel;
import io.tidemark.pipeline.catalog.SystemIdentifier;
import io.tidemark.pipeline.maintenance.expire.ExpiryReport.Fate;
import io.tidemark.pipeline.maintenance.expire.ExpiryReport.Outcome;
import io.tidemark.sinks.StoredObject;
import java.util.ArrayList;
import java.util.List;

/** Collects the figures for the report of an expiry. May be called from any thread. */
final class ExpiryCount {
    private final List<Outcome> backups = new ArrayList<>();
    private final List<String> left = new ArrayList<>();
    private final List<String> problems = new ArrayList<>();
    private final List<String> refused = new ArrayList<>();
    private long expiredSegments;
    private long deletedObjects;
    private long deletedBytes;
    private long deletedSegments;
    private long refusedCount;

    synchronized void backup(Outcome outcome) {
        backups.add(outcome);
    }

    synchronized List<BackupLabel> removed(SystemIdentifier system) {
        return backups.stream()
                .filter(outcome ->
                        outcome.fate() == Fate.REMOVED && outcome.system().equals(system))
                .map(Outcome::label)
                .toList();
    }

    synchronized void left(String what, String why) {
        if (left.size() < ExpiryReport.MOST_NAMED) {
            left.add(what + ": " + why);
        }
    }

    synchronized void problem(String what, String why) {
        if (problems.size() < ExpiryReport.MOST_NAMED && !problems.contains(what + ": " + why)) {
            problems.add(what + ": " + why);
        }
    }

    synchronized void expiredSegment() {
        expiredSegments++;
    }

    synchronized void deletedSegment() {
        deletedSegments++;
    }

    synchronized void deleted(StoredObject object) {
        deletedObjects++;
        deletedBytes += object.sizeBytes();
    }

    synchronized void refused(StoredObject object, Throwable why) {
        refusedCount++;
        if (refused.size() < ExpiryReport.MOST_NAMED) {
            refused.add(object.name() + ": " + why.getMessage());
        }
    }

    synchronized ExpiryReport report(String repository) {
        return new ExpiryReport(
                repository,
                backups,
                expiredSegments,
                deletedObjects,
                deletedBytes,
                deletedSegments,
                left,
                problems,
                refused,
                refusedCount);
    }
}
