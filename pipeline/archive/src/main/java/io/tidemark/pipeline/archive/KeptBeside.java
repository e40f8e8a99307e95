package io.tidemark.pipeline.archive;

import io.tidemark.pipeline.base.failure.Detour;
import io.tidemark.pipeline.base.failure.IntegrityFailed;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Marks the failure of a file that conflicts with the archive, and that the repository has kept beside the other one. */
final class KeptBeside extends Detour {
    private KeptBeside() {
        super("the file is kept as conflicting WAL", null);
    }

    static IntegrityFailed marking(IntegrityFailed conflict) {
        conflict.addSuppressed(new KeptBeside());
        return conflict;
    }

    static boolean marks(@Nullable Throwable failure) {
        return failure != null
                && (Stream.of(failure.getSuppressed()).anyMatch(KeptBeside.class::isInstance)
                        || marks(failure.getCause()));
    }
}
