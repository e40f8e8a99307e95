package io.tidemark.pipeline.demo;

import io.tidemark.crypto.tde.keys.ProviderFile;
import java.nio.file.Path;
import java.util.List;

/** The database server of {@link StackDemo}, whose principal key is at the KMS. The demo calls these methods in their order. */
sealed interface EncryptedServer permits PgTdeServer, SimulatedServer {
    /** The name of the first principal key. */
    String FIRST_KEY = "harbour-1";

    /** Makes the cluster, and prints whether its pg_tde is real or simulated. */
    void create();

    /** Makes the principal key at the KMS. The server is stopped before and afterwards. */
    void useKeyAt(ProviderFile.KmipOptions kms);

    /** Backs up the running server. */
    void backUp();

    void rotatePrincipalKey();

    /** Returns when the bucket has all commits. */
    void archiveEverything();

    /**
     * Restores the lost cluster under a new principal key, and returns when its server accepts writes.
     *
     * @param ring the key ring, in which the restore creates the key
     * @param options the options of the restore that say so
     */
    void recover(Path ring, String key, List<String> options);
}
