package io.tidemark.pipeline.base.failure;

import org.jspecify.annotations.Nullable;

/**
 * A stored object that no key of the keyset can open, although the keyset was just read again: the object is damaged or forged.
 * It has a class of its own because a writer and a reader go on after it: the writer stores its file under {@code
 * <name>.again.<digest>}, and the reader looks for the file there. {@code docs/FORMAT.md} describes these names.
 */
public final class ForeignObject extends TidemarkException {
    public ForeignObject(String message, @Nullable Throwable cause) {
        super(message, null, cause);
    }

    @Override
    public FailureKind kind() {
        return FailureKind.INTEGRITY;
    }
}
