package io.tidemark.pipeline.base.config;

import static io.tidemark.pipeline.base.config.Concern.Scope.CLUSTER;
import static io.tidemark.pipeline.base.config.Concern.Scope.REPOSITORY;
import static io.tidemark.pipeline.base.config.Concern.Seen.BY_ALL;
import static io.tidemark.pipeline.base.config.Concern.Seen.BY_ASKING;
import static io.tidemark.pipeline.base.config.Concern.Seen.BY_SERVICE;

import io.tidemark.pipeline.base.hint.ShownCommand;
import java.util.List;
import java.util.Locale;
import java.util.Set;

/** The things that can leave a cluster unprotected. Their names never change, because alerts and scripts use them. */
public enum Concern {
    WAL_WAITS("archiver", CLUSTER, BY_ALL, "WAL waits to be archived", "check"),
    ARCHIVER_OFF("archive_mode", CLUSTER, BY_ALL, "the primary does not archive", "check"),
    WAL_GIVEN_UP("given-up", CLUSTER, BY_ALL, "WAL was given up, and no later backup is known", "backup"),
    PROMOTION_WAITS(
            "promotion",
            CLUSTER,
            BY_ALL,
            "a promotion waits, and can make this standby a primary at any time",
            "check"),
    RESTORE_UNFINISHED(
            "opening", CLUSTER, BY_ALL, "a restored or promoted server still needs its corrections", "check"),
    FILLING_UNFINISHED(
            "filling", CLUSTER, BY_ALL, "an instant recovery is not filled yet, and no backup can be taken", "filling"),
    FILLING_STUCK("filling", CLUSTER, BY_ALL, "the filling of an instant recovery cannot go on", "filling"),
    FILLING_STRAY("filling", CLUSTER, BY_ALL, "the data directory has a copy of another one's filling", "filling"),
    PG_WAL_UNREADABLE("pg_wal", CLUSTER, BY_SERVICE, "pg_wal cannot be read", "daemon status"),
    SLOT_FILLS_WAL("slots", CLUSTER, BY_ALL, "a replication slot can fill pg_wal", "check"),
    RECEIVER_STOPPED("slots", CLUSTER, BY_ASKING, "WAL is not streamed", "check"),
    KEY_UNAVAILABLE("keys", CLUSTER, BY_ASKING, "a key cannot be fetched", "check"),
    WAL_UNENCRYPTED("pg_tde", CLUSTER, BY_ALL, "the server should encrypt its WAL, but writes plain text", "check"),
    WAL_KEY_STUCK("pg_tde", CLUSTER, BY_ALL, "pg_tde cannot begin a new WAL key", "check"),
    UPGRADE_UNENCRYPTED("pg_tde", CLUSTER, BY_ALL, "WAL would be plain text after a major upgrade", "check"),
    CERTIFICATE_EXPIRES("certificates", CLUSTER, BY_ASKING, "a certificate expires soon", "check"),
    JOB_FAILED("jobs", CLUSTER, BY_SERVICE, "a scheduled job has failed", "daemon status"),
    RPO_MISSED(
            "objectives",
            CLUSTER,
            BY_ALL,
            "a commit is older than the RPO, and no required repository has it",
            "check"),
    RTO_MISSED("objectives", CLUSTER, BY_ALL, "no rehearsal shows that a restore meets the RTO", "rehearse"),
    REHEARSAL_OLD("rehearsal", CLUSTER, BY_ALL, "no restore was rehearsed for too long", "rehearse"),
    SHEET_OLD("sheet", CLUSTER, BY_ASKING, "the last recovery sheet is out of date", "sheet"),
    REPOSITORY_UNREADABLE("store", REPOSITORY, BY_ALL, "the repository cannot be read", "check"),
    REPOSITORY_LEFT("store", REPOSITORY, BY_ALL, "the cluster has left this repository", "info"),
    REPOSITORY_REFUSES("store", REPOSITORY, BY_ASKING, "the repository takes no files", "check"),
    REPOSITORY_FULL("space", REPOSITORY, BY_ALL, "the disk of the repository is full", "expire"),
    REPOSITORY_DAMAGED(
            "closure",
            REPOSITORY,
            BY_ALL,
            "objects that a restore needs are corrupt or missing, or a backup lacks a part of its cluster",
            "verify"),
    REPOSITORY_BEHIND("lag", REPOSITORY, BY_ALL, "another repository has newer WAL or a newer backup", "copy"),
    NO_BACKUP("restore", REPOSITORY, BY_ALL, "there is no backup to restore from", "backup"),
    BACKUP_OLD("restore", REPOSITORY, BY_ALL, "the newest backup is too old", "backup"),
    BAD_BLOCKS("restore", REPOSITORY, BY_ALL, "the newest backup has found bad blocks", "info"),
    WAL_MISSING("restore", REPOSITORY, BY_ALL, "WAL after the newest backup is missing or damaged", "backup"),
    OLD_WAL_MISSING("restore", REPOSITORY, BY_ALL, "WAL before the newest backup is missing or damaged", "wal gaps"),
    WAL_OLD("wal-age", REPOSITORY, BY_ALL, "the repository has received no WAL for an hour", "check"),
    WAL_STILL_ENCRYPTED("closure", REPOSITORY, BY_ALL, "some WAL needs the principal key of pg_tde", "wal convert"),
    WAL_STORED_TWICE("closure", REPOSITORY, BY_ALL, "damaged or forged objects hold names of WAL files", "verify"),
    CONFLICTING_WAL("rivals", REPOSITORY, BY_ALL, "two servers wrote different WAL for one timeline", "check"),
    TIMELINE_UNREACHABLE("closure", REPOSITORY, BY_ALL, "no restore reaches a timeline", "check"),
    PRODUCTION_UNCERTAIN(
            "restore", REPOSITORY, BY_ALL, "it is not certain which system or timeline is production", "check"),
    COMMITS_LEFT_OUT(
            "restore", REPOSITORY, BY_ALL, "a promotion has left out commits that the archive has", "timeline"),
    REHEARSAL_FAILED("rehearsal", REPOSITORY, BY_ALL, "the last rehearsal has failed", "rehearse");

