package io.tidemark.pipeline.repository.catalog.manifest;

/** Says how a file is stored, compared with the file on the origin. */
public enum FileState {
    /** Unchanged; the file was not encrypted. */
    PLAIN("plain"),
    /** Decrypted. A restore encrypts the file again, with the key that its manifest line names. */
    OPENED("opened"),
    /** Unchanged and still encrypted by pg_tde. */
    AS_FOUND("as-found");

    private final String word;

    FileState(String word) {
        this.word = word;
    }

    @Override
    public String toString() {
        return word;
    }
}
