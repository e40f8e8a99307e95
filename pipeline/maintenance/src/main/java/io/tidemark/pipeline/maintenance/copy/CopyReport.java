package io.tidemark.pipeline.maintenance.copy;

import io.tidemark.pipeline.base.hint.Message;
import java.util.List;

/**
 * What a copy did, or what it would do.
 *
 * @param objects how many were copied
 * @param bytes their size, sealed
 * @param present objects that were already there when they were put, or are sealed differently there
 * @param backups that the copy made complete in the target
 * @param holds the backups that the copy held or released in the target
 * @param notCopied backups that need no copy, and what else was left out without harm, each with the reason
 * @param problems objects that could not be copied because they are damaged, forged or in conflict; the first thousand
 * @param problemCount how many such objects there are
 */
public record CopyReport(
        String from,
        String to,
        long objects,
        long bytes,
        long present,
        List<String> backups,
        List<String> holds,
        @Message List<String> notCopied,
        @Message List<String> problems,
        long problemCount) {

    public CopyReport {
        backups = List.copyOf(backups);
        holds = List.copyOf(holds);
        notCopied = List.copyOf(notCopied);
        problems = List.copyOf(problems);
    }
}
