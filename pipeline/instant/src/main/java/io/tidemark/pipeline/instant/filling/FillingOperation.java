package io.tidemark.pipeline.instant.filling;

import static io.tidemark.pipeline.base.control.Await.awaitDone;

import io.tidemark.pipeline.base.event.Event;
import io.tidemark.pipeline.base.event.EventKind;
import io.tidemark.pipeline.base.event.Progress;
import io.tidemark.pipeline.base.event.Severity;
import io.tidemark.pipeline.base.failure.IntegrityFailed;
import io.tidemark.pipeline.base.failure.RefusedForSafety;
import io.tidemark.pipeline.base.failure.StoreFailed;
import io.tidemark.pipeline.base.failure.SystemWords;
import io.tidemark.pipeline.base.failure.TidemarkException;
import io.tidemark.pipeline.base.failure.UsageError;
import io.tidemark.pipeline.base.hint.ShownCommand;
import io.tidemark.pipeline.base.host.OwnFile;
import io.tidemark.pipeline.base.host.ShellWord;
import io.tidemark.pipeline.repository.filling.DirectoryUsers;
import io.tidemark.pipeline.repository.filling.FillingDirectory;
import io.tidemark.pipeline.repository.filling.FillingRecord;
import io.tidemark.pipeline.repository.filling.FillingStatus;
import io.tidemark.pipeline.restore.directory.RenamedCluster;
import io.tidemark.pipeline.restore.host.FileSystemProgram;
import io.tidemark.pipeline.restore.settings.TemporaryUntil;
import io.tidemark.pipeline.runtime.Site;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import reactor.core.publisher.Mono;

/** Does what can be done to the filling of one data directory. The methods block. */
public final class FillingOperation {
    private static final Duration TICK = Duration.ofMillis(250);
    /** A process that has read the old link just before the exchange is through the mount after this time. */
    private static final Duration BEFORE_UNMOUNT = Duration.ofSeconds(1);

    private static final EventKind ENDED = new EventKind("TM-RES-007", Severity.INFO, "the filling has ended");
    private static final EventKind CLAIM_LEFT =
            new EventKind("TM-RES-008", Severity.WARN, "the filling has ended, but its claim was not released");

    private final Site site;
    private final FillingDirectory filling;
    private final DirectoryUsers users;
    private final FillingRemoval removal;
    private final FileSystemProgram program;
    private final Function<FillingRecord, FillingClaims> repositories;

    /** @param repositories returns those that the record's own options lead to */
    public FillingOperation(
            Site site,
            Path dataDirectory,
            FileSystemProgram program,
            Function<FillingRecord, FillingClaims> repositories) {
        this.site = site;
        this.filling = new FillingDirectory(realPath(dataDirectory));
        this.users = new DirectoryUsers(filling.dataDirectory());
        this.removal = new FillingRemoval(filling);
        this.program = program;
        this.repositories = repositories;
    }

    private static Path realPath(Path dataDirectory) {
        try {
            Path real = dataDirectory.toRealPath();
            if (!Files.isReadable(real)) {
                throw new UsageError(
                        "'" + real + "' belongs to " + Files.getOwner(real).getName(), "run the command as that user");
            }
            if (!RenamedCluster.isClusterIn(real) && !new FillingDirectory(real).exists()) {
                throw new UsageError(
                        "'" + dataDirectory + "' is not a data directory",
                        "name the directory that the restore has written");
            }
            return real;
        } catch (IOException e) {
            throw new UsageError("cannot use the data directory '" + dataDirectory + "': " + SystemWords.of(e), e);
        }
    }

    /** Returns the command with which the file system starts the filler. Its working directory is the filling's own, so it follows a renaming. */
    public static List<String> fillerCommand(Site site) {
        return List.of(site.launcher().toAbsolutePath().toString(), "filling", "--deliver", "..");
    }

    public FillingStatus status() {
        return FillingStatus.at(filling.dataDirectory(), site.clock().instant());
    }

    /** Returns the processes that keep the filling from its end, or that still need {@code tidemark-fs} after it. */
    public List<DirectoryUsers.User> users(FillingStatus status) {
        try {
            return switch (status.state()) {
                case ENDING -> users.copiers();
                case FINISHED -> users.ofDetachedMount();
                case FILLING, ON_DEMAND, STOPPED, STRAY -> List.of();
            };
        } catch (IOException e) {
            throw new StoreFailed(
                    "cannot see which processes use '" + status.directory() + "': " + SystemWords.of(e), e);
        }
    }

    /** Makes the filling read another configuration, from its filler's next start on. */
    public static void configure(Path dataDirectory, List<String> options) {
        change(new FillingDirectory(dataDirectory), record -> record.withOptions(options));
    }

