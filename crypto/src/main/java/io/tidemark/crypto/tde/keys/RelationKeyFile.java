package io.tidemark.crypto.tde.keys;

import io.tidemark.crypto.DamagedTdeFile;
import io.tidemark.crypto.SecretBytes;
import io.tidemark.crypto.tde.keys.KeyFileContent.Reading;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * The keys of a database's encrypted relations, {@code <database's OID>_keys}. There is one for each relation, wrapped with the
 * principal key that the header names. Only the name of the file says which database it is for. {@code 1663_keys} is such a
 * file without entries.
 *
 * <p>This reads and writes versions 3 and 4. Base IVs are not authenticated: if one was changed, the checksums of the decrypted
 * pages are wrong.
 *
 * <p>Source: pg_tde 2.2.0, {@code TDEMapEntry} (src/access/pg_tde_tdemap.c).
 */
public final class RelationKeyFile {
    static final String LETTERS = "TDE";

    private static final int EMPTY_SLOT = 0;
    private static final int KEY = 1;

    private final KeyFileContent content;
    private final List<Entry> entries;
    private final List<Fault> faults;

    private RelationKeyFile(KeyFileContent content, List<Fault> faults) {
        this.content = content;
        this.faults = List.copyOf(faults);
        Set<Long> damaged = faults.stream().map(fault -> fault.why().offset()).collect(Collectors.toSet());
        this.entries = content.entries().stream()
                .filter(entry -> entry.type() == KEY && !damaged.contains(entry.offset()))
                .map(Entry::new)
                .toList();
    }

    /**
     * Reads a whole file. This needs no key.
     *
     * @param content the file, lent
     * @throws io.tidemark.crypto.DamagedTdeFile if pg_tde would not write such a file, or if it ends within an entry
     * @throws io.tidemark.crypto.UnknownTdeVersion for a version that is not known
     */
    public static RelationKeyFile read(ByteBuffer content) {
        KeyFileContent read = KeyFileContent.read(content, LETTERS, Reading.STRICT);
        read.entries().forEach(RelationKeyFile::require);
        return new RelationKeyFile(read, List.of());
    }

    /**
     * As {@link #read}, but skips damaged entries, each of which loses the key of one relation: see {@link #faults()}. It
     * ignores an incomplete last entry, as pg_tde does. Use this only when a second reading has shown that the server is not
     * just writing the file.
     */
    public static RelationKeyFile readUndamaged(ByteBuffer content) {
        KeyFileContent read = KeyFileContent.read(content, LETTERS, Reading.SKIPS_DAMAGE);
        List<Fault> faults = new ArrayList<>();
        for (KeyEntry entry : read.entries()) {
            try {
                require(entry);
                entry.requireCipher();
            } catch (DamagedTdeFile damaged) {
                faults.add(new Fault(new Entry(entry), new DamagedTdeFile(entry.offset(), damaged.what(), damaged)));
            }
        }
        return new RelationKeyFile(read, faults);
    }

    private static void require(KeyEntry entry) {
        switch (entry.type()) {
            case EMPTY_SLOT -> {
                if (!entry.isAllZero()) {
                    throw entry.damaged(0, "empty entry that is not all zeros");
                }
            }
            case KEY -> {
                if (entry.placeNumber(Entry.TABLESPACE) == 0 || entry.placeNumber(Entry.RELATION) == 0) {
                    throw entry.damaged(0, "entry without a relation");
                }
            }
            default -> throw entry.damagedType();
        }
    }

    /**
     * Returns a new file with these keys, wrapped, in this order.
     *
     * @param header signed with this principal key; it decides the version of the file
     * @param keys lent
     * @param random makes the IVs with which the keys are wrapped
     * @throws io.tidemark.crypto.KeyMismatch if another key has signed the header
     */
    public static RelationKeyFile of(
            PrincipalKeyHeader header, List<RelationKey> keys, SecretBytes principalKey, SecureRandom random) {
        if (!header.version().isOf(LETTERS)) {
            throw new IllegalArgumentException("header of version " + header.version() + " for keys of relations");
        }
        header.verify(principalKey);
        EntryLayout layout = EntryLayout.of(header.version());
        List<KeyEntry> entries = new ArrayList<>();
        for (RelationKey key : keys) {
            entries.add(KeyEntry.wrap(layout, KEY, key.place(), key.key(), principalKey, random));
        }
        return new RelationKeyFile(KeyFileContent.of(header, entries), List.of());
    }

