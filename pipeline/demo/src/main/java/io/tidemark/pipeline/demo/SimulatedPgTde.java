package io.tidemark.pipeline.demo;

import static io.tidemark.crypto.postgres.RelFileLocator.DEFAULT_TABLESPACE;

import io.tidemark.crypto.SecretBytes;
import io.tidemark.crypto.postgres.ForkNumber;
import io.tidemark.crypto.postgres.TimelineId;
import io.tidemark.crypto.postgres.WalLocation;
import io.tidemark.crypto.postgres.WalSegmentName;
import io.tidemark.crypto.postgres.WalSegmentSize;
import io.tidemark.crypto.tde.keys.InternalKey;
import io.tidemark.crypto.tde.keys.KeyFileVersion;
import io.tidemark.crypto.tde.keys.KeyRing;
import io.tidemark.crypto.tde.keys.PrincipalKeyHeader;
import io.tidemark.crypto.tde.keys.ProviderFile;
import io.tidemark.crypto.tde.keys.RelationKeyFile;
import io.tidemark.crypto.tde.keys.RelationKeyFile.RelationKey;
import io.tidemark.crypto.tde.keys.WalKeyFile;
import io.tidemark.crypto.tde.relation.RelationCipher;
import io.tidemark.crypto.tde.wal.WalCipher;
import io.tidemark.crypto.tde.wal.WalRangeTable;
import io.tidemark.pipeline.base.failure.PostgresFailed;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.SecureRandom;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Encrypts and decrypts the files of a scratch cluster as pg_tde 2.2 does, because the build has no server with pg_tde.
 * Tidemark sees the same bytes as on the disk of such a server, except that the WAL has no records of pg_tde's own. All methods
 * block on files.
 */
public final class SimulatedPgTde {
    private static final String PROVIDER = "demo-ring";
    private static final Pattern RELATION = Pattern.compile("([0-9]+)(_fsm|_vm|_init)?(?:\\.([0-9]+))?");

    private final Path keyRing;
    private final String principalKey;
    private final SecureRandom random;
    private final ProviderFile.Provider provider;

    /**
     * @param keyRing the key file of a file provider, for example made by {@link #newKeyRing}
     * @param principalKey the name of the key in it that wraps all other keys
     */
    public SimulatedPgTde(Path keyRing, String principalKey, SecureRandom random) {
        this(
                keyRing,
                principalKey,
                random,
                new ProviderFile.Provider(-1, PROVIDER, new ProviderFile.FileOptions(keyRing.toString())));
    }

    /** @param provider where pg_tde's files say that the principal key is. The key ring has a copy of it. */
    SimulatedPgTde(Path keyRing, String principalKey, SecureRandom random, ProviderFile.Provider provider) {
        this.provider = provider;
        this.keyRing = keyRing;
        this.principalKey = principalKey;
        this.random = random;
    }

    /** Returns the content of a key file with one new key of 32 bytes. */
    public static byte[] newKeyRing(String name, SecureRandom random) {
        byte[] key = new byte[32];
        random.nextBytes(key);
        try (SecretBytes secret = SecretBytes.copyOf(key)) {
            return KeyRing.record(name, secret);
        } finally {
            Arrays.fill(key, (byte) 0);
        }
    }

