package io.tidemark.sinks;

import org.jspecify.annotations.Nullable;

/** The store refuses the request: missing permissions, wrong credentials, or a read-only file system. */
public final class AccessRefused extends StoreException {

    private static final long serialVersionUID = 1L;

    private final boolean aboutOneObject;

    public AccessRefused(String message, @Nullable Throwable cause) {
        this(message, cause, /* aboutOneObject= */ false);
    }

    private AccessRefused(String message, @Nullable Throwable cause, boolean aboutOneObject) {
        super(message, cause);
        this.aboutOneObject = aboutOneObject;
    }

    /** Returns the same refusal for a caller that has read other objects of this store. The object may be in an archive class, for example. */
    public AccessRefused ofOneObject() {
        return new AccessRefused(String.valueOf(getMessage()), getCause(), /* aboutOneObject= */ true);
    }

    /** Whether other objects may still be read. */
    public boolean isAboutOneObject() {
        return aboutOneObject;
    }

    @Override
    public Kind kind() {
        return Kind.REFUSED;
    }
}
