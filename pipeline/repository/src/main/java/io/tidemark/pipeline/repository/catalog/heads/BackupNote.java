package io.tidemark.pipeline.repository.catalog.heads;

import io.tidemark.pipeline.repository.catalog.sealed.Facts;

/** What a person has written about a backup. It is in the manifest's metadata, where older readers ignore it. */
public final class BackupNote {
    public static final int MOST_CHARACTERS = 200;

    private static final String FACT = "note";

    private BackupNote() {}

    /** Returns the note of a manifest; empty if it has none. */
    public static String of(Facts facts) {
        return facts.text(FACT).orElse("");
    }

    /** @param note empty for none */
    public static Facts into(Facts facts, String note) {
        return note.isEmpty() ? facts : facts.with(FACT, note);
    }
}
