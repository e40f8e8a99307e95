package io.tidemark.pipeline.repository.stage;

import io.tidemark.pipeline.base.failure.UsageError;

/**
 * Explains why the native library of Zstandard could not be loaded. An installation has it beside its jars; otherwise it is
 * unpacked into a temporary directory.
 */
public final class ZstdLoading {
    private ZstdLoading() {}

    /**
     * Returns a failure with a hint if the error comes from loading Zstandard, and the error itself otherwise.
     *
     * @param error its message names the file or the class that could not be loaded
     */
    public static Throwable explained(LinkageError error) {
        String message = String.valueOf(error.getMessage()).lines().findFirst().orElse("");
        if (!message.contains("zstd")) {
            return error;
        }
        return new UsageError(
                "the native library of Zstandard cannot be loaded: " + message,
                "the directory lib/ of the installation has none for this processor, and "
                        + System.getProperty("java.io.tmpdir")
                        + " is read-only or mounted noexec: install all of lib/, or name a directory that allows programs, with"
                        + " TIDEMARK_JAVA_OPTS=-Djava.io.tmpdir=DIRECTORY",
                error);
    }
}
