package io.tidemark.crypto.keyset;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.tidemark.crypto.RootMismatch;
import java.security.MessageDigest;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.Locale;

/**
 * Values derived from a cluster's root key for one cluster uuid: the root, by which the cluster is recognised, and the keys for
 * digests of names and of pages. Close this object to wipe the keys. The root is not secret.
 *
 * <p>Source: docs/FORMAT.md.
 */
public final class KeysetDerivations implements AutoCloseable {
    private static final int ROOT_BYTES = 16;
    private static final int KEY_BYTES = 32;

    private final byte[] root;
    private final byte[] names;
    private final byte[] pages;
    private final byte[] pagesGmac;
    private volatile boolean closed;

    KeysetDerivations(byte[] rootKey, String cluster) {
        this.root = Derivation.derive(rootKey, cluster, "root", ROOT_BYTES);
        this.names = Derivation.derive(rootKey, cluster, "names", KEY_BYTES);
        this.pages = Derivation.derive(rootKey, cluster, "pages", KEY_BYTES);
        this.pagesGmac = Derivation.derive(rootKey, cluster, "pages-gmac", PageGmac.KEY_BYTES);
    }

    /** Returns the root as it stands in the configuration and on the recovery sheet: 32 lower-case hex digits. */
    public String rootHex() {
        return HexFormat.of().formatHex(root);
    }

    /**
     * Checks that the keyset has the root that the configuration or the recovery sheet names.
     *
     * @throws RootMismatch if it has another one, so this cluster's {@code init} has not made the keyset
     */
    public void requireRoot(String expectedHex) {
        if (!MessageDigest.isEqual(
                rootHex().getBytes(US_ASCII),
                expectedHex.toLowerCase(Locale.ROOT).getBytes(US_ASCII))) {
            throw new RootMismatch("keyset has root " + rootHex() + ", expected " + expectedHex
                    + ". HINT: the generation is another cluster's or forged; it was not used");
        }
    }

    /** Returns a new digest for names of objects. */
    public NameDigest newNameDigest() {
        requireOpen();
        return new NameDigest(names);
    }

    /** Returns a new digest for pages. Each thread that reads pages needs its own. */
    public PageDigests pages() {
        requireOpen();
        return new PageDigests(pages, pagesGmac);
    }

    @Override
    public void close() {
        closed = true;
        Arrays.fill(names, (byte) 0);
        Arrays.fill(pages, (byte) 0);
        Arrays.fill(pagesGmac, (byte) 0);
    }

    @Override
    public String toString() {
        return "KeysetDerivations[root " + rootHex() + "]";
    }

    private void requireOpen() {
        if (closed) {
            throw new IllegalStateException("derived keys used after they were wiped");
        }
    }
}
