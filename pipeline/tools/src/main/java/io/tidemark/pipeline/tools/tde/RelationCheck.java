package io.tidemark.pipeline.tools.tde;

import static io.tidemark.sinks.SideBySide.sideBySide;

import io.tidemark.crypto.postgres.RelFileLocator;
import io.tidemark.crypto.tde.keys.InternalKey;
import io.tidemark.pipeline.base.failure.KeysFailed;
import io.tidemark.pipeline.base.failure.NotInThisVersion;
import io.tidemark.pipeline.base.failure.PostgresFailed;
import io.tidemark.pipeline.base.failure.RefusedForSafety;
import io.tidemark.pipeline.base.failure.UsageError;
import io.tidemark.pipeline.keys.tde.TdeFiles;
import io.tidemark.pipeline.keys.tde.TdeFiles.Scope;
import io.tidemark.pipeline.postgres.PgControl;
import io.tidemark.pipeline.postgres.RunningServer;
import io.tidemark.pipeline.tools.tde.KeyDirectory.LoadedKeys;
import io.tidemark.pipeline.tools.tde.PageReview.Checksums;
import io.tidemark.pipeline.tools.tde.PageReview.Findings;
import io.tidemark.pipeline.tools.tde.RelationFiles.RelationFile;
import io.tidemark.pipeline.tools.tde.RelationReport.Fault;
import io.tidemark.pipeline.tools.tde.RelationReport.Kind;
import java.io.FileInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Scheduler;

/**
 * Reads every page of every relation in a data directory, several files at a time. It decrypts relations for which pg_tde has a
 * key. A relation that is neither plain nor has a key is reported. PostgreSQL would notice this only when it reads the page.
 */
public final class RelationCheck {
    private static final int BUFFER_BYTES = 32 * PageReview.PAGE_BYTES;

    private final Path dataDirectory;
    private final int workers;
    private final Scheduler files;

    public RelationCheck(Path dataDirectory, int workers, Scheduler files) {
        this.dataDirectory = dataDirectory;
        this.workers = workers;
        this.files = files;
    }

    /** Checks with the data directory's own keys, if it has any. */
    public Mono<RelationReport> run(KeyDirectory itsOwn) {
        return itsOwn.useIfAny(Scope.FULL, this::checked);
    }

    /** Checks with the keys of another directory. Fails if that has none. */
    public Mono<RelationReport> runWith(KeyDirectory keys) {
        return keys.use(Scope.FULL, this::checked);
    }

    private Mono<RelationReport> checked(LoadedKeys keys) {
        return Mono.fromCallable(this::control)
                .subscribeOn(files)
                .flatMap(control -> Flux.using(
                                () -> RelationFiles.below(dataDirectory), Flux::fromIterable, RelationFiles::close)
                        .subscribeOn(files)
                        .transform(sideBySide(
                                file -> Mono.fromCallable(() -> checked(file, control, keys))
                                        .subscribeOn(files),
                                workers,
                                1))
                        .reduceWith(() -> new Sum(control.checksumVersion() != 0), Sum::add)
                        .map(Sum::report));
    }

    private PgControl control() throws IOException {
        Optional<Long> server = RunningServer.on(dataDirectory);
        if (server.isPresent()) {
            throw new RefusedForSafety(
                    "a server runs on " + dataDirectory + " (process " + server.get()
                            + ") and writes pages while they are read",
                    "stop it, or check a copy");
        }
        PgControl control;
        try {
            control = PgControl.read(dataDirectory);
        } catch (NoSuchFileException e) {
            throw new UsageError(dataDirectory + " is not a data directory: it has no " + PgControl.PATH, e);
        }
        if (control.blockSize() != PageReview.PAGE_BYTES) {
            throw new NotInThisVersion(dataDirectory + " has pages of " + control.blockSize()
                    + " bytes, but Tidemark supports " + PageReview.PAGE_BYTES);
        }
        return control;
    }

