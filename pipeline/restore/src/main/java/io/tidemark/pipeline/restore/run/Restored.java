package io.tidemark.pipeline.restore.run;

import io.tidemark.pipeline.restore.plan.RestorePlan;
import io.tidemark.pipeline.restore.request.Note;
import java.util.List;
import java.util.stream.Stream;

/**
 * What a finished restore reports. All files are durable.
 *
 * @param plan the plan that was carried out. It is not the first one if another repository took over
 * @param remarks what the user should know now, one line each
 */
public record Restored(RestorePlan plan, List<Note> remarks) {
    public Restored {
        remarks = List.copyOf(remarks);
    }

    public Restored with(List<Note> more) {
        return new Restored(plan, Stream.concat(remarks.stream(), more.stream()).toList());
    }
}
