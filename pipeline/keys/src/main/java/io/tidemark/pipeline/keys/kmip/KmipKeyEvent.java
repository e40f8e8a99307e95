package io.tidemark.pipeline.keys.kmip;

import io.tidemark.pipeline.base.event.EventKind;
import io.tidemark.pipeline.base.event.Severity;

/** Events about keys at a KMIP server that people should know about, although the work continues. */
final class KmipKeyEvent {
    static final EventKind KEY_COMPROMISED = new EventKind(
            "TM-KEY-007",
            Severity.WARN,
            "a key is marked as compromised at its server: it still decrypts, but name another one and rotate");
    static final EventKind KEY_RETIRED = new EventKind(
            "TM-KEY-008",
            Severity.WARN,
            "a key is deactivated at its server, and not every server returns such a key: name another one "
                    + "and rotate");
    static final EventKind KEY_LEFT_OVER = new EventKind(
            "TM-KEY-009",
            Severity.WARN,
            "somebody else made a key with the same name at the same moment: ours is left over at the server "
                    + "and not used. Destroy it only if `tidemark keys status` shows its identifier nowhere");
    static final EventKind NAMESAKES = new EventKind(
            "TM-KEY-010",
            Severity.WARN,
            "several keys have the name of a key that pg_tde uses: the right one was found by a signature, "
                    + "but pg_tde itself does not start with two. Rename the others, and destroy none");

    private KmipKeyEvent() {}
}
