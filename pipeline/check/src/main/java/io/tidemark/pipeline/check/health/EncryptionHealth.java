package io.tidemark.pipeline.check.health;

import io.tidemark.pipeline.base.config.Concern;
import io.tidemark.pipeline.base.failure.FailureKind;
import io.tidemark.pipeline.check.probe.Finding;
import io.tidemark.pipeline.check.probe.Verdict;
import io.tidemark.pipeline.postgres.WalProtection;

/** Judges whether pg_tde encrypts the WAL, now and after a major upgrade. */
record EncryptionHealth(Findings found) {
    private static final String NEW_KEYS =
            "run `tidemark backup`, stop the server, and run `tidemark restore --in-place`, which makes new WAL keys."
                    + " Rebuild a standby instead. Never edit pg_tde/wal_keys. The steps are in docs/operate/upgrades.md";

    void judge(WalProtection protection) {
        switch (protection) {
            case UNKNOWN, NOT_WANTED -> {
                // Other probes report files that cannot be read, and advise to encrypt the WAL.
            }
            case NOT_BEGUN ->
                found.add(
                        Concern.WAL_UNENCRYPTED,
                        Finding.skipped(
                                Concern.WAL_UNENCRYPTED.probe(),
                                "the server has made a WAL key, but has written nothing with it yet"));
            case ENCRYPTED ->
                found.ok(
                        Concern.WAL_UNENCRYPTED,
                        "WAL is encrypted: archive-push decrypts it, archive-get encrypts it again");
            case ENCRYPTED_UNTIL_UPGRADE ->
                found.warn(
                        Concern.UPGRADE_UNENCRYPTED,
                        "WAL is encrypted now, but would be plain text after pg_tde_upgrade: that returns to timeline 1, for which this server has no WAL key",
                        "before the next major upgrade, " + NEW_KEYS);
            case ENCRYPTED_WITH_OLD_KEY ->
                found.warn(
                        Concern.WAL_KEY_STUCK,
                        "WAL is encrypted, but no restart gives it a new key, because pg_tde has keys of a later timeline from before a major upgrade",
                        "at the next planned downtime, " + NEW_KEYS);
            case PLAIN_BEFORE_RANGES ->
                found.fail(
                        Concern.WAL_UNENCRYPTED,
                        FailureKind.POSTGRES,
                        "new rows are UNENCRYPTED in pg_wal: pg_tde begins no WAL key on this timeline, because it has keys of a later one from before a major upgrade",
                        NEW_KEYS);
            case PLAIN_DESPITE_RANGE ->
                found.fail(
                        Concern.WAL_UNENCRYPTED,
                        FailureKind.POSTGRES,
                        "the WAL of the last checkpoint is UNENCRYPTED in pg_wal, although pg_tde/wal_keys has a key for it",
                        "find out whether the server runs without pg_tde, or whether that file was replaced. With pg_tde, the server cannot read this WAL at its next start");
        }
        boolean isKnown = protection != WalProtection.UNKNOWN && protection != WalProtection.NOT_BEGUN;
        found.otherwise(
                isKnown ? Verdict.OK : Verdict.SKIPPED,
                Concern.WAL_UNENCRYPTED,
                Concern.WAL_KEY_STUCK,
                Concern.UPGRADE_UNENCRYPTED);
    }
}
