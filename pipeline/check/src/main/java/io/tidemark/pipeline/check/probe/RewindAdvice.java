package io.tidemark.pipeline.check.probe;

import io.tidemark.pipeline.base.config.Advice;

/** Tells users of pg_tde which of PostgreSQL's tools for standbys they must not use. */
public final class RewindAdvice {
    public static final String REBUILD = "`tidemark restore --delta --same-cluster`";

    private RewindAdvice() {}

    /** For pg_tde up to 2.2.0, and if the version is not known. */
    public static Finding unsafe(String probe) {
        return advice(
                probe,
                "pg_rewind and pg_tde_rewind are unsafe here, and so is pg_createsubscriber if WAL is encrypted; this holds for pg_tde up to 2.2.0");
    }

    /** For a later version. */
    public static Finding untested(String probe, String version) {
        return advice(
                probe,
                "pg_rewind and, if WAL is encrypted, pg_createsubscriber are unsafe here; pg_tde_rewind of " + version
                        + " re-encrypts the blocks that it copies, but is untested with Tidemark outside of CloudNativePG");
    }

    private static Finding advice(String probe, String text) {
        return Finding.advice(Advice.REWIND, probe, text, REBUILD + " lets an old primary rejoin");
    }
}
