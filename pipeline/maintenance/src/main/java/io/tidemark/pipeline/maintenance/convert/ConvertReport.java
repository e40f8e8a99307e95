package io.tidemark.pipeline.maintenance.convert;

import io.tidemark.pipeline.base.hint.Message;
import java.util.List;

/**
 * What a conversion did in one repository, or what it would do.
 *
 * @param asFound how many segments are stored as found; a segment that several servers archived counts once
 * @param converted how many of them got their normal form, or would get it
 * @param closed objects that could not be opened because a key is missing, with the reason; the first thousand
 * @param closedCount how many such objects there are
 * @param problems objects that are damaged, or that differ from the normal form already stored; the first thousand
 * @param problemCount how many such objects there are
 */
public record ConvertReport(
        String repository,
        long asFound,
        long converted,
        List<String> closed,
        long closedCount,
        @Message List<String> problems,
        long problemCount) {

    public ConvertReport {
        closed = List.copyOf(closed);
        problems = List.copyOf(problems);
    }
}
