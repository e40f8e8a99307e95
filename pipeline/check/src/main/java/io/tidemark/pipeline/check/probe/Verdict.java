package io.tidemark.pipeline.check.probe;

/** The result of a finding, from harmless to serious. */
public enum Verdict {
    OK,
    /** The probe could not run, or did not have to. Nothing is known. */
    SKIPPED,
    /** It works, but somebody should look at it. */
    WARN,
    /** Something that archiving, backup or restore needs is missing. */
    FAIL
}
