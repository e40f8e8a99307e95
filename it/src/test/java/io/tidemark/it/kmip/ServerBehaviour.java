package io.tidemark.it.kmip;

/**
 * How servers differ in error numbers and in the keys that they return. The values were measured; docs/internals/kmip-servers.md
 * describes them.
 */
public enum ServerBehaviour {
    PYKMIP(0x01, 0x0C, 0x0C, 0x100, 0x01),
    COSMIAN(0x37, 0x37, 0x43, 0x0A, 0x36);

    private final int noSuchKey;
    private final int notYours;
    private final int wrongState;
    private final int wrongTag;
    private final int destroyed;

    ServerBehaviour(int noSuchKey, int notYours, int wrongState, int wrongTag, int destroyed) {
        this.noSuchKey = noSuchKey;
        this.notYours = notYours;
        this.wrongState = wrongState;
        this.wrongTag = wrongTag;
        this.destroyed = destroyed;
    }

    /** Returns the Result Reason for a key that never existed. */
    int noSuchKey() {
        return noSuchKey;
    }

    /** Returns the Result Reason for the key of another client. */
    int notYours() {
        return notYours;
    }

    /** Returns the Result Reason for an operation that the key's state does not allow. */
    int wrongState() {
        return wrongState;
    }

    /** Returns the Result Reason for a modified ciphertext. */
    int wrongTag() {
        return wrongTag;
    }

    /** Returns the Result Reason for a Get of a destroyed key. */
    int destroyed() {
        return destroyed;
    }

    /** Returns whether Get returns a deactivated key. Otherwise only Export does, in versions 2.x. */
    boolean givesDeactivatedKeys() {
        return this == PYKMIP;
    }
}
