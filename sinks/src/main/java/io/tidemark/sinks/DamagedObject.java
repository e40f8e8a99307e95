package io.tidemark.sinks;

import org.jspecify.annotations.Nullable;

/**
 * The store found something that it has not written so: a name that is not a regular file, an object that became shorter, or a
 * body whose length differs from the announced one.
 */
public final class DamagedObject extends StoreException {

    private static final long serialVersionUID = 1L;

    public DamagedObject(String message, @Nullable Throwable cause) {
        super(message, cause);
    }

    @Override
    public Kind kind() {
        return Kind.INTEGRITY;
    }
}
