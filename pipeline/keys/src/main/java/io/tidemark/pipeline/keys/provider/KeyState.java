package io.tidemark.pipeline.keys.provider;

import io.tidemark.pipeline.base.host.EnumWord;

/** The state of a fetched key, in the terms of KMIP. Destroyed keys are never fetched. */
public enum KeyState {
    /** The provider has no states, as with files and Vault. */
    NOT_KEPT,
    /** pg_tde leaves its keys in this state. */
    PRE_ACTIVE,
    ACTIVE,
    /** The key may still decrypt, but must not encrypt anything new. */
    DEACTIVATED,
    /** Somebody else may know the key. */
    COMPROMISED;

    /** Returns the name for messages, for example {@code pre-active}. */
    public String word() {
        return EnumWord.of(this);
    }
}
