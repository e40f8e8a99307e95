package io.tidemark.pipeline.maintenance.init;

import static io.tidemark.pipeline.keys.Await.one;

import io.tidemark.crypto.keyset.RecoveryPrivateKey;
import io.tidemark.crypto.postgres.Lsn;
import io.tidemark.crypto.postgres.TimelineId;
import io.tidemark.crypto.postgres.WalSegmentName;
import io.tidemark.crypto.postgres.WalSegmentSize;
import io.tidemark.pipeline.base.config.Requirement;
import io.tidemark.pipeline.base.event.EventLog;
import io.tidemark.pipeline.keys.FileIdentity;
import io.tidemark.pipeline.keys.GenerationMaker;
import io.tidemark.pipeline.keys.KeysetAccess;
import io.tidemark.pipeline.keys.NoMemory;
import io.tidemark.pipeline.keys.RecipientChoice;
import io.tidemark.pipeline.keys.RepositoryAccess;
import io.tidemark.pipeline.keys.RootExpectation;
import io.tidemark.pipeline.keys.TestKey;
import io.tidemark.pipeline.keys.provider.KeyReference;
import io.tidemark.pipeline.repository.catalog.Repository;
import io.tidemark.pipeline.repository.catalog.layout.BackupLabel;
import io.tidemark.pipeline.repository.catalog.layout.Node;
import io.tidemark.pipeline.repository.catalog.layout.ObjectNames;
import io.tidemark.pipeline.repository.catalog.layout.SystemIdentifier;
import io.tidemark.pipeline.repository.catalog.manifest.BackupKind;
import io.tidemark.pipeline.repository.catalog.manifest.BackupOrigin;
import io.tidemark.pipeline.repository.catalog.manifest.ClusterFacts;
import io.tidemark.pipeline.repository.catalog.manifest.FileMode;
import io.tidemark.pipeline.repository.catalog.manifest.ManifestLine;
import io.tidemark.pipeline.repository.catalog.manifest.ManifestLineWriter;
import io.tidemark.pipeline.repository.catalog.manifest.ManifestWriter;
import io.tidemark.pipeline.repository.catalog.manifest.WalPoint;
import io.tidemark.pipeline.repository.catalog.sealed.Facts;
import io.tidemark.pipeline.repository.catalog.sealed.SealedBody;
import io.tidemark.pipeline.repository.catalog.testing.TestRepository;
import io.tidemark.pipeline.repository.stage.Compress;
import io.tidemark.sinks.ObjectName;
import io.tidemark.sinks.ObjectStore;
import io.tidemark.sinks.testing.MemoryStore;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.security.SecureRandom;
import java.time.Clock;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.function.UnaryOperator;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Schedulers;

/** Repositories of one cluster in memory, created by init, and objects to put into them. */
public final class RepositoryFixture {
    /** The clock of the store in memory starts at this time. */
    public static final Clock CLOCK = Clock.fixed(Instant.EPOCH, ZoneOffset.UTC);

    public static final SecureRandom RANDOM = new SecureRandom();
    public static final SystemIdentifier SYSTEM = SystemIdentifier.parse("7710995161739907408");
    public static final BackupLabel LABEL = new BackupLabel("20261127T020000Z-3f0c9a");
    private static final BackupLabel LATER = new BackupLabel("20261128T020000Z-3f0c9b");

    public final TestKey key = new TestKey("box", 1);
    public final RecoveryPrivateKey recovery = RecoveryPrivateKey.generate(RANDOM);
    public final MemoryStore store = new MemoryStore("/a/prod");
    public final String root;

    /** Which keys can open the keyset. */
    public enum Recipients {
        WITH_RECOVERY_KEY,
        DAILY_KEY_ONLY
    }

    public RepositoryFixture() {
        this(Recipients.WITH_RECOVERY_KEY);
    }

    public RepositoryFixture(Recipients recipients) {
        root = init(recipients, store);
    }

    private String init(Recipients recipients, ObjectStore into) {
        List<RecipientChoice> choices =
                new ArrayList<>(List.of(new RecipientChoice.OfFile(key, KeyReference.ONLY, RANDOM)));
        if (recipients == Recipients.WITH_RECOVERY_KEY) {
            choices.add(new RecipientChoice.OfRecovery("recovery", recovery.publicKey()));
        }
        KeysetAccess access = access(RootExpectation.notConfigured());
        return new Initialise(
                        "prod",
                        access,
                        new RepositoryAccess(access, Schedulers.immediate()),
                        new GenerationMaker(choices, CLOCK),
                        new InitAdmission(null, InitAdmission.Mode.REFUSE, CLOCK, "test", Schedulers.immediate()),
                        CLOCK,
                        RANDOM)
                .run(
                        List.of(new InitTarget("a", Requirement.REQUIRED, Mono.just(into))),
                        recipients == Recipients.WITH_RECOVERY_KEY
                                ? Initialise.RecoveryKey.REQUIRED
                                : Initialise.RecoveryKey.WAIVED)
                .root();
    }

