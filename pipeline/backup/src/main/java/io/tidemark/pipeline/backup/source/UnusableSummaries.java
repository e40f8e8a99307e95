package io.tidemark.pipeline.backup.source;

/** The WAL summaries do not say for certain what has changed. The message gives the reason, for the backup's report. */
final class UnusableSummaries extends Exception {
    private static final long serialVersionUID = 1L;

    UnusableSummaries(String why) {
        super(why);
    }
}