    /** Lets a copy that was restored with {@code --no-fill} fetch all its pages. */
    public void fillAll() {
        change(filling, record -> record.with(FillingRecord.Mode.ALL));
    }

    private static void change(FillingDirectory filling, UnaryOperator<FillingRecord> change) {
        if (filling.hasRecord() && !filling.isStray()) {
            changing(filling, () -> {
                try {
                    FillingRecord before = filling.record();
                    FillingRecord after = change.apply(before);
                    if (!after.equals(before)) {
                        filling.save(after);
                    }
                } catch (NoSuchFileException gone) {
                    // The filling may have ended just now.
                    if (!filling.isFilled()) {
                        throw gone;
                    }
                }
                return List.of();
            });
        }
    }

    /** Mounts again after a crash or a reboot, unless the filling runs or has ended. Returns what the user should know. */
    public List<String> resume() {
        return resume(fillerCommand(site));
    }

    /** Mounts for a restore whose process stays until the server is open, and delivers the pages meanwhile. */
    public EarlyFiller begin() {
        EarlyFiller early = new EarlyFiller(new FillerRun(site, filling, repositories));
        changing(() -> resume(early.announce(fillerCommand(site))));
        early.start();
        return early;
    }

    private List<String> resume(List<String> filler) {
        return changing(() -> {
            if (!filling.exists()) {
                // The filler of Tidemark 1.3.0 has left them as they were.
                IoWorkers.restart(users, site.files());
                return List.of();
            }
            if (removal.isOnlyRemains()) {
                throw new RefusedForSafety(
                        "the cluster in '" + filling.dataDirectory() + "' was removed",
                        ShownCommand.of("filling", "--discard", filling.dataDirectory()) + " removes the rest");
            }
            if (filling.isStray() || filling.process().isPresent()) {
                return List.of();
            }
            if (!RenamedCluster.isClusterIn(filling.dataDirectory())) {
                throw new RefusedForSafety(
                        "the restore into '" + filling.dataDirectory() + "' was interrupted before its filling began",
                        "run the same restore again");
            }
            if (filling.isFilled()) {
                detach();
                return users.copiers().isEmpty() ? end().stream().toList() : List.of();
            }
            filling.withoutLink().ifPresent(why -> {
                throw new RefusedForSafety(why);
            });
            var unused = filling.record();
            program.obstacle().ifPresent(why -> {
                throw new RefusedForSafety("the files of '" + filling.dataDirectory() + "' cannot be mounted: " + why);
            });
            return Stream.of(program.start(filling, filler))
                    .filter(said -> !said.isEmpty())
                    .toList();
        });
    }

    /**
     * Returns when backups can be taken. Fails if that needs a person.
     *
     * @param shown the bytes that the progress has been told of
     */
    public void awaitEnd(Progress progress, long shown) {
        long done = shown;
        for (FillingStatus status = status(); !status.state().hasEnded(); status = status()) {
            if (status.state() == FillingStatus.State.ENDING) {
                resume().forEach(
                                why -> site.events().report(Event.of(CLAIM_LEFT).with("why", why)));
                progress.waitsFor(users(status).stream()
                        .findFirst()
                        .map(copier -> copier + " still copies the data directory")
                        .orElse(null));
            } else {
                requireGoingOn(status);
                progress.expect(status.bytes());
                long more = status.bytes() - status.missingBytes() - done;
                progress.advance(more, more > 0 ? 1 : 0);
                progress.waitsFor(status.problem());
                done += more;
            }
            pause(TICK);
        }
    }

    private void requireGoingOn(FillingStatus status) {
        Path data = filling.dataDirectory();
        if (status.state() == FillingStatus.State.STOPPED) {
            throw new RefusedForSafety(
                    "the filling of '" + data + "' does not run",
                    "start it with " + ShownCommand.of("filling", "--continue", data));
        }
        if (status.state() == FillingStatus.State.ON_DEMAND) {
            throw new UsageError(
                    "'" + data + "' was restored with --no-fill, so its filling never ends",
                    ShownCommand.of("filling", "--fill", data) + " fetches all pages");
        }
        if (!status.damagedFiles().isEmpty()) {
            throw new IntegrityFailed(
                    "the filling cannot end, because no repository can deliver some pages of "
                            + String.join(", ", status.damagedFiles()),
                    "`tidemark check` names the relations. Repair the backup with `tidemark verify --repair`, or drop or truncate them");
        }
    }