    private static Outcome checked(RelationFile file, PgControl control, LoadedKeys keys) {
        RelFileLocator locator = file.relation().locator();
        InternalKey key = keys.opened().keys().relation(locator).orElse(null);
        KeysFailed why = key == null ? whyClosed(locator, keys) : null;
        if (why != null) {
            return new Outcome(
                    0, /* encrypted= */ true, new Fault(file.path(), Kind.CLOSED, 0, 0, List.of(), why.getMessage()));
        }
        Checksums checksums = control.checksumVersion() == 0 ? Checksums.NONE : Checksums.ALL;
        try (PageReview review = new PageReview(file.relation(), control.relationSegmentBlocks(), key, checksums);
                InputStream in = new FileInputStream(file.onDisk().toFile())) {
            boolean whole = read(in, Files.size(file.onDisk()), review);
            Findings found = review.findings();
            Kind fault = fault(found, key, whole);
            KeysFailed damaged =
                    fault == Kind.NO_KEY ? keys.opened().damaged(locator).orElse(null) : null;
            Kind kind = damaged == null ? fault : Kind.DAMAGED_KEY;
            return new Outcome(
                    found.pages(),
                    key != null || damaged != null,
                    kind == null
                            ? null
                            : new Fault(
                                    file.path(),
                                    kind,
                                    found.badPages(),
                                    found.pages(),
                                    found.bad(),
                                    damaged == null ? null : damaged.getMessage()));
        } catch (IOException e) {
            throw new PostgresFailed("cannot read " + file.onDisk() + ": " + e, e);
        }
    }

    /** Returns why the relation's key could not be opened; null if it has no key, or one that was opened. */
    private static @Nullable KeysFailed whyClosed(RelFileLocator relation, LoadedKeys keys) {
        KeysFailed why = keys.opened().databaseClosed(relation.database()).orElse(null);
        boolean encrypted = why != null
                && !keys.files().unreadable().containsKey(TdeFiles.relationKeysName(relation.database()))
                && keys.files()
                        .relationKeys(relation.database())
                        .flatMap(entries -> entries.find(relation.tablespace(), relation.relation()))
                        .isPresent();
        return encrypted ? why : null;
    }

    /** @return whether the file ends with a whole page */
    private static boolean read(InputStream in, long size, PageReview review) throws IOException {
        int length = (int) Math.min(BUFFER_BYTES, Math.max(size, 1) + PageReview.PAGE_BYTES - 1)
                / PageReview.PAGE_BYTES
                * PageReview.PAGE_BYTES;
        byte[] found = new byte[length];
        byte[] plain = new byte[length];
        while (true) {
            int read = in.readNBytes(found, 0, length);
            int rest = read % PageReview.PAGE_BYTES;
            review.take(found, read - rest, plain);
            if (read < length) {
                return rest == 0;
            }
        }
    }

    private static @Nullable Kind fault(Findings found, @Nullable InternalKey key, boolean whole) {
        if (found.badPages() == 0) {
            return whole ? null : Kind.CUT;
        }
        if (key == null) {
            return found.allBad() ? Kind.NO_KEY : Kind.BAD_PAGES;
        }
        return found.plainUnderKey() == found.badPages() ? Kind.PLAIN_UNDER_KEY : Kind.BAD_PAGES;
    }

    private record Outcome(
            long pages, boolean encrypted, @Nullable Fault fault) {}

    /** One thread at a time may use it. */
    private static final class Sum {
        private final boolean checksummed;
        private final List<Fault> faults = new ArrayList<>();
        private long files;
        private long encryptedFiles;
        private long pages;
        private long faulty;

        Sum(boolean checksummed) {
            this.checksummed = checksummed;
        }

        Sum add(Outcome outcome) {
            files++;
            encryptedFiles += outcome.encrypted() ? 1 : 0;
            pages += outcome.pages();
            if (outcome.fault() != null) {
                faulty++;
                if (faults.size() < RelationReport.MOST_FAULTS) {
                    faults.add(outcome.fault());
                }
            }
            return this;
        }

        RelationReport report() {
            faults.sort(Comparator.comparing(Fault::file));
            return new RelationReport(checksummed, files, encryptedFiles, pages, faulty, faults);
        }
    }
}