    /**
     * Writes pg_tde's files into a stopped cluster: a key for each relation, and one key for all WAL from a segment on.
     *
     * @param relations file numbers of relations of {@code database}, in the default tablespace
     * @param since the first segment that is encrypted
     */
    public void install(
            Path data, long database, List<Long> relations, WalSegmentName since, WalSegmentSize size, Instant now) {
        Path directory = data.resolve("pg_tde");
        try (SecretBytes principal = principal()) {
            Files.createDirectory(
                    directory, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));

            write(
                    directory,
                    "1664_providers",
                    ProviderFile.read(ByteBuffer.allocate(0)).with(provider).content());
            write(directory, "wal_keys", walKeys(since, size, now, principal));
            write(directory, database + "_keys", relationKeys(database, relations, now, principal));
        } catch (IOException e) {
            throw new PostgresFailed("cannot play pg_tde in " + data, e);
        }
    }

    private byte[] walKeys(WalSegmentName since, WalSegmentSize size, Instant now, SecretBytes principal) {
        PrincipalKeyHeader header = PrincipalKeyHeader.signed(
                KeyFileVersion.WEK_2, info(PrincipalKeyHeader.Info.SERVER, now), principal, random);
        try (InternalKey key = InternalKey.random(InternalKey.Cipher.AES_256, random)) {
            WalLocation start = new WalLocation(since.timeline(), since.start(size));
            return WalKeyFile.of(header)
                    .append(WalKeyFile.Kind.ENCRYPTED, start, key, principal, random)
                    .content();
        }
    }

    private byte[] relationKeys(long database, List<Long> relations, Instant now, SecretBytes principal) {
        PrincipalKeyHeader header =
                PrincipalKeyHeader.signed(KeyFileVersion.TDE_4, info(database, now), principal, random);
        List<RelationKey> keys = new ArrayList<>();
        try {
            for (long relation : relations) {
                keys.add(new RelationKey(
                        DEFAULT_TABLESPACE, relation, InternalKey.random(InternalKey.Cipher.AES_128, random)));
            }
            return RelationKeyFile.of(header, keys, principal, random).content();
        } finally {
            keys.forEach(key -> key.key().close());
        }
    }

    private PrincipalKeyHeader.Info info(long database, Instant now) {
        return new PrincipalKeyHeader.Info(database, -1, principalKey, now);
    }

    private static void write(Path directory, String name, byte[] content) throws IOException {
        Path file = directory.resolve(name);
        Files.write(file, content);
        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-------"));
    }

    public enum Direction {
        ENCRYPT,
        DECRYPT
    }

    /** Encrypts or decrypts the files of all relations that have a key, in place. Returns the number of files. */
    public int relations(Path data, Direction direction) {
        int files = 0;
        try (SecretBytes principal = principal();
                Stream<Path> all = Files.list(data.resolve("pg_tde"))) {
            for (Path keyFile : all.filter(file -> file.getFileName().toString().matches("[0-9]+_keys"))
                    .toList()) {
                String name = keyFile.getFileName().toString();
                Path database = data.resolve("base").resolve(name.substring(0, name.length() - "_keys".length()));
                if (Files.isDirectory(database)) {
                    files += relations(
                            database,
                            RelationKeyFile.read(ByteBuffer.wrap(Files.readAllBytes(keyFile))),
                            principal,
                            direction);
                }
            }
        } catch (IOException e) {
            throw new PostgresFailed("cannot play pg_tde in " + data, e);
        }
        return files;
    }

    private static int relations(Path database, RelationKeyFile keys, SecretBytes principal, Direction direction)
            throws IOException {
        Map<Long, RelationKeyFile.Entry> entries = new TreeMap<>();
        keys.entries().forEach(entry -> entries.putIfAbsent(entry.relation(), entry));
        int files = 0;
        try (Stream<Path> all = Files.list(database)) {
            for (Path file : all.sorted().toList()) {
                Matcher name = RELATION.matcher(file.getFileName().toString());
                RelationKeyFile.Entry entry = name.matches() ? entries.get(Long.parseLong(name.group(1))) : null;
                if (entry != null) {
                    ForkNumber fork = ForkNumber.ofSuffix(name.group(2) == null ? "" : name.group(2));
                    int segment = name.group(3) == null ? 0 : Integer.parseInt(name.group(3));
                    try (InternalKey key = keys.unwrap(entry, principal);
                            RelationCipher cipher = new RelationCipher(key)) {
                        Files.write(file, pages(Files.readAllBytes(file), cipher, fork, segment, direction));
                    }
                    files++;
                }
            }
        }
        return files;
    }

    private static byte[] pages(byte[] content, RelationCipher cipher, ForkNumber fork, int segment, Direction way) {
        ByteBuffer from = ByteBuffer.wrap(content);
        ByteBuffer to = ByteBuffer.allocate(content.length);
        for (long block = 0; from.remaining() >= RelationCipher.PAGE_BYTES; block++) {
            long number = RelationCipher.blockNumber(segment, block);
            if (way == Direction.DECRYPT) {
                cipher.decrypt(fork, number, from, to);
            } else if (isZero(content, from.position())) {
                // The server leaves a page of zeros unencrypted when it extends a file.
                to.put(content, from.position(), RelationCipher.PAGE_BYTES);
                from.position(from.position() + RelationCipher.PAGE_BYTES);
            } else {
                cipher.encrypt(fork, number, from, to);
            }
        }
        return to.array();
    }

    private static boolean isZero(byte[] content, int at) {
        for (int i = at; i < at + RelationCipher.PAGE_BYTES; i++) {
            if (content[i] != 0) {
                return false;
            }
        }
        return true;
    }

    /** Encrypts or decrypts a segment with the keys in {@code data}. Both are the same operation. */
    public byte[] wal(Path data, WalSegmentName name, byte[] segment) {
        try (SecretBytes principal = principal();
                WalRangeTable ranges = WalRangeTable.open(
                        WalKeyFile.read(ByteBuffer.wrap(Files.readAllBytes(data.resolve("pg_tde/wal_keys")))),
                        principal);
                WalCipher cipher = new WalCipher(ranges, new WalSegmentSize(segment.length))) {
            byte[] changed = segment.clone();
            TimelineId timeline = name.timeline();
            cipher.encrypt(
                    new WalLocation(timeline, name.start(new WalSegmentSize(segment.length))),
                    ByteBuffer.wrap(changed));
            return changed;
        } catch (IOException e) {
            throw new PostgresFailed("cannot play pg_tde in " + data, e);
        }
    }

    /** Encrypts or decrypts all segments in {@code pg_wal}, in place. */
    public void walFiles(Path data) {
        try (Stream<Path> all = Files.list(data.resolve("pg_wal"))) {
            for (Path file : all.filter(path -> path.getFileName().toString().matches("[0-9A-F]{24}"))
                    .toList()) {
                WalSegmentName name = WalSegmentName.parse(file.getFileName().toString());
                Files.write(file, wal(data, name, Files.readAllBytes(file)));
            }
        } catch (IOException e) {
            throw new PostgresFailed("cannot play pg_tde in " + data, e);
        }
    }

    private SecretBytes principal() throws IOException {
        byte[] content = Files.readAllBytes(keyRing);
        try (KeyRing ring = KeyRing.read(content)) {
            return ring.named(principalKey).get(0).key().duplicate();
        } finally {
            Arrays.fill(content, (byte) 0);
        }
    }
}
