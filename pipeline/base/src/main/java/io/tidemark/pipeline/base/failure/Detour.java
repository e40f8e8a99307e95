package io.tidemark.pipeline.base.failure;

import org.jspecify.annotations.Nullable;

/**
 * Tells a caller inside Tidemark to take another way: to read a segment again, for example, or to try the next repository.
 * The caller catches it, so users never see it. If it ends a command all the same, that is a bug.
 *
 * <p>Several steps that run side by side may throw the same detour. The caller gets the first one, and the others mean nothing.
 */
public abstract class Detour extends RuntimeException {
    private static final long serialVersionUID = 1L;

    protected Detour(@Nullable String why) {
        super(why);
    }

    protected Detour(@Nullable String why, @Nullable Throwable cause) {
        super(why, cause);
    }
}
