package io.tidemark.pipeline.runtime.cluster;

import io.tidemark.pipeline.base.config.ClusterSettings;
import io.tidemark.pipeline.base.file.WholeFile;
import io.tidemark.pipeline.runtime.Site;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.time.Instant;

/**
 * Says whether a cluster may still be without a backup, because {@code setup} or a refresh has only just made it. The mark is a file and
 * its time. The methods block and never fail: without the mark, a missing backup is a failure.
 */
public record FirstBackup(Site site, ClusterSettings cluster) {
    private static final Duration PATIENCE = Duration.ofDays(1);

    /** What a missing backup means. */
    public enum State {
        /** The cluster should have one. */
        DUE,
        /** The cluster was made within the last day, and has had none since. */
        AWAITED,
        /** The cluster was added as a copy, and the refresh that makes its server is still to come. */
        NO_SERVER
    }

    /** Begins the wait. */
    public void expect() {
        mark(State.AWAITED);
    }

    /** Begins the wait of a copy, which lasts until it has a server. */
    public void expectServer() {
        mark(State.NO_SERVER);
    }

    private void mark(State state) {
        try {
            Files.createDirectories(
                    site.keys().memoryDirectory(),
                    PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
            Files.setLastModifiedTime(
                    Files.writeString(file(), state.name()),
                    FileTime.from(site.clock().instant()));
        } catch (IOException noPlace) {
            // The checks then fail until the first backup.
        }
    }

    /** Ends the wait, and lets the service of this host read the repositories again. Called after each backup. */
    public void end() {
        try {
            Files.deleteIfExists(file());
        } catch (IOException ofAnotherUser) {
            // The wait ends after a day.
        }
        ChangeMark.of(site, cluster).set(site.clock().instant());
    }

    public State state() {
        try {
            Instant since = Files.getLastModifiedTime(file()).toInstant();
            Path data = cluster.dataDirectory();
            if (data != null
                    && Files.notExists(data.resolve("PG_VERSION"))
                    && WholeFile.SMALL.text(file()).equals(State.NO_SERVER.name())) {
                return State.NO_SERVER;
            }
            return Duration.between(since, site.clock().instant()).abs().compareTo(PATIENCE) < 0
                    ? State.AWAITED
                    : State.DUE;
        } catch (IOException noMark) {
            return State.DUE;
        }
    }

    private Path file() {
        return site.keys().memoryDirectory().resolve("first-backup-of-" + cluster.name());
    }
}
