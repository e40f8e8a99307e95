package io.tidemark.pipeline.repository.catalog.manifest;

/** The kinds of file lines in a manifest. Other files, such as devices, are refused. */
enum EntryKind {
    RELATION("relation"),
    OTHER("other"),
    DIRECTORY("directory"),
    LINK("link");

    private final String word;

    EntryKind(String word) {
        this.word = word;
    }

    @Override
    public String toString() {
        return word;
    }
}
