package io.tidemark.pipeline.backup.source;

import static java.util.Objects.requireNonNull;

import io.tidemark.crypto.SecretBytes;
import io.tidemark.crypto.postgres.TimelineId;
import io.tidemark.crypto.postgres.WalLocation;
import io.tidemark.crypto.postgres.WalSegmentName;
import io.tidemark.crypto.tde.TdeSet;
import io.tidemark.crypto.tde.keys.InternalKey;
import io.tidemark.crypto.tde.keys.RelationKeyFile;
import io.tidemark.crypto.tde.relation.RelationCipher;
import io.tidemark.crypto.tde.wal.WalCipher;
import io.tidemark.crypto.tde.wal.WalRangeTable;
import io.tidemark.pipeline.keys.tde.CaptureReader;
import io.tidemark.pipeline.keys.tde.InternalKeys;
import io.tidemark.pipeline.repository.catalog.layout.BackupLabel;
import io.tidemark.pipeline.repository.catalog.manifest.Layout;
import io.tidemark.pipeline.repository.catalog.manifest.ManifestLine.Capture;
import io.tidemark.pipeline.repository.catalog.manifest.ManifestLine.Pack;
import io.tidemark.pipeline.repository.catalog.manifest.ManifestLine.StoredFile;
import io.tidemark.pipeline.repository.catalog.manifest.PageSpan;
import io.tidemark.pipeline.repository.catalog.manifest.RelationSegment;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Map;
import java.util.stream.Collectors;

/** A data directory with files that a real pg_tde server wrote: keys, relations and WAL. */
final class EncryptedCluster {
    /** The sequence {@code enc_id_seq}, which has one page. */
    static final long SEQUENCE = 16_445;

    private final FakeCluster cluster;
    final TdeSet set;

    private EncryptedCluster(FakeCluster cluster, TdeSet set) {
        this.cluster = cluster;
        this.set = set;
    }

    static EncryptedCluster lay(BackupBench bench, TdeSet set) throws IOException {
        EncryptedCluster encrypted = new EncryptedCluster(bench.cluster, set);
        // This file is not encrypted, but there is a key for its number.
        Files.delete(bench.cluster.path("base/5/16432"));
        Files.delete(bench.cluster.path("base/5/16432_fsm"));
        for (String file : set.names(set.keyDirectory())) {
            bench.cluster.write("pg_tde/" + file, set.keyFile(file));
        }
        for (String file : set.names("rel")) {
            bench.cluster.write("base/5/" + file, set.file("rel/" + file));
        }
        encrypted.wal();
        bench.keyRing = bench.scratch("keyring.per");
        ring(bench, set);
        return encrypted;
    }

    /** Writes the key file of the configured provider. */
    static void ring(BackupBench bench, TdeSet set) throws IOException {
        Files.write(bench.keyRing, set.file("keyring.per"));
        Files.setPosixFilePermissions(bench.keyRing, PosixFilePermissions.fromString("rw-------"));
    }

    private void wal() throws IOException {
        String name = cluster.lastSegment();
        byte[] segment = Files.readAllBytes(cluster.path("pg_wal/" + name));
        try (SecretBytes principal = set.principalKey(set.walKeys().header().orElseThrow());
                WalRangeTable table = WalRangeTable.open(set.walKeys(), principal);
                WalCipher cipher = new WalCipher(table, FakeCluster.SEGMENT)) {
            cipher.encrypt(start(name), ByteBuffer.wrap(segment));
        }
        cluster.write("pg_wal/" + name, segment);
    }

    static WalLocation start(String segment) {
        return new WalLocation(TimelineId.FIRST, WalSegmentName.parse(segment).start(FakeCluster.SEGMENT));
    }

    /** Returns pg_tde's key for a relation. The caller closes it. */
    InternalKey key(long relation) {
        RelationKeyFile keys = set.relationKeys();
        try (SecretBytes principal = set.principalKey(keys.header().orElseThrow())) {
            return keys.unwrap(keys.find(1663, relation).orElseThrow(), principal);
        }
    }

    /** Returns the bytes that were on the server, made from what the repository has. */
    static byte[] closedAgain(Shelf shelf, BackupLabel label, StoredFile file) {
        byte[] bytes = shelf.content(label, file);
        Capture capture = file.tdeKey();
        if (capture == null) {
            return bytes;
        }
        CaptureReader reader = new CaptureReader(shelf.objects(), shelf.system);
        try (InternalKeys keys =
                requireNonNull(reader.keys(capture.node(), capture.capture()).block())) {
            if (file.relation() == null) {
                try (WalCipher cipher = new WalCipher(keys.wal(), FakeCluster.SEGMENT)) {
                    cipher.encrypt(start(file.path().name()), ByteBuffer.wrap(bytes));
                }
                return bytes;
            }
            return closed(keys, file.relation(), bytes, layout(shelf, label, file));
        }
    }

    static Layout layout(Shelf shelf, BackupLabel label, StoredFile file) {
        Map<Integer, Pack> packs = shelf.manifest(label).stream()
                .filter(Pack.class::isInstance)
                .map(Pack.class::cast)
                .collect(Collectors.toMap(Pack::number, pack -> pack));
        return shelf.layout(packs, file);
    }

    private static byte[] closed(InternalKeys keys, RelationSegment relation, byte[] bytes, Layout layout) {
        try (RelationCipher cipher =
                new RelationCipher(keys.relation(relation.locator()).orElseThrow())) {
            for (int page = 0; page < bytes.length / FakeCluster.PAGE; page++) {
                int number = page;
                if (layout.zeros().stream().noneMatch(span -> holds(span, number))) {
                    ByteBuffer plain = ByteBuffer.wrap(bytes, page * FakeCluster.PAGE, FakeCluster.PAGE);
                    cipher.encrypt(
                            relation.fork(),
                            RelationCipher.blockNumber(relation.segment(), page),
                            plain.duplicate(),
                            plain);
                }
            }
        }
        return bytes;
    }

    private static boolean holds(PageSpan span, int page) {
        return page >= span.firstPage() && page < span.firstPage() + span.count();
    }

    Path path(String name) {
        return cluster.path(name);
    }
}
