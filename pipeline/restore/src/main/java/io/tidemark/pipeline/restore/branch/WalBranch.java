package io.tidemark.pipeline.restore.branch;

import io.tidemark.crypto.postgres.WalSegmentName;
import io.tidemark.pipeline.repository.catalog.layout.BranchName;
import io.tidemark.pipeline.repository.catalog.layout.ObjectNames;
import io.tidemark.pipeline.repository.catalog.layout.SystemIdentifier;
import io.tidemark.pipeline.repository.catalog.segments.ChosenBranch;
import io.tidemark.pipeline.repository.catalog.timeline.WalReach;
import io.tidemark.sinks.ObjectName;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The WAL that a restore follows. In most cases there is only one content of each file, and so only one branch.
 *
 * @param wal how far the branch goes
 * @param chosen what archive-get must know to deliver this branch; empty if there is only one
 * @param objects the objects of segments that do not lie under the usual name
 * @param name null if there is only one branch
 * @param archived when the last segment was archived; null if nothing was read to find out
 * @param why why this branch was chosen; the plan prints it
 * @param notes what the user should know
 */
public record WalBranch(
        WalReach wal,
        ChosenBranch chosen,
        Map<WalSegmentName, ObjectName> objects,
        @Nullable BranchName name,
        @Nullable Instant archived,
        String why,
        List<String> notes) {
    public WalBranch {
        objects = Map.copyOf(objects);
        notes = List.copyOf(notes);
    }

    static WalBranch only(WalReach wal, List<String> notes) {
        return new WalBranch(wal, ChosenBranch.none(), Map.of(), null, null, "", notes);
    }

    WalBranch withNotes(List<String> more) {
        List<String> all = new ArrayList<>(notes);
        all.addAll(more);
        return new WalBranch(wal, chosen, objects, name, archived, why, all);
    }

    /** @param histories the SHA-256 of each chosen history file, by file name */
    public WalBranch withHistories(SortedMap<String, String> histories) {
        if (histories.isEmpty()) {
            return this;
        }
        SortedMap<String, String> contents = new TreeMap<>(chosen.contents());
        contents.putAll(histories);
        return new WalBranch(wal, new ChosenBranch(contents, chosen.last()), objects, name, archived, why, notes);
    }

    /** Returns the object that holds a segment. */
    public ObjectName objectOf(SystemIdentifier system, WalSegmentName segment) {
        return objects.getOrDefault(segment, ObjectNames.segment(system, segment));
    }
}
