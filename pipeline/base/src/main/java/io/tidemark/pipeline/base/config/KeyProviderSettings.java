package io.tidemark.pipeline.base.config;

import java.nio.file.Path;

/** One key provider, {@code keys.provider.<name>}: a file, or a server whose {@link KeyServerKind} has read it. */
public interface KeyProviderSettings {
    String name();

    /** Returns where its keys are, as the end of a sentence: {@code in the key ring /etc/ring}. */
    String place();

    /**
     * Keys in a file: Tidemark's own key file, or a key ring of pg_tde.
     *
     * @param file absolute; read it with {@link PrivateFile}, which refuses a file that others can read
     */
    record FromFile(String name, Path file) implements KeyProviderSettings {
        @Override
        public String place() {
            return "in the key ring " + file;
        }
    }
}
