package io.tidemark.pipeline.restore.tde;

/** Whether replayed WAL will be encrypted on the disk. */
public enum WalOnDisk {
    ENCRYPTED("encrypted, under a range of its own"),
    /** The origin did not encrypt it either. */
    PLAIN_AS_ON_ORIGIN("plain, as on the origin"),
    PLAIN_AS_ASKED("PLAIN, although the origin encrypted it (--plain-wal)");

    final String words;

    WalOnDisk(String words) {
        this.words = words;
    }
}
