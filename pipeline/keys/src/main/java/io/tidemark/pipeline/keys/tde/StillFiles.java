package io.tidemark.pipeline.keys.tde;

import io.tidemark.crypto.tde.keys.WalKeyFile;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/**
 * Collects a server's {@code pg_tde/} files while the server may write them. A file with keys is accepted as soon as two
 * readings of it are the same, independently of the others: each CREATE TABLE changes one, so all files together may never be
 * the same twice. The other files say where principal keys are. They must be the same in the last two readings, because pg_tde
 * writes them before a key file refers to them.
 */
final class StillFiles {
    private final Map<String, byte[]> taken = new HashMap<>();
    private TdeFiles before = TdeFiles.none();
    private Instant changed = Instant.EPOCH;
    private boolean begun;
    private boolean torn;

    /** Returns the names of accepted files, which need not be read again. */
    Set<String> taken() {
        return Collections.unmodifiableSet(taken.keySet());
    }

    /**
     * Adds a reading.
     *
     * @param reading all existing files, except the accepted ones
     * @return whether all files are accepted or unchanged
     */
    boolean add(TdeFiles reading) {
        torn = false;
        boolean still = begun;
        boolean others = begun;
        Set<String> names = new HashSet<>(before.names());
        names.addAll(reading.names());
        names.removeAll(taken.keySet());
        for (String name : names) {
            ByteBuffer now = reading.content(name).orElse(null);
            boolean agrees =
                    now != null && before.content(name).filter(now::equals).isPresent();
            if (agrees && name.equals(TdeFiles.WAL_KEYS) && hasTornStart(reading)) {
                torn = true;
                agrees = false;
            }
            if (agrees && now != null && hasKeys(name)) {
                taken.put(name, bytes(now));
            }
            still &= agrees;
            others &= agrees || torn && name.equals(TdeFiles.WAL_KEYS);
        }
        torn &= others;
        changed = reading.changed().isAfter(changed) ? reading.changed() : changed;
        before = reading;
        begun = true;
        return still;
    }

    /**
     * Whether in the last two readings the only problem was a half-written range of WAL, which was the same in both. A server
     * never takes so long to write it, so it is damaged.
     */
    boolean isTorn() {
        return torn;
    }

    /** Returns all files, each as it was when it was accepted. */
    TdeFiles files() {
        Map<String, byte[]> all = new HashMap<>(taken);
        for (String name : before.names()) {
            all.putIfAbsent(name, bytes(before.content(name).orElseThrow()));
        }
        return TdeFiles.of(all, changed);
    }

    private static boolean hasTornStart(TdeFiles files) {
        return !files.unreadable().containsKey(TdeFiles.WAL_KEYS)
                && files.walKeys().map(WalKeyFile::hasTornStart).orElse(false);
    }

    private static boolean hasKeys(String name) {
        return TdeFileName.parse(name)
                .filter(parsed ->
                        parsed.kind() == TdeFileName.Kind.RELATION_KEYS || parsed.kind() == TdeFileName.Kind.WAL_KEYS)
                .isPresent();
    }

    private static byte[] bytes(ByteBuffer content) {
        byte[] bytes = new byte[content.remaining()];
        content.duplicate().get(bytes);
        return bytes;
    }
}
