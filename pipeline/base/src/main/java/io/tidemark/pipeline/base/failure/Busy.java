package io.tidemark.pipeline.base.failure;

/** Another run of Tidemark is working on the same cluster. */
public final class Busy extends TidemarkException {
    public Busy(String message) {
        super(message, null, null);
    }

    public Busy(String message, String hint) {
        super(message, hint, null);
    }

    @Override
    public FailureKind kind() {
        return FailureKind.BUSY;
    }

    @Override
    public boolean isTransient() {
        return true;
    }
}