    /**
     * Returns this file with more keys at its end. The existing bytes stay as they are.
     *
     * @param keys lent; for relations that have no key in this file
     * @param principalKey lent
     * @param random makes the IVs with which the keys are wrapped
     * @throws io.tidemark.crypto.KeyMismatch if another key has signed the header
     */
    public RelationKeyFile append(List<RelationKey> keys, SecretBytes principalKey, SecureRandom random) {
        PrincipalKeyHeader header = content.header()
                .orElseThrow(() -> new IllegalArgumentException("a file without a header takes no entry"));
        List<KeyEntry> longer = new ArrayList<>(content.entries());
        longer.addAll(of(header, keys, principalKey, random).content.entries());
        return new RelationKeyFile(KeyFileContent.of(header, longer), faults);
    }

    /** Returns the header. Empty if the file is empty: then it has no principal key yet. */
    public Optional<PrincipalKeyHeader> header() {
        return content.header();
    }

    /** Returns the entries that have a key, in the order of the file, without free slots. */
    public List<Entry> entries() {
        return entries;
    }

    /** Returns the damaged entries, which are in no other list. The relation that such an entry names may be wrong, too. */
    public List<Fault> faults() {
        return faults;
    }

    /**
     * Returns the first entry for this relation, which is the one that pg_tde uses. If there is none, pg_tde treats the
     * relation as a plain one.
     */
    public Optional<Entry> find(long tablespace, long relation) {
        return entries.stream()
                .filter(entry -> entry.tablespace() == tablespace && entry.relation() == relation)
                .findFirst();
    }

    /**
     * Returns the key in an entry of this file. Verifies the header first.
     *
     * @param principalKey lent
     * @throws io.tidemark.crypto.KeyMismatch if this is not the key that signed the header
     * @throws io.tidemark.crypto.DamagedTdeFile if it is the right key, but the entry does not open
     */
    public InternalKey unwrap(Entry entry, SecretBytes principalKey) {
        return content.unwrap(entry.entry, principalKey);
    }

    /** Returns the file with all its bytes, except for an incomplete last entry. */
    public byte[] content() {
        return content.bytes();
    }

    @Override
    public String toString() {
        return "RelationKeyFile[" + header().map(PrincipalKeyHeader::toString).orElse("no header") + ", "
                + entries.size() + " keys]";
    }

    /**
     * A damaged entry.
     *
     * @param entry only says for which relation it was
     */
    public record Fault(Entry entry, DamagedTdeFile why) {}

    public static final class Entry {
        private static final int TABLESPACE = 0;
        private static final int RELATION = 4;

        private final KeyEntry entry;

        private Entry(KeyEntry entry) {
            this.entry = entry;
        }

        /** Returns the tablespace's OID, 32 bits unsigned; 1663 is pg_default. */
        public long tablespace() {
            return Integer.toUnsignedLong(entry.placeNumber(TABLESPACE));
        }

        /** Returns the relation's file number, 32 bits unsigned. */
        public long relation() {
            return Integer.toUnsignedLong(entry.placeNumber(RELATION));
        }

        public InternalKey.Cipher cipher() {
            return entry.cipher();
        }

        /** Returns the offset of the entry in its file. */
        public long offset() {
            return entry.offset();
        }

        /** Returns SHA-256 of base IV ‖ wrapped key, in hex. Copies of an entry have the same one. Not secret. */
        public String fingerprint() {
            return entry.fingerprint();
        }

        /**
         * Returns whether this entry has a key that was already opened elsewhere. They are compared by their base IV, which is
         * random, and stays when a change of the principal key wraps the key again.
         */
        public boolean isOf(InternalKey key) {
            return entry.hasBaseIvOf(key);
        }

        @Override
        public String toString() {
            return tablespace() + "/" + relation() + " " + cipher();
        }
    }

    /**
     * A key and its relation.
     *
     * @param tablespace OID, 32 bits unsigned
     * @param relation file number, 32 bits unsigned
     * @param key owned by the caller
     */
    public record RelationKey(long tablespace, long relation, InternalKey key) {
        public RelationKey {
            if (tablespace < 1 || tablespace > 0xFFFFFFFFL || relation < 1 || relation > 0xFFFFFFFFL) {
                throw new IllegalArgumentException("invalid relation: " + tablespace + "/" + relation);
            }
        }

        private byte[] place() {
            return ByteBuffer.allocate(8)
                    .order(ByteOrder.LITTLE_ENDIAN)
                    .putInt((int) tablespace)
                    .putInt((int) relation)
                    .array();
        }
    }
}
