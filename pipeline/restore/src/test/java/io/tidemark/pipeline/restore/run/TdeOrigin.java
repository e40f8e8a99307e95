package io.tidemark.pipeline.restore.run;

import static java.util.Objects.requireNonNull;

import io.tidemark.crypto.postgres.ForkNumber;
import io.tidemark.crypto.postgres.RelFileLocator;
import io.tidemark.crypto.tde.TdeSet;
import io.tidemark.crypto.tde.keys.InternalKey;
import io.tidemark.crypto.tde.relation.PageForm;
import io.tidemark.crypto.tde.relation.RelationCipher;
import io.tidemark.pipeline.base.config.KeyProviderSettings;
import io.tidemark.pipeline.keys.provider.FileKeyProvider;
import io.tidemark.pipeline.keys.provider.KeyProvider;
import io.tidemark.pipeline.keys.tde.Captures;
import io.tidemark.pipeline.keys.tde.KeyOpening;
import io.tidemark.pipeline.keys.tde.OpenedFiles;
import io.tidemark.pipeline.keys.tde.PrincipalKeys;
import io.tidemark.pipeline.keys.tde.TdeFiles;
import io.tidemark.pipeline.repository.catalog.CaptureMemory;
import io.tidemark.pipeline.repository.catalog.layout.CaptureName;
import io.tidemark.pipeline.repository.catalog.layout.Node;
import io.tidemark.pipeline.repository.catalog.manifest.FileState;
import io.tidemark.pipeline.repository.catalog.manifest.ManifestLine.Capture;
import io.tidemark.pipeline.repository.catalog.manifest.PageSpan;
import io.tidemark.pipeline.repository.catalog.manifest.RelationSegment;
import io.tidemark.pipeline.repository.catalog.testing.TestBackup;
import io.tidemark.pipeline.repository.catalog.testing.TestRepository;
import io.tidemark.pipeline.repository.stage.Compress;
import io.tidemark.pipeline.restore.tde.KeySources;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.SecureRandom;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Scheduler;
import reactor.core.scheduler.Schedulers;

/** A server with pg_tde, made from a set of real files, and the backups of it. */
public final class TdeOrigin {
    static final Node NODE = new Node("db1-0a1b2c");
    private static final Instant CHANGED = Instant.parse("2026-11-27T01:30:00Z");
    private static final Pattern RELATION = Pattern.compile("([0-9]+)(_fsm|_vm|_init)?(?:\\.([0-9]+))?");

    private final TdeSet set;
    private final Path ring;

    /** Whether the repository keeps the internal keys. */
    public enum Keys {
        KEPT,
        LEFT_OUT
    }

    /** @param scratch the directory for the server's key ring */
    public TdeOrigin(TdeSet set, Path scratch) {
        this.set = set;
        this.ring = ring(scratch.resolve("origin.per"), set.file("keyring.per"));
    }

