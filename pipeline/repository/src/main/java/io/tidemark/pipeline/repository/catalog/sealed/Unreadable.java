package io.tidemark.pipeline.repository.catalog.sealed;

import io.tidemark.crypto.CryptoException;
import io.tidemark.pipeline.base.failure.ForeignObject;
import io.tidemark.pipeline.base.failure.IntegrityFailed;
import io.tidemark.pipeline.base.failure.KeysFailed;
import io.tidemark.pipeline.base.failure.NotInThisVersion;
import io.tidemark.pipeline.base.failure.TidemarkException;
import io.tidemark.sinks.AccessRefused;
import io.tidemark.sinks.DamagedObject;
import io.tidemark.sinks.ObjectMissing;
import io.tidemark.sinks.ObjectName;
import io.tidemark.sinks.StoreException;
import java.util.stream.Stream;

/** Recognises errors that concern one object and not the store, so that other objects can still be read. */
public final class Unreadable {
    private Unreadable() {}

    /** Whether an object is damaged, forged or of another cluster. */
    public static boolean isDamaged(Throwable error) {
        return error instanceof ForeignObject || error instanceof IntegrityFailed || error instanceof DamagedObject;
    }

    public static boolean isDamagedOrMissing(Throwable error) {
        return isDamaged(error) || error instanceof ObjectMissing;
    }

    /** Whether an object cannot be read for any reason of its own, an unknown format included. */
    public static boolean isAboutOneObject(Throwable error) {
        return isDamagedOrMissing(error) || isRefused(error) || error instanceof NotInThisVersion;
    }

    /** Whether the store has an object, but does not deliver it: it is in an archive class such as Glacier, or has other permissions. */
    public static boolean isRefused(Throwable error) {
        return error instanceof AccessRefused refused && refused.isAboutOneObject();
    }

    /** Whether WAL cannot be read because of its object, or because pg_tde's key for it is not available. */
    public static boolean isDamagedOrWithoutKey(Throwable error) {
        return isDamagedOrMissing(error) || error instanceof KeysFailed;
    }

    /** Whether the repository is the reason for an error that came while reading. A bug in Tidemark is not. */
    public static boolean isFromRepository(Throwable error) {
        return error instanceof StoreException
                || error instanceof TidemarkException
                || error instanceof CryptoException;
    }

    /** A record of a decision must not be passed over, because it may be sound and say the opposite. WAL and backups may. */
    static AccessRefused refusal(ObjectName name, AccessRefused why) {
        return Stream.of("/wal/", "/stream/", "/rival/", "/pack/", "/manifest").anyMatch(name.value()::contains)
                ? why.ofOneObject()
                : why;
    }
}
