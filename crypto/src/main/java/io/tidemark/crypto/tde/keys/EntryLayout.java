package io.tidemark.crypto.tde.keys;

/**
 * The offsets of the fields in an entry of a key file, in bytes from the entry's beginning. docs/internals/pg_tde-files.md has them in a
 * table.
 *
 * @param bytes length of an entry
 * @param authenticated how many of the entry's first bytes the tag authenticates
 * @param cipher offset of the cipher's number (u32), or {@link #NONE} in versions that have only AES-128
 * @param type offset of the entry's type (u32)
 * @param place offset of what the key is for: tablespace and relation (u32 each), or LSN (u64) and timeline (u32)
 * @param entryIv offset of the IV with which the key is wrapped (16 bytes)
 * @param tag offset of the wrapped key's tag (16 bytes)
 * @param baseIv offset of the IV from which those of pages or WAL are derived (16 bytes)
 * @param wrappedKey offset of the wrapped key (16 or 32 bytes, depending on the cipher)
 * @param alwaysOne offset of a field that pg_tde no longer uses, but sets to 1; or {@link #NONE}
 */
record EntryLayout(
        int bytes,
        int authenticated,
        int cipher,
        int type,
        int place,
        int entryIv,
        int tag,
        int baseIv,
        int wrappedKey,
        int alwaysOne) {
    static final int NONE = -1;

    private static final EntryLayout TDE_3 = new EntryLayout(96, 16, NONE, 8, 0, 64, 80, 32, 16, 48);
    private static final EntryLayout TDE_4 = new EntryLayout(96, 16, 0, 12, 4, 16, 32, 48, 64, NONE);
    private static final EntryLayout WEK_1 = new EntryLayout(96, 8, NONE, 40, 48, 64, 80, 24, 8, 0);
    private static final EntryLayout WEK_2 = new EntryLayout(104, 8, 0, 4, 8, 24, 40, 56, 72, NONE);

    static EntryLayout of(KeyFileVersion version) {
        return switch (version) {
            case TDE_3 -> TDE_3;
            case TDE_4 -> TDE_4;
            case WEK_1 -> WEK_1;
            case WEK_2 -> WEK_2;
        };
    }

    boolean knowsAes256() {
        return cipher != NONE;
    }
}
