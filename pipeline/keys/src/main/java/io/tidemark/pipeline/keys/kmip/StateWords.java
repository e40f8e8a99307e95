package io.tidemark.pipeline.keys.kmip;

import io.tidemark.kmip.message.attribute.State;
import io.tidemark.pipeline.base.host.EnumWord;

/** Helpers for the states of keys. */
final class StateWords {
    private StateWords() {}

    static boolean isDestroyed(State state) {
        return state == State.DESTROYED || state == State.DESTROYED_COMPROMISED;
    }

    /** Returns the state for messages, for example {@code pre-active}. */
    static String of(State state) {
        return EnumWord.of(state);
    }
}
