package io.tidemark.sinks;

import org.jspecify.annotations.Nullable;

/**
 * This place cannot keep the promises of {@link ObjectStore}: it has no hard links or no fsync of directories, or it is a soft
 * NFS mount.
 */
public final class StoreUnsuitable extends StoreException {

    private static final long serialVersionUID = 1L;

    private final boolean lacksConditionalWrites;

    public StoreUnsuitable(String message, @Nullable Throwable cause) {
        this(message, /* lacksConditionalWrites= */ false, cause);
    }

    private StoreUnsuitable(String message, boolean lacksConditionalWrites, @Nullable Throwable cause) {
        super(message, cause);
        this.lacksConditionalWrites = lacksConditionalWrites;
    }

    /** The store overwrites objects, or refuses the condition that forbids it. */
    public static StoreUnsuitable withoutConditionalWrites(String message, @Nullable Throwable cause) {
        return new StoreUnsuitable(message, /* lacksConditionalWrites= */ true, cause);
    }

    /** Returns whether the store cannot keep two writers of one name apart. A trial then leaves the hint to its caller. */
    public boolean lacksConditionalWrites() {
        return lacksConditionalWrites;
    }

    @Override
    public Kind kind() {
        return Kind.UNSUITABLE;
    }
}
