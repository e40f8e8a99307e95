package io.tidemark.sinks.sftp;

import io.tidemark.sinks.StoreException;
import org.jspecify.annotations.Nullable;

/** Reads the private key of a login. The methods are called for each new connection, may block, and throw a {@link StoreException}. */
public interface SshKey {

    /** Returns the content of the key's file, which the caller wipes. */
    byte[] content();

    /** Returns the passphrase of the key; null if none is configured. */
    @Nullable
    String passphrase();
}
