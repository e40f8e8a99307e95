package io.tidemark.pipeline.repository.catalog.manifest;

import io.tidemark.crypto.keyset.PageDigests;

/** The format number in the metadata of a manifest. It says which page lists the backup's layouts may have. */
public enum BackupFormat {
    /** All page lists are made with HMAC. Every version reads this format. */
    FIRST(1, PageDigests.Kind.HMAC),
    /** New page lists are made with GMAC. Files that have not changed keep the lists of earlier backups. */
    SECOND(2, PageDigests.Kind.GMAC);

    private final int number;
    private final PageDigests.Kind digests;

    BackupFormat(int number, PageDigests.Kind digests) {
        this.number = number;
        this.digests = digests;
    }

    /** @param number 1 or 2 */
    public static BackupFormat of(int number) {
        return values()[number - 1];
    }

    public int number() {
        return number;
    }

    /** Returns the kind of the page lists that a backup of this format makes. */
    public PageDigests.Kind digests() {
        return digests;
    }
}
