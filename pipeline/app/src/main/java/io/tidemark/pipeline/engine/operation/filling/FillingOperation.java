package io.tidemark.pipeline.engine.operation.filling;

import static io.tidemark.pipeline.control.Await.awaitDone;
import static io.tidemark.pipeline.control.Await.sequential;
import static java.util.Objects.requireNonNull;
import static java.util.Objects.requireNonNullElse;

import io.tidemark.pipeline.catalog.Repository;
import io.tidemark.pipeline.config.Configuration;
import io.tidemark.pipeline.engine.Site;
import io.tidemark.pipeline.engine.operation.RestoreOperation;
import io.tidemark.pipeline.event.Event;
import io.tidemark.pipeline.event.EventKind;
import io.tidemark.pipeline.event.Progress;
import io.tidemark.pipeline.event.Severity;
import io.tidemark.pipeline.failure.IntegrityFailed;
import io.tidemark.pipeline.failure.RefusedForSafety;
import io.tidemark.pipeline.failure.StoreFailed;
import io.tidemark.pipeline.failure.SystemWords;
import io.tidemark.pipeline.failure.TidemarkException;
import io.tidemark.pipeline.failure.UsageError;
import io.tidemark.pipeline.filling.FillingDirectory;
import io.tidemark.pipeline.filling.FillingRecord;
import io.tidemark.pipeline.filling.FillingStatus;
import io.tidemark.pipeline.filling.FillingTrouble;
import io.tidemark.pipeline.hint.ShownCommand;
import io.tidemark.pipeline.host.MountedDirectories;
import io.tidemark.pipeline.host.OwnFile;
import io.tidemark.pipeline.host.ShellWord;
import io.tidemark.pipeline.postgres.PgControl;
import io.tidemark.pipeline.restore.directory.DirectoryTree;
import io.tidemark.pipeline.restore.directory.RenamedCluster;
import io.tidemark.pipeline.restore.instant.FileSystemProgram;
import io.tidemark.pipeline.restore.instant.Filler;
import io.tidemark.pipeline.restore.instant.FillerMeans;
import io.tidemark.pipeline.restore.request.RestoreSource;
import io.tidemark.pipeline.restore.server.FillingSettings;
import io.tidemark.pipeline.restore.unarchived.WalSource;
import io.tidemark.sinks.FirstFailure;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Function;
import java.util.function.UnaryOperator;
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
        return FillingStatus.of(filling.dataDirectory());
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
        if (filling.hasRecord()) {
            changing(filling, () -> {
                filling.save(change.apply(filling.record()));
                return List.of();
            });
        }
    }

    /** Mounts again after a crash or a reboot, unless the filling runs or has ended. Returns what the user should know. */
    public List<String> resume() {
        return changing(() -> {
            if (!filling.exists() || filling.process().isPresent()) {
                return List.of();
            }
            if (!RenamedCluster.isClusterIn(filling.dataDirectory())) {
                throw new RefusedForSafety(
                        "the restore into '" + filling.dataDirectory() + "' was interrupted before its filling began",
                        "run the same restore again");
            }
            if (filling.isFilled()) {
                return end().stream().toList();
            }
            var unused = filling.record();
            program.obstacle().ifPresent(why -> {
                throw new RefusedForSafety("the files of '" + filling.dataDirectory() + "' cannot be mounted: " + why);
            });
            return Stream.of(program.start(filling, fillerCommand(site)))
                    .filter(said -> !said.isEmpty())
                    .toList();
        });
    }

    /** Returns when the data directory is an ordinary one. Fails if it cannot become one without a person. */
    public void awaitEnd(Progress progress) {
        long shown = 0;
        for (FillingStatus status = status(); status.state() != FillingStatus.State.FINISHED; status = status()) {
            if (status.state() == FillingStatus.State.ENDING) {
                resume().forEach(
                                why -> site.events().report(Event.of(CLAIM_LEFT).with("why", why)));
            } else {
                requireGoingOn(status);
                progress.expect(status.bytes());
                progress.advance(status.bytes() - status.missingBytes() - shown);
                shown = status.bytes() - status.missingBytes();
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
            if (!filling.isFilled()) {
                try {
                    fill(filling.record());
                } catch (TidemarkException failure) {
                    // The cause of an outage is saved already, and says more than this failure.
                    FillingTrouble known = filling.trouble();
                    filling.save(new FillingTrouble(
                            requireNonNullElse(known.problem(), failure.getMessage()), known.damaged()));
                    throw failure;
                }
            }
            pause(BEFORE_UNMOUNT);
            site.events()
                    .report(end().map(why -> Event.of(CLAIM_LEFT).with("why", why))
                            .orElseGet(() -> Event.of(ENDED)));
            return List.of();
        });
    }

    private void fill(FillingRecord record) throws IOException {
        FillingClaims claims = repositories.apply(record);
        Site configured = claims.site();
        List<Repository> opened = new CopyOnWriteArrayList<>();
        List<Mono<RestoreSource>> sources = claims.beginningWith(record.source()).stream()
                .map(repository -> Mono.defer(() -> claims.opening().apply(repository))
                        .doOnNext(opened::add)
                        .map(RestoreSource::of))
                .toList();
        Configuration configuration = configured.configuration();
        FillerMeans means = new FillerMeans(
                RestoreOperation.reading(configuration),
                RestoreOperation.memoryBytes(configuration),
                configured.cpu(),
                site.files(),
                site.clock(),
                site.events());
        Filler filler = new Filler(filling, sources, means);
        try {
            // The restore has claimed the backup in one repository only. No claim may be put after the release, so both
            // steps end first.
            awaitDone(Mono.when(
                            sequential(() -> {
                                claims.claimInAll(record.claim(), filling.dataDirectory());
                                return true;
                            }),
                            sequential(() -> {
                                filler.run();
                                return true;
                            }))
                    .onErrorMap(FirstFailure::of));
        } finally {
            opened.forEach(Repository::close);
        }
    }

    /** Returns a sentence if the claim may be left. The directory becomes an ordinary one in any case, because backups wait for that. */
    private Optional<String> end() throws IOException {
        FileSystemProgram.unmount(filling);
        FillingSettings.takeOut(filling.dataDirectory());
        Optional<String> left = release();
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
            return Optional.of("the claim on the backup is left (" + unusable.getMessage()
                    + "): `tidemark filling --claims` lists it");
        }
    }

    /** Ends the filling for a restore that takes its place. The server must have been stopped. Returns what the user should know. */
    public List<String> giveWay() {
        return changing(() -> {
            FileSystemProgram.stop(filling, site.files());
            return release().stream().toList();
        });
    }

    /** Fails unless the directory holds a copy with a filling, which {@link #discard} may remove. */
    public void requireCopy() {
        changing(() -> {
            Path data = filling.dataDirectory();
            if (!filling.exists()) {
                throw new RefusedForSafety(
                        "'" + data + "' has no filling: it is an ordinary data directory",
                        "stop its server, and remove it yourself");
            }
            if (!WalSource.isCopy(data)) {
                throw new RefusedForSafety(
                        "'" + data + "' is not a copy: it archives its WAL, or its restore was interrupted",
                        "to replace it, run `tidemark restore --in-place`, or the interrupted restore, again");
            }
            return List.of();
        });
    }

    /** Stops the server of a copy, ends its filling, and removes its data directory. Returns what the user should know. */
    public List<String> discard() {
        requireCopy();
        return changing(() -> {
            Path data = filling.dataDirectory();
            program.stopServer(filling);
            List<String> notes = new ArrayList<>(giveWay());
            RenamedCluster.linkedFrom(data).values().stream()
                    .filter(place -> !place.startsWith(data))
                    .forEach(place -> notes.add("the copy's files in '" + place + "' are left: remove them yourself"));
            // If this is interrupted, no server can start on the rest.
            Files.deleteIfExists(data.resolve(PgControl.PATH));
            DirectoryTree.removeContent(data, data.resolve(FillingDirectory.NAME));
            if (!MountedDirectories.mountPoints().contains(data.toString())
                    && Files.isWritable(requireNonNull(data.getParent()))) {
                Files.delete(data);
            }
            return notes;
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
