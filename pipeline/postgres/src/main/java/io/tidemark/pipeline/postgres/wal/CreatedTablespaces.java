package io.tidemark.pipeline.postgres.wal;

/** Decides where a restored server puts a tablespace when it replays {@code CREATE TABLESPACE}. */
public interface CreatedTablespaces {
    /** Puts each tablespace where the origin had it. */
    CreatedTablespaces AS_RECORDED = (tablespace, location) -> Place.AS_RECORDED;

    /** Puts each tablespace into the data directory. */
    CreatedTablespaces INSIDE = (tablespace, location) -> Place.INSIDE;

    enum Place {
        /** At the path in the record. Replay replaces an existing link in {@code pg_tblspc}. */
        AS_RECORDED,
        /** Where an existing link in {@code pg_tblspc} leads, or else in a directory there. */
        INSIDE
    }

    /**
     * @param tablespace OID; 0 if the record continues in the next segment
     * @param location path on the origin as bytes, given; empty if the OID is 0
     */
    Place of(long tablespace, byte[] location);
}
