package io.tidemark.pipeline.api;

import io.tidemark.pipeline.base.hint.ClusterHints;
import io.tidemark.pipeline.check.probe.Finding;
import io.tidemark.pipeline.runtime.report.FailureKinds;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** An operation has failed. Programs decide by its {@link #kind}; the message and the hint are for people. */
public final class TidemarkFailure extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final Kind kind;
    private final @Nullable String hint;
    private final @Nullable RestoreObjection objection;

    /** The kinds are those of the commands' exit codes, which docs/reference/exit-codes.md explains. */
    public enum Kind {
        USAGE,
        NOT_IN_THIS_VERSION,
        INTEGRITY,
        KEYS,
        STORE,
        POSTGRES,
        REFUSED,
        BUSY,
        DEADLINE,
        BUG
    }

    private TidemarkFailure(
            Kind kind, String message, @Nullable String hint, @Nullable RestoreObjection objection, Throwable cause) {
        super(message, cause);
        this.kind = kind;
        this.hint = hint;
        this.objection = objection;
    }

    static TidemarkFailure of(Throwable failure, ClusterHints hints) {
        return failure instanceof TidemarkFailure ours ? ours : of(failure, hints, null);
    }

    static TidemarkFailure of(Throwable failure, ClusterHints hints, @Nullable RestoreObjection objection) {
        Finding.Shown shown = Finding.failed("", failure).shown(hints);
        return new TidemarkFailure(
                FailureKinds.of(failure)
                        .map(known -> Kind.valueOf(known.name()))
                        .orElse(Kind.BUG),
                shown.found(),
                shown.hint(),
                objection,
                failure);
    }

    public Kind kind() {
        return kind;
    }

    /** Returns what a person can do about it. */
    public Optional<String> hint() {
        return Optional.ofNullable(hint);
    }

    /** Returns what {@link RestoreOptions#despite} would have to accept; empty for all other failures. */
    public Optional<RestoreObjection> objection() {
        return Optional.ofNullable(objection);
    }

    /** Stack traces show this text, so it has the hint too. */
    @Override
    public String getLocalizedMessage() {
        return getMessage() + (hint == null ? "" : "\nHINT: " + hint);
    }
}
