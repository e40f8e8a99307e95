package io.tidemark.kmip.testing;

import io.tidemark.kmip.message.ProtocolVersion;
import java.util.List;

/** The differences between real servers that matter for tests; {@code docs/internals/kmip-servers.md} has all of them. */
public enum Dialect {
    /** Cosmian KMS 5.26 hides keys of other owners, and returns a deactivated key only by Export. */
    COSMIAN(0x37, 0x37, 0x43, 0x0A),
    /**
     * PyKMIP 0.11 has neither KMIP 2.1 nor Export, tells that a key belongs to somebody else, and returns keys in any state.
     */
    PYKMIP(0x01, 0x0C, 0x0C, 0x100);

    private final int noSuchKey;
    private final int notYours;
    private final int wrongState;
    private final int wrongTag;

    Dialect(int noSuchKey, int notYours, int wrongState, int wrongTag) {
        this.noSuchKey = noSuchKey;
        this.notYours = notYours;
        this.wrongState = wrongState;
        this.wrongTag = wrongTag;
    }

    List<ProtocolVersion> versions() {
        return ProtocolVersion.SUPPORTED.stream()
                .filter(version -> this == COSMIAN || !version.equals(ProtocolVersion.V2_1))
                .toList();
    }

    KmsRefusal noSuchKey(String id) {
        return new KmsRefusal(noSuchKey, "Could not locate object: " + id);
    }

    KmsRefusal notYours(String id) {
        return new KmsRefusal(notYours, "Could not locate object: " + id);
    }

    KmsRefusal wrongState(String what) {
        return new KmsRefusal(wrongState, what);
    }

    KmsRefusal destroyed(String id) {
        return this == COSMIAN ? new KmsRefusal(0x36, "DENIED") : noSuchKey(id);
    }

    KmsRefusal wrongTag(Throwable cause) {
        return new KmsRefusal(wrongTag, "the tag does not verify", cause);
    }

    boolean hasExport() {
        return this == COSMIAN;
    }

    /** Returns whether Get is refused for a deactivated key. */
    boolean keepsDeactivatedKeys() {
        return this == COSMIAN;
    }

    /** Returns whether the answer to Get includes the key's attributes. */
    boolean sendsAttributesWithKeys() {
        return this == COSMIAN;
    }

    /** Returns whether the server still knows a destroyed key. */
    boolean remembersDestroyedKeys() {
        return this == COSMIAN;
    }

    /** Returns the identifier of the object with this number, counted from 1. */
    String identifier(int n) {
        return this == COSMIAN
                ? String.format("%08x-0c05-4a11-8000-00000000c0de", n * 0x9E3779B1)
                : Integer.toString(n);
    }
}
