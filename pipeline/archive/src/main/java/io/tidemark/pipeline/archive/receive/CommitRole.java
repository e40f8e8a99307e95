package io.tidemark.pipeline.archive.receive;

import io.tidemark.pipeline.postgres.Standbys;

/** What a receiver does about the commits of its server. */
enum CommitRole {
    /** The setting synchronous_standby_names does not include it. */
    NONE,
    /** The setting names it, but after enough standbys that are connected. */
    RESERVE,
    /** Commits may wait for it, so it stores and confirms WAL at once. */
    CONFIRMS,
    /** Only a {@code *} includes it, and other standbys can confirm commits. It keeps the server from choosing it. */
    YIELDS;

    /** Returns the role of a receiver that is not synchronous. */
    static CommitRole of(Standbys standbys, String receiver) {
        if (!standbys.setting().includes(receiver)) {
            return NONE;
        }
        if (standbys.setting().asksFor(receiver)) {
            return standbys.outrank(receiver) ? RESERVE : CONFIRMS;
        }
        return standbys.inPlaceOf(receiver).isEmpty() ? CONFIRMS : YIELDS;
    }
}