    /** Whether the cluster has one finding, or each repository has its own. */
    enum Scope {
        CLUSTER,
        REPOSITORY
    }

    /** Who can observe it. */
    public enum Seen {
        BY_ALL,
        /** It takes a question to the server or to a key server, or a write. {@code info} does none of these. */
        BY_ASKING,
        BY_SERVICE
    }

    private final String probe;
    private final Scope scope;
    private final Seen seen;
    private final String sentence;
    private final String command;

    Concern(String probe, Scope scope, Seen seen, String sentence, String command) {
        this.probe = probe;
        this.scope = scope;
        this.seen = seen;
        this.sentence = sentence;
        this.command = command;
    }

    /** Returns the name of its line in the report of {@code check}. */
    public String probe() {
        return probe;
    }

    public Seen seen() {
        return seen;
    }

    /** Returns what is wrong, without any path or address. */
    public String sentence() {
        return sentence;
    }

    /** Returns the command that helps, or that says more. */
    public ShownCommand command(String repository) {
        ShownCommand shown = new ShownCommand(List.of(command.split(" ")));
        return this == REPOSITORY_BEHIND ? shown.and("--to", repository) : shown;
    }

    /** Whether each repository has a finding of its own. */
    public boolean isOfRepository() {
        return scope == REPOSITORY;
    }

    /** Whether {@code check.silence} takes its name. */
    public boolean canBeSilenced() {
        return Set.of(
                        WAL_KEY_STUCK,
                        UPGRADE_UNENCRYPTED,
                        RPO_MISSED,
                        RTO_MISSED,
                        BAD_BLOCKS,
                        SHEET_OLD,
                        REHEARSAL_OLD,
                        REHEARSAL_FAILED,
                        WAL_OLD,
                        OLD_WAL_MISSING,
                        COMMITS_LEFT_OUT,
                        REPOSITORY_FULL)
                .contains(this);
    }

    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
}
