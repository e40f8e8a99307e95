package io.tidemark.pipeline.search.keys;

import io.tidemark.crypto.postgres.WalSegmentName;
import io.tidemark.pipeline.base.hint.Message;
import io.tidemark.pipeline.keys.RecipientKey;
import io.tidemark.pipeline.repository.catalog.layout.BackupLabel;
import io.tidemark.pipeline.repository.catalog.layout.SystemIdentifier;
import io.tidemark.pipeline.repository.json.Json;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The history of a repository's keys: which keys protect which backups and WAL, since when, and what their providers say of them. */
public record KeyHistory(
        List<EncryptionKey> encryptionKeys,
        List<RepositoryKey> repositoryKeys,
        List<PrincipalKey> principalKeys,
        @Message List<String> notKnown) {
    /** Segments of one timeline. Some between the first and the last may have another key. */
    public record Wal(SystemIdentifier system, WalSegmentName first, WalSegmentName last, long objects) {}

    /** An incremental backup also counts for the keys of the older packs that it needs. */
    public record Protected(List<BackupLabel> backups, List<Wal> wal) {}

    /**
     * A key of the keyset.
     *
     * @param made null if an earlier version has pruned its first generation
     */
    public record EncryptionKey(
            int number,
            @Nullable Instant made,
            @Nullable Instant replaced,
            @Json.Inline Protected data) {}

    /**
     * A recipient of the keyset.
     *
     * @param pruned when the last generation with this recipient was deleted, or left behind by a re-encryption
     * @param encryptionKeys it has been able to decrypt the encryption keys up to this number; 0 after a re-encryption
     */
    public record RepositoryKey(
            @Json.Inline RecipientKey key,
            Instant since,
            @Nullable Instant replaced,
            @Nullable Instant pruned,
            int encryptionKeys,
            @Json.Inline Answer answer) {}

    /**
     * A principal key of pg_tde.
     *
     * @param since when pg_tde began to use it
     * @param replaced when the last key file stopped using it
     */
    public record PrincipalKey(
            SystemIdentifier system,
            String provider,
            String key,
            @Nullable String id,
            Instant since,
            @Nullable Instant replaced,
            @Json.Inline Answer answer,
            @Json.Inline Protected data) {}

    /** @param why the error, if the key could not be fetched */
    public record Answer(
            State state, @Json.IfPresent @Message @Nullable String why) {}

    public enum State {
        /** The provider has the key, and tells no state. */
        PRESENT,
        PRE_ACTIVE,
        ACTIVE,
        DEACTIVATED,
        COMPROMISED,
        /** The server has the key, but does not give it out in its state. */
        WITHHELD,
        /** Destroyed, absent, or replaced by another key of that name. */
        GONE,
        /** A recovery key, which is not on the host. */
        OFFLINE,
        UNKNOWN
    }
}
