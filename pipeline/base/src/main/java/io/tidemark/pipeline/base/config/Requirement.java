package io.tidemark.pipeline.base.config;

/**
 * {@code repository.<name>.required}: whether archiving succeeds only after this repository has the file, or the repository may
 * lag behind.
 */
public enum Requirement {
    REQUIRED,
    OPTIONAL
}
