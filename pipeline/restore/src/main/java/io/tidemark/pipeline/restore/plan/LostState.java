package io.tidemark.pipeline.restore.plan;

import io.tidemark.pipeline.postgres.pgwal.SlotFiles;
import io.tidemark.pipeline.restore.replace.OldDirectory;
import io.tidemark.pipeline.restore.request.Destination;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.SortedSet;
import java.util.stream.Collectors;

/** Says what applications miss on a server that takes its origin's place, although all commits are back. Blocks. */
public final class LostState {
    private static final int MOST_NAMED = 10;

    private LostState() {}

    /** Returns one note for each kind that exists. */
    public static List<String> notes(RestorePlan plan, BackupFacts backup) {
        Destination destination = plan.request().destination();
        List<String> notes = new ArrayList<>();
        if (destination.lineage() != Destination.Lineage.SAME_CLUSTER) {
            return notes;
        }
        Optional<SortedSet<String>> slots = logicalSlots(plan);
        if (slots.isPresent() && !slots.get().isEmpty()) {
            notes.add("the old cluster's logical replication slots are lost: " + named(slots.get())
                    + ". Create them again, and let their consumers copy the data anew");
        } else if (slots.isEmpty() && destination.standby() == null) {
            notes.add("if the origin had logical replication slots, they are lost, because no backup has them."
                    + " Create them again, and let their consumers copy the data anew");
        }
        if (destination.standby() != null) {
            return notes;
        }
        backup.unloggedTables()
                .ifPresentOrElse(
                        tables -> {
                            if (!tables.isEmpty()) {
                                notes.add("the backup's unlogged tables come back empty: " + named(tables));
                            }
                        },
                        () -> notes.add("the backup has unlogged tables, which come back empty"));
        if (backup.allowsPreparedTransactions()) {
            notes.add(
                    "transactions that were prepared at the target come back with their locks: see pg_prepared_xacts");
        }
        return notes;
    }

    /** Returns the first few names, and how many more there are. */
    public static String named(Collection<String> names) {
        return names.stream().limit(MOST_NAMED).collect(Collectors.joining(", "))
                + (names.size() > MOST_NAMED ? " and " + (names.size() - MOST_NAMED) + " more" : "");
    }

    /** No backup has slots, so only the cluster that is replaced knows them. Empty if that is gone. */
    private static Optional<SortedSet<String>> logicalSlots(RestorePlan plan) {
        try {
            List<Path> old = OldDirectory.clustersAt(plan.request().destination(), plan.directory());
            // A cluster that an earlier restore has renamed is not the one that was lost, so it cannot show that there
            // were none.
            return old.isEmpty()
                    ? Optional.empty()
                    : Optional.of(SlotFiles.logical(old.get(0)))
                            .filter(names -> !names.isEmpty() || old.get(0).equals(plan.directory()));
        } catch (IOException lostToo) {
            return Optional.empty();
        }
    }
}