    /** Delivers the pages until all are here, and then ends the filling. The file system runs this in a process of its own. */
    public void deliver() {
        changing(() -> {
            // The file system of Tidemark 1.3.0 also mounts a stray filling. Without pages, it never exchanges that.
            filling.requireNotStray();
            if (!filling.isFilled()) {
                new FillerRun(site, filling, repositories).run();
            }
            pause(BEFORE_UNMOUNT);
            detach();
            awaitCopiers();
            site.events()
                    .report(end().map(why -> Event.of(CLAIM_LEFT).with("why", why))
                            .orElseGet(() -> Event.of(ENDED)));
            return List.of();
        });
    }

    private void detach() throws IOException {
        FileSystemProgram.unmount(filling);
        IoWorkers.restart(users, site.files());
    }

    /** A base backup that has skipped the link must still meet the file that nobody may read. One that begins now finds the real directory. */
    private void awaitCopiers() throws IOException {
        Set<Long> earlier = copiers();
        while (!earlier.isEmpty()) {
            pause(TICK);
            earlier.retainAll(copiers());
        }
    }

    private Set<Long> copiers() throws IOException {
        return users.copiers().stream()
                .map(DirectoryUsers.User::process)
                .collect(Collectors.toCollection(HashSet::new));
    }

    /** Returns a sentence if the claim may be left. The directory becomes an ordinary one in any case, because backups wait for that. */
    private Optional<String> end() throws IOException {
        TemporaryUntil.FILLED.removeIn(filling.dataDirectory());
        // Without the exchanged link, an earlier clean-up has released the claim, or the record is not this
        // directory's.
        Optional<String> left = filling.isExchanged() ? release() : Optional.empty();
        filling.remove();
        return left;
    }

    private Optional<String> release() throws IOException {
        if (!filling.hasRecord()) {
            return Optional.empty();
        }
        try {
            FillingRecord record = filling.record();
            return repositories.apply(record).release(record.claim());
        } catch (TidemarkException unusable) {
            return Optional.of(FillingClaims.leftBecause(unusable.getMessage()));
        }
    }

    /** Ends the filling for a restore that takes its place. The server must have been stopped. Returns what the user should know. */
    public List<String> giveWay() {
        return changing(() -> {
            if (filling.isStray()) {
                return List.of();
            }
            FileSystemProgram.stop(filling, site.files());
            return release().stream().toList();
        });
    }

    /** Fails unless the directory holds a copy with a filling, or the rest of one, which {@link #discard} may remove. */
    public void requireCopy() {
        changing(() -> {
            removal.requireCopy();
            return List.of();
        });
    }

    /**
     * Stops the server of a copy, ends its filling, and removes its data directory. Returns what the user should know.
     *
     * @param configured the repositories in which the claim is looked for if the filling's record is lost
     */
    public List<String> discard(Supplier<FillingClaims> configured) {
        requireCopy();
        return changing(() -> {
            program.stopServer(filling);
            FileSystemProgram.stop(filling, site.files());
            // Its lock may have been removed.
            FileSystemProgram.kill(filling, site.files());
            Optional<String> left = filling.hasRecord() ? release() : releaseWithoutRecord(configured);
            return Stream.concat(left.stream(), removal.removeCopy().stream()).toList();
        });
    }

    private Optional<String> releaseWithoutRecord(Supplier<FillingClaims> configured) {
        try {
            return configured.get().releaseAllOf(filling.dataDirectory());
        } catch (TidemarkException unusable) {
            return Optional.of(FillingClaims.leftBecause(unusable.getMessage()));
        }
    }

    /** Removes the copy of another data directory's filling. The claim stays, because the other directory may still need it. */
    public void removeStray() {
        changing(() -> {
            boolean isStray = filling.isStray();
            removal.removeStray(site.files());
            if (isStray) {
                // The rewind has copied the filling's settings too.
                TemporaryUntil.FILLED.removeIn(filling.dataDirectory());
            }
            return List.of();
        });
    }

    private interface Change {
        List<String> run() throws IOException;
    }

    private List<String> changing(Change change) {
        return changing(filling, change);
    }

    /** Only the owner can reach the mount, so no other user may make it. */
    private static List<String> changing(FillingDirectory filling, Change change) {
        Path data = filling.dataDirectory();
        try {
            if (OwnFile.of(data).owner() != OwnFile.caller()) {
                String owner = Files.getOwner(data).getName();
                throw new UsageError(
                        "'" + data + "' belongs to " + owner,
                        "run the command as that user: sudo -u " + ShellWord.of(owner) + " tidemark …");
            }
            return change.run();
        } catch (IOException | UncheckedIOException e) {
            throw new StoreFailed("the filling of '" + data + "' has failed: " + SystemWords.of(e), e);
        }
    }

    private void pause(Duration time) {
        awaitDone(Mono.delay(time, site.files()));
    }
}
