package io.tidemark.pipeline.restore.run;

import io.tidemark.pipeline.base.event.Progress;
import java.util.concurrent.atomic.AtomicLong;

/** Counts the work of a plan that was given up as done, so that the progress that the user sees never goes back. */
final class ContinuedProgress implements Progress {
    private final Progress shown;
    private final AtomicLong done = new AtomicLong();
    private final AtomicLong steps = new AtomicLong();

    ContinuedProgress(Progress shown) {
        this.shown = shown;
    }

    @Override
    public void expect(long bytes) {
        shown.expect(done.get() + bytes);
    }

    @Override
    public void expect(long bytes, long more) {
        shown.expect(done.get() + bytes, steps.get() + more);
    }

    @Override
    public void advance(long bytes) {
        advance(bytes, 1);
    }

    @Override
    public void advance(long bytes, long more) {
        done.addAndGet(bytes);
        steps.addAndGet(more);
        shown.advance(bytes, more);
    }
}
