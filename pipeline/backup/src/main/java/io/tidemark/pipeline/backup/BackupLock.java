package io.tidemark.pipeline.backup;

import io.tidemark.pipeline.backup.request.BackupEvent;
import io.tidemark.pipeline.base.config.ClusterSettings;
import io.tidemark.pipeline.base.control.Await;
import io.tidemark.pipeline.base.event.Event;
import io.tidemark.pipeline.base.event.HostTime;
import io.tidemark.pipeline.base.failure.Busy;
import io.tidemark.pipeline.base.host.lock.LockFile;
import io.tidemark.pipeline.runtime.Site;
import io.tidemark.pipeline.runtime.cluster.FirstBackup;
import io.tidemark.sinks.local.FileOwner;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.time.Instant;
import java.util.HexFormat;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Mono;

/**
 * Makes sure that only one process of this user on this host backs a cluster up. The lock is on a file, so the operating system
 * releases it if the process is killed. The first line of the file is an identifier that stays. Backups write it into the
 * repositories. A process that holds the lock knows that all earlier backups with this identifier have ended.
 */
final class BackupLock implements AutoCloseable {
    private static final Duration BETWEEN_TRIES = Duration.ofMillis(200);

    private final String id;
    private final @Nullable LockFile lock;

    private BackupLock(String id, @Nullable LockFile lock) {
        this.id = id;
        this.lock = lock;
    }

    /**
     * Takes the lock for a backup. A person who is told to take a cluster's first backup may meet that of the service, and then waits for it.
     *
     * @param slot the time in the schedule; null if a person asks for the backup
     */
    static BackupLock of(Site site, ClusterSettings cluster, String uuid, @Nullable String slot) {
        boolean waits = slot == null && new FirstBackup(site, cluster).state() != FirstBackup.State.DUE;
        for (boolean isTold = false; ; isTold = true) {
            try {
                return take(site.keys().memoryDirectory(), uuid, site.clock().instant(), () -> newId(site));
            } catch (Busy running) {
                if (!waits) {
                    throw running;
                }
                if (!isTold) {
                    site.events().report(Event.of(BackupEvent.WAITING_FOR_BACKUP));
                }
                Await.awaitDone(Mono.delay(BETWEEN_TRIES, site.files()));
            }
        }
    }

    private static String newId(Site site) {
        byte[] id = new byte[16];
        site.random().nextBytes(id);
        return HexFormat.of().formatHex(id);
    }

    /**
     * Takes the lock. Blocks. If the file cannot be written, there is no lock, and backups of this host are told apart as those
     * of other hosts are.
     *
     * @param newId makes an identifier of letters and digits
     * @throws Busy if another process has the lock; the message says which process, and since when
     */
    static BackupLock take(Path directory, String cluster, Instant now, Supplier<String> newId) {
        Path file = directory.resolve("backup-" + cluster + ".lock");
        LockFile lock = null;
        try {
            FileOwner.makeDirectories(
                    directory,
                    null,
                    PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
            FileOwner owner =
                    Files.notExists(file, LinkOption.NOFOLLOW_LINKS) ? FileOwner.ofNewFilesIn(directory) : null;
            lock = LockFile.take(file).orElse(null);
            if (lock == null) {
                throw busy(LockFile.holder(file)
                        .flatMap(text -> text.lines().skip(1).findFirst())
                        .orElse("it has just begun"));
            }
            if (owner != null) {
                owner.take(file);
            }
            String known = lock.text().lines().findFirst().orElse("");
            String id = known.matches("[0-9a-z]{16,64}") ? known : newId.get();
            say(lock, id, now);
            return new BackupLock(id, lock);
        } catch (IOException noPlace) {
            return new BackupLock(newId.get(), lock);
        }
    }

    private static Busy busy(String who) {
        return new Busy(
                "another backup of this cluster is running on this host: " + who,
                "wait until it has ended, or end that process");
    }

    /** Writes who has the lock. The identifier survives a full disk; other processes then only learn less about this one. */
    private static void say(LockFile lock, String id, Instant now) {
        try {
            lock.write(id + "\nprocess " + ProcessHandle.current().pid() + ", since " + HostTime.seconds(now) + "\n");
        } catch (IOException fullDisk) {
            return;
        }
    }

    String id() {
        return id;
    }

    @Override
    public void close() throws IOException {
        if (lock != null) {
            lock.close();
        }
    }
}
