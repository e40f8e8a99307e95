package io.tidemark.pipeline.restore.run;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.crypto.SecretBytes;
import io.tidemark.crypto.tde.TdeSet;
import io.tidemark.crypto.tde.keys.KeyRing;
import io.tidemark.pipeline.base.event.EventLog;
import io.tidemark.pipeline.base.event.Progress;
import io.tidemark.pipeline.keys.tde.TdeDirectory;
import io.tidemark.pipeline.keys.tde.TdeFiles;
import io.tidemark.pipeline.repository.catalog.manifest.ManifestLine.Capture;
import io.tidemark.pipeline.repository.catalog.manifest.ManifestLine.Header;
import io.tidemark.pipeline.repository.catalog.testing.Backups;
import io.tidemark.pipeline.repository.catalog.testing.TestBackup;
import io.tidemark.pipeline.repository.catalog.testing.TestRepository;
import io.tidemark.pipeline.restore.draft.SystemChoice;
import io.tidemark.pipeline.restore.files.RangeReading;
import io.tidemark.pipeline.restore.plan.RestorePlan;
import io.tidemark.pipeline.restore.request.KeyChoice;
import io.tidemark.pipeline.restore.request.RestoreRequest;
import io.tidemark.pipeline.restore.tde.KeySources;
import java.nio.file.Path;
import java.util.List;

/** A repository with the backup of a server with pg_tde, and the directory that it is restored to. */
public final class TdeBench implements AutoCloseable {
    public static final Header STOPPED =
            Backups.header("20261127T020000Z-0a1b2c", 1, "0/3000028", "0/30000A0", "2026-11-27T02:00:00Z");

    /** Wraps all keys with the key "clone" of the provider "box". */
    public static final KeyChoice OTHER =
            new KeyChoice(new KeyChoice.Named("box", "clone"), KeyChoice.Wal.AS_ON_ORIGIN);

    public static final KeyChoice PLAIN_WAL = new KeyChoice(null, KeyChoice.Wal.PLAIN);

    public final TestRepository repository;
    private final Path scratch;
    private final Path target;

    public TdeBench(Path scratch) {
        this(scratch, new TestRepository(), scratch.resolve("data"));
    }

    public TdeBench(Path scratch, TestRepository repository, Path target) {
        this.scratch = scratch;
        this.repository = repository;
        this.target = target;
    }

    /** Returns a bench for another restore from the same repository. It must be closed instead of this one. */
    TdeBench anotherTarget() {
        return new TdeBench(scratch, repository, scratch.resolve("another"));
    }

    /** The restored data directory. */
    public Path target() {
        return target;
    }

    /** Stores a backup of a server, with a capture of its key files. */
    TdeOrigin stored(TdeSet set, TdeOrigin.Keys keys) {
        TdeOrigin origin = new TdeOrigin(set, scratch);
        Capture capture = origin.captured(repository, keys);
        store(origin.backedUp(TestBackup.ofDirectory(STOPPED), capture));
        return origin;
    }

    public void store(TestBackup backup) {
        backup.store(repository);
        repository.wal(1, 3, 5);
    }

    /** Makes the key ring of the provider "box", which has the key "clone". */
    public Path otherRing() {
        return TdeOrigin.ring(scratch.resolve("other.per"), record("clone", RandomContent.random(32, 4)));
    }

    static byte[] record(String name, byte[] key) {
        try (SecretBytes secret = SecretBytes.copyOf(key)) {
            return KeyRing.record(name, secret);
        }
    }

    static Execution restore(KeySources sources) {
        return Running.restore(new RangeReading(8 << 20, 8), EventLog.silent(), sources);
    }

    public RestorePlan plan(KeySources sources, KeyChoice choice) {
        return plan(sources, Requests.withKeys(RestoreRequest.latest(target), choice));
    }

    public RestorePlan plan(KeySources sources, RestoreRequest request) {
        return requireNonNull(
                restore(sources).planner().plan(request, Running.offers(Sources.of(repository)), new SystemChoice()));
    }

    static Restored run(RestorePlan plan, KeySources sources) {
        return requireNonNull(restore(sources).run(plan, List.of(), Progress.silent(), anew -> {}));
    }

    public Restored restored(KeySources sources, KeyChoice choice) {
        return run(plan(sources, choice), sources);
    }

    /** Reads the key files of the restored server. */
    public TdeFiles keyFiles() {
        return TdeDirectory.read(target, TdeFiles.Scope.FULL);
    }

    void assertRelations(TdeOrigin origin) {
        assertThat(origin.relations()).isNotEmpty();
        for (String name : origin.relations()) {
            assertThat(target.resolve("base/5").resolve(name)).hasBinaryContent(origin.relationFile(name));
        }
    }

    @Override
    public void close() {
        repository.keyring().close();
    }
}
