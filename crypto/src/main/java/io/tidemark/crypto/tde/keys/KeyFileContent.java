package io.tidemark.crypto.tde.keys;

import io.tidemark.crypto.DamagedTdeFile;
import io.tidemark.crypto.SecretBytes;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The common form of both kinds of key files: a header, and then entries of one size, without a count. An empty file is
 * allowed: it has no header yet.
 */
final class KeyFileContent {
    /** How to handle a file with damaged entries. */
    enum Reading {
        /** Refuses the file. */
        STRICT,
        /**
         * Returns the undamaged entries. Ignores bytes behind the last whole entry, as pg_tde does: a server that died while it
         * was adding an entry leaves such bytes, and overwrites them with its next entry.
         */
        SKIPS_DAMAGE
    }

    static final KeyFileContent EMPTY = new KeyFileContent(null, List.of());

    private final @Nullable PrincipalKeyHeader header;
    private final List<KeyEntry> entries;

    private KeyFileContent(@Nullable PrincipalKeyHeader header, List<KeyEntry> entries) {
        this.header = header;
        this.entries = entries;
    }

    static KeyFileContent read(ByteBuffer lent, String letters, Reading reading) {
        byte[] content = Content.copy(lent);
        if (content.length == 0) {
            return EMPTY;
        }
        PrincipalKeyHeader header = PrincipalKeyHeader.read(content, letters);
        EntryLayout layout = EntryLayout.of(header.version());
        int left = (content.length - PrincipalKeyHeader.BYTES) % layout.bytes();
        if (left != 0 && reading == Reading.STRICT) {
            throw new DamagedTdeFile(
                    content.length - left, "entry of " + left + " bytes, which is truncated: it has " + layout.bytes());
        }
        List<KeyEntry> entries = new ArrayList<>();
        for (int at = PrincipalKeyHeader.BYTES; at + layout.bytes() <= content.length; at += layout.bytes()) {
            KeyEntry entry = KeyEntry.read(layout, content, at);
            if (reading == Reading.STRICT) {
                entry.requireCipher();
            }
            entries.add(entry);
        }
        return new KeyFileContent(header, List.copyOf(entries));
    }

    static KeyFileContent of(PrincipalKeyHeader header, List<KeyEntry> entries) {
        int bytes = EntryLayout.of(header.version()).bytes();
        List<KeyEntry> placed = new ArrayList<>();
        for (KeyEntry entry : entries) {
            placed.add(entry.movedTo(PrincipalKeyHeader.BYTES + (long) bytes * placed.size()));
        }
        return new KeyFileContent(header, List.copyOf(placed));
    }

    Optional<PrincipalKeyHeader> header() {
        return Optional.ofNullable(header);
    }

    List<KeyEntry> entries() {
        return entries;
    }

    /** Verifies the header before the entry. This tells a wrong principal key from a changed entry. */
    InternalKey unwrap(KeyEntry entry, SecretBytes principalKey) {
        if (header == null) {
            throw new IllegalStateException("an entry of a file that has none");
        }
        header.verify(principalKey);
        return entry.unwrap(principalKey);
    }

    byte[] bytes() {
        if (header == null) {
            return new byte[0];
        }
        ByteBuffer file = ByteBuffer.allocate(PrincipalKeyHeader.BYTES
                + Math.multiplyExact(
                        entries.size(), EntryLayout.of(header.version()).bytes()));
        file.put(header.content());
        entries.forEach(entry -> entry.writeTo(file));
        return file.array();
    }
}
