package io.tidemark.pipeline.archive;

import io.tidemark.crypto.SecretBytes;
import io.tidemark.crypto.postgres.WalLocation;
import io.tidemark.crypto.postgres.WalSegmentName;
import io.tidemark.crypto.postgres.WalSegmentSize;
import io.tidemark.crypto.tde.TdeSet;
import io.tidemark.crypto.tde.keys.InternalKey;
import io.tidemark.crypto.tde.keys.KeyRing;
import io.tidemark.crypto.tde.keys.WalKeyFile;
import io.tidemark.crypto.tde.wal.WalCipher;
import io.tidemark.crypto.tde.wal.WalRangeTable;
import io.tidemark.pipeline.base.config.Requirement;
import io.tidemark.pipeline.postgres.wal.WalFixtures;
import io.tidemark.pipeline.repository.catalog.Repository;
import io.tidemark.pipeline.repository.catalog.layout.SystemIdentifier;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import reactor.core.publisher.Mono;

/** A server whose WAL pg_tde encrypts: its key files, its key ring, and its segments both encrypted and in plain. */
public record TdeServer(
        String name,
        SystemIdentifier system,
        Path keyFiles,
        Path keyRing,
        SortedMap<String, byte[]> raw,
        SortedMap<String, byte[]> plain) {

    public byte[] ring() {
        return TdeSet.read(keyRing);
    }

    /** Always available: real WAL and real keys; the test encrypts the WAL again by the real ranges. */
    public static TdeServer basic() {
        SortedMap<String, byte[]> plain = new TreeMap<>();
        WalFixtures.BASIC.forEach(segment -> plain.put(segment, WalFixtures.basic(segment)));
        return of(TdeSet.bundled("basic"), new SystemIdentifier(WalFixtures.BASIC_SYSTEM), plain);
    }

    /** Real keys with other WAL, encrypted by their ranges. */
    static TdeServer of(TdeSet set, SystemIdentifier system, SortedMap<String, byte[]> plain) {
        SortedMap<String, byte[]> raw = new TreeMap<>();
        try (WalRangeTable ranges = ranges(set.walKeys(), set.file("keyring.per"))) {
            plain.forEach((segment, bytes) -> raw.put(segment, closed(ranges, segment, bytes)));
        }
        return new TdeServer(
                set.toString(),
                system,
                set.root().resolve(set.keyDirectory()),
                set.root().resolve("keyring.per"),
                raw,
                plain);
    }

    /** What real servers have written and archived. */
    public static List<TdeServer> all() {
        List<TdeServer> servers = new ArrayList<>(List.of(basic()));
        for (String name : List.of("basic", "aes256", "cluster")) {
            servers.add(recorded(name, TdeSet.whole().resolve(name)));
        }
        return servers;
    }

    private static TdeServer recorded(String name, Path root) {
        boolean whole = name.equals("cluster");
        TdeSet set = new TdeSet(root, whole ? "pg_tde-at-end" : "pg_tde");
        SortedMap<String, byte[]> raw = new TreeMap<>();
        SortedMap<String, byte[]> plain = new TreeMap<>();
        for (String segment : whole ? WalFixtures.CLUSTER : set.names("wal")) {
            raw.put(
                    segment,
                    whole ? TdeSet.unpacked(root.resolve("wal-raw/" + segment + ".zst")) : set.file("wal/" + segment));
            plain.put(
                    segment,
                    whole ? TdeSet.unpacked(root.resolve("wal-plain/" + segment + ".zst")) : set.expected(segment));
        }
        return new TdeServer(
                name,
                new SystemIdentifier(Long.parseUnsignedLong(
                        set.manifest().get("system_identifier").getAsString())),
                root.resolve(set.keyDirectory()),
                root.resolve("keyring.per"),
                raw,
                plain);
    }

    /** Returns a bench with the data directory of this cluster, or of a copy. */
    public ArchiveBench over(Path data, Repository repository) throws IOException {
        ArchiveBench bench =
                new ArchiveBench(data).opening(repository.name(), Requirement.REQUIRED, Mono.just(repository));
        bench.system = system;
        return bench;
    }

    /** Makes the bench's data directory one of this server's. */
    public ArchiveBench into(ArchiveBench bench) throws IOException {
        bench.system = system;
        Path pgTde = Files.createDirectories(bench.data.resolve("pg_tde"));
        try (Stream<Path> files = Files.list(keyFiles)) {
            for (Path file : files.toList()) {
                Files.copy(file, pgTde.resolve(file.getFileName().toString()), StandardCopyOption.REPLACE_EXISTING);
            }
        }
        giveKey(bench);
        return bench;
    }

    public void giveKey(ArchiveBench bench) throws IOException {
        Path file = bench.data.resolve("keyring.per");
        Files.deleteIfExists(file);
        Files.createFile(file, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")));
        Files.write(file, ring());
    }

    public static void takeKey(ArchiveBench bench) throws IOException {
        Files.delete(bench.data.resolve("keyring.per"));
    }

    /** Returns the ranges that a restore leaves: the header, and one new range that begins with a segment. Given. */
    public WalRangeTable freshRange(ArchiveBench bench, String from) throws IOException {
        return range(bench, WalKeyFile.of(walKeys(bench).header().orElseThrow()), from);
    }

    /**
     * Returns the ranges of a standby that has received a segment again: one more range, which begins with that segment. Given.
     */
    public WalRangeTable anotherRange(ArchiveBench bench, String from) throws IOException {
        return range(bench, walKeys(bench), from);
    }

    private static WalKeyFile walKeys(ArchiveBench bench) {
        return WalKeyFile.read(ByteBuffer.wrap(read(bench.data.resolve("pg_tde/wal_keys"))));
    }

    private WalRangeTable range(ArchiveBench bench, WalKeyFile before, String from) throws IOException {
        Path file = bench.data.resolve("pg_tde/wal_keys");
        try (SecretBytes principal = principal(before, ring());
                InternalKey key = InternalKey.random(InternalKey.Cipher.AES_128, new SecureRandom())) {
            WalKeyFile fresh =
                    before.append(WalKeyFile.Kind.ENCRYPTED, start(from), key, principal, new SecureRandom());
            Files.write(file, fresh.content(), StandardOpenOption.TRUNCATE_EXISTING);
            return WalRangeTable.open(fresh, principal);
        }
    }

    public static WalRangeTable ranges(WalKeyFile keys, byte[] ring) {
        try (SecretBytes principal = principal(keys, ring)) {
            return WalRangeTable.open(keys, principal);
        }
    }

    private static SecretBytes principal(WalKeyFile keys, byte[] ring) {
        try (KeyRing read = KeyRing.read(ring.clone())) {
            return read.named(keys.header().orElseThrow().info().name())
                    .get(0)
                    .key()
                    .duplicate();
        }
    }

    public static WalLocation start(String segment) {
        WalSegmentName name = WalSegmentName.parse(segment);
        return new WalLocation(name.timeline(), name.start(WalSegmentSize.MIN));
    }

    /** Encrypts a segment or decrypts it, which is the same operation in CTR mode. */
    public static byte[] closed(WalRangeTable ranges, String segment, byte[] plain) {
        byte[] bytes = plain.clone();
        try (WalCipher cipher = new WalCipher(ranges, WalSegmentSize.MIN)) {
            cipher.encrypt(start(segment), ByteBuffer.wrap(bytes));
        }
        return bytes;
    }

    static byte[] read(Path file) {
        try {
            return Files.readAllBytes(file);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public String toString() {
        return name;
    }
}