    public static Path ring(Path file, byte[] content) {
        try {
            Files.write(file, content);
            Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-------"));
            return file;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** The server's key ring. */
    public Path ring() {
        return ring;
    }

    public TdeFiles files() {
        return files(Map.of());
    }

    /** @param instead the content of files that replace those of the set, by name */
    public TdeFiles files(Map<String, byte[]> instead) {
        Map<String, byte[]> files = new TreeMap<>();
        for (String name : List.of("1663_keys", "1664_providers", "5_keys", "keys_version", "wal_keys")) {
            if (Files.exists(set.root().resolve(set.keyDirectory()).resolve(name))) {
                files.put(name, set.keyFile(name));
            }
        }
        files.putAll(instead);
        return TdeFiles.of(files, CHANGED);
    }

    public OpenedFiles opened() {
        return opened(files());
    }

    public OpenedFiles opened(TdeFiles files) {
        return requireNonNull(
                new KeyOpening(keysIn(ring)).open(files, TdeFiles.Scope.FULL).block());
    }

    static PrincipalKeys keysIn(Path ring) {
        return new PrincipalKeys(provider -> new FileKeyProvider(provider.name(), ring, Schedulers.immediate()));
    }

    /** Stores a capture of the server's key files. */
    public Capture captured(TestRepository into, Keys keys) {
        return captured(into, files(), 1, keys);
    }

    public Capture captured(TestRepository into, TdeFiles files, int number, Keys keys) {
        CaptureName name = CaptureName.of(CHANGED.plusSeconds(number), number);
        try (OpenedFiles opened = opened(files)) {
            new Captures(
                            into.system(),
                            NODE,
                            "test",
                            new Compress(1, Schedulers.immediate()),
                            CaptureMemory.none(),
                            Running.CLOCK)
                    .put(into.opened(), name, files, TdeFiles.Scope.FULL, keys == Keys.KEPT ? opened : null)
                    .block();
        }
        return new Capture(NODE, name);
    }

    /** Adds all relations of the set, decrypted, and the key files as they were on the server. */
    public TestBackup backedUp(TestBackup backup, Capture capture) {
        backup.capture(capture).directory("pg_tde");
        TdeFiles files = files();
        for (String name : files.names()) {
            ByteBuffer content = files.content(name).orElseThrow();
            byte[] bytes = new byte[content.remaining()];
            content.get(bytes);
            backup.file("pg_tde/" + name, bytes);
        }
        try (OpenedFiles opened = opened()) {
            for (String name : relations()) {
                RelationSegment relation = relation(name);
                InternalKey key = opened.keys().relation(relation.locator()).orElse(null);
                byte[] found = relationFile(name);
                if (key == null) {
                    backup.file("base/5/" + name, found);
                    continue;
                }
                byte[] plain = new byte[found.length];
                List<PageSpan> zeros = open(relation, key, found, plain);
                backup.file("base/5/" + name, plain, relation, FileState.OPENED, capture, zeros, 3 * 8192);
            }
        }
        return backup;
    }

    /** The names of the relations' files. */
    List<String> relations() {
        return set.names("rel").stream()
                .filter(name -> Files.exists(set.root().resolve("rel").resolve(name)))
                .toList();
    }

    /** The file as it was on the server. */
    byte[] relationFile(String name) {
        return set.file("rel/" + name);
    }

    static RelationSegment relation(String name) {
        Matcher matcher = RELATION.matcher(name);
        if (!matcher.matches()) {
            throw new IllegalArgumentException(name);
        }
        String fork = matcher.group(2);
        String segment = matcher.group(3);
        return new RelationSegment(
                new RelFileLocator(1663, 5, Long.parseLong(matcher.group(1))),
                ForkNumber.ofSuffix(fork == null ? "" : fork),
                segment == null ? 0 : Integer.parseInt(segment));
    }

    private static List<PageSpan> open(RelationSegment relation, InternalKey key, byte[] found, byte[] plain) {
        List<PageSpan> zeros = new ArrayList<>();
        try (RelationCipher cipher = new RelationCipher(key)) {
            ByteBuffer from = ByteBuffer.wrap(found);
            ByteBuffer to = ByteBuffer.wrap(plain);
            for (int page = 0; from.hasRemaining(); page++) {
                if (cipher.decrypt(relation.fork(), page, from, to) != PageForm.ENCRYPTED) {
                    zeros.add(new PageSpan(page, 1));
                }
            }
        }
        return zeros;
    }

    /**
     * @param ring the key ring with the origin's principal keys; null if its provider is gone
     * @param others the key rings in {@code keys.provider}
     */
    public static KeySources sources(@Nullable Path ring, Map<String, Path> others) {
        Map<String, KeyProviderSettings> settings = new TreeMap<>();
        others.forEach((name, file) -> settings.put(name, new KeyProviderSettings.FromFile(name, file)));
        return keySources(
                keysIn(ring == null ? Path.of("/nowhere/keyring.per") : ring),
                settings,
                name -> new FileKeyProvider(name, requireNonNull(others.get(name)), Schedulers.immediate()),
                new SecureRandom(),
                Schedulers.immediate());
    }

    static <T> T one(Mono<T> mono) {
        return requireNonNull(mono.block());
    }

    /** Returns sources that create no key, on a host without the origin's data directory. */
    public static KeySources keySources(
            PrincipalKeys origins,
            Map<String, KeyProviderSettings> settings,
            Function<String, KeyProvider> providers,
            SecureRandom random,
            Scheduler files) {
        return new KeySources(
                origins,
                settings,
                providers,
                provider -> providers.apply(provider.name()),
                random,
                files,
                Set.of(),
                null);
    }
}
