package io.tidemark.pipeline.base.event;

/**
 * INFO tells the operator what happens, at most one line for each segment. WARN and ERROR are for what a person should look at.
 * DEBUG is for developers and for the metrics.
 */
public enum Severity {
    DEBUG,
    INFO,
    WARN,
    ERROR
}
