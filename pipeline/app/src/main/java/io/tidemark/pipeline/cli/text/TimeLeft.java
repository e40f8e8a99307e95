package io.tidemark.pipeline.cli.text;

/**
 * Estimates how long a run will still take. Each step takes some time, however small it is, and each byte takes some too: a
 * cluster with many small files takes long because of the files, one large table because of its bytes. Both costs are estimated
 * from the run so far. Not for several threads at a time.
 */
final class TimeLeft {
    /** The size of a step in a large file: one chunk. */
    static final double STEP_BYTES = 1 << 20;

    /** Weight of an interval for each newer one: a disk or a network may become slower or faster. */
    private static final double KEPT = 0.97;

    /** If the run so far does not show what a step costs, a step counts as this part of the cost of a chunk's bytes. */
    private static final double USUAL_STEP = 0.25;

    private static final double TRUST_IN_USUAL = 0.01;

    // Weighted sums over the intervals: s for steps, b for bytes in units of STEP_BYTES, t for time in milliseconds.
    private double ss;
    private double sb;
    private double bb;
    private double st;
    private double bt;
    private double steps;
    private double bytes;
    private double time;

    /** Adds what was done in one interval. */
    void add(long milliseconds, long moreBytes, long moreSteps) {
        double b = moreBytes / STEP_BYTES;
        ss = ss * KEPT + (double) moreSteps * moreSteps;
        sb = sb * KEPT + moreSteps * b;
        bb = bb * KEPT + b * b;
        st = st * KEPT + (double) moreSteps * milliseconds;
        bt = bt * KEPT + b * milliseconds;
        steps = steps * KEPT + moreSteps;
        bytes = bytes * KEPT + b;
        time = time * KEPT + milliseconds;
    }

    /** Returns the time that is left in milliseconds; negative if nothing is known yet. */
    double of(long bytesLeft, double stepsLeft) {
        // Least squares of time = perStep * steps + perByte * bytes, with a slight pull towards perStep = USUAL_STEP *
        // perByte.
        double pull = TRUST_IN_USUAL * (ss + bb);
        double a = ss + pull;
        double c = sb - pull * USUAL_STEP;
        double d = bb + pull * USUAL_STEP * USUAL_STEP;
        double determinant = a * d - c * c;
        if (determinant <= 0 || time <= 0) {
            return -1;
        }
        double perStep = (st * d - bt * c) / determinant;
        double perByte = (bt * a - st * c) / determinant;
        if (perStep < 0) {
            perStep = 0;
            perByte = 1;
        } else if (perByte < 0) {
            perStep = 1;
            perByte = 0;
        }
        // The sums above do not see intervals in which nothing was finished, for example while a file is synced. So the
        // estimate is scaled to the whole time.
        double explained = perStep * steps + perByte * bytes;
        return explained <= 0 ? -1 : time / explained * (perStep * stepsLeft + perByte * (bytesLeft / STEP_BYTES));
    }
}