    public KeysetAccess access(RootExpectation expected) {
        return new KeysetAccess(List.of(new FileIdentity(key)), expected, NoMemory.ofGenerations(), EventLog.silent());
    }

    public KeysetAccess access() {
        return access(RootExpectation.exactly(root));
    }

    /** Returns a copy of the repository at another place. */
    public MemoryStore copy(String location) {
        MemoryStore copy = new MemoryStore(location);
        store.names().forEach(name -> copy.plant(name, store.content(name)));
        return copy;
    }

    public void put(ObjectName name, String kind, byte[] content) {
        put(name, kind, content, facts -> facts);
    }

    /** @param more adds to the metadata of the object */
    public void put(ObjectName name, String kind, byte[] content, UnaryOperator<Facts> more) {
        Repository repository =
                one(new RepositoryAccess(access(), Schedulers.immediate()).open("a", Requirement.REQUIRED, store));
        try (repository) {
            one(repository
                    .objects()
                    .put(
                            name,
                            SealedBody.ofBytes(
                                    ByteBuffer.wrap(content),
                                    digest -> more.apply(TestRepository.facts(kind, digest, Instant.EPOCH)
                                            .with("segmentSize", WalSegmentSize.DEFAULT.bytes())),
                                    new Compress(1, Schedulers.immediate()))));
        }
    }

    public void segments(int first, int last) {
        for (int number = first; number <= last; number++) {
            put(ObjectNames.segment(SYSTEM, segment(number)), Facts.WAL, new byte[] {(byte) number});
        }
    }

    public static WalSegmentName segment(int number) {
        return new WalSegmentName(TimelineId.FIRST, 0, number);
    }

    /** Adds a pack and a manifest that refers to it. The backup needs WAL segments 2 and 3. */
    public void backup() {
        put(ObjectNames.pack(SYSTEM, LABEL, 1), "pack", new byte[] {1, 2, 3});
        manifest(
                BackupOrigin.PRIMARY,
                store.content(ObjectNames.pack(SYSTEM, LABEL, 1).value()).length);
    }

    /** Adds another backup, a day later, which needs segments 6 and 7. */
    public void laterBackup() {
        put(ObjectNames.pack(SYSTEM, LATER, 1), "pack", new byte[] {4});
        manifest(
                LATER,
                BackupOrigin.PRIMARY,
                store.content(ObjectNames.pack(SYSTEM, LATER, 1).value()).length,
                6);
    }

    public void manifest(BackupOrigin origin, long packLength) {
        manifest(LABEL, origin, packLength, 2);
    }

    private void manifest(BackupLabel label, BackupOrigin origin, long packLength, int segment) {
        Instant time = Instant.parse(label.equals(LATER) ? "2026-11-28T02:00:00Z" : "2026-11-27T02:00:00Z");
        String start = "0/" + segment + "000028";
        ManifestWriter writer = new ManifestWriter();
        ByteArrayOutputStream text = new ByteArrayOutputStream();
        text.writeBytes(writer.line(new ManifestLine.Header(
                label,
                BackupKind.FULL,
                null,
                new ClusterFacts(SYSTEM, 17, 1700, 202406281, WalSegmentSize.DEFAULT, 8192, 8192, 131072, 1),
                new Node("db1-0a1b2c"),
                origin,
                TimelineId.FIRST,
                Lsn.parse(start),
                new WalPoint(Lsn.parse(start), time),
                new WalPoint(Lsn.parse("0/" + (segment + 1) + "000120"), time),
                origin == BackupOrigin.STOPPED
                        ? null
                        : "START WAL LOCATION: " + start + " (file " + segment(segment) + ")\n",
                null,
                new FileMode(0700))));
        text.writeBytes(writer.line(new ManifestLine.Pack(1, label, packLength)));
        text.writeBytes(ManifestLineWriter.write(writer.footer()));
        put(ObjectNames.manifest(SYSTEM, label), "manifest", text.toByteArray());
    }
}
