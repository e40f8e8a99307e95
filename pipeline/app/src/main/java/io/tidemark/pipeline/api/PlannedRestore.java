package io.tidemark.pipeline.api;

import io.tidemark.pipeline.base.hint.ClusterHints;
import io.tidemark.pipeline.restore.plan.RestorePlan;
import io.tidemark.pipeline.restore.request.Note;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/**
 * What a restore will do. Its backup, its WAL and its keys have been found.
 *
 * @param backup the label of the backup that it begins with
 * @param bytes the size of the files
 * @param walBytes how much WAL recovery replays, at most
 * @param notes what a person should know first
 */
public record PlannedRestore(
        Path directory, String repository, String backup, long timeline, long bytes, long walBytes, List<String> notes)
        implements RestoreEvent {
    static PlannedRestore of(RestorePlan plan, List<String> warnings, ClusterHints hints) {
        return new PlannedRestore(
                plan.directory(),
                plan.source().name(),
                plan.backup().value(),
                plan.draft().path().timeline().number(),
                plan.bytes(),
                plan.walBytes(),
                Stream.concat(warnings.stream().map(hints::in), texts(plan.notes(), hints).stream())
                        .toList());
    }

    static List<String> texts(List<Note> notes, ClusterHints hints) {
        return notes.stream()
                .filter(note -> !note.isRoutine())
                .map(note -> hints.in(note.text()))
                .toList();
    }
}
