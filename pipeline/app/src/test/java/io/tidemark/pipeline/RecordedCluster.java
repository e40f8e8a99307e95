package io.tidemark.pipeline;

import static org.assertj.core.api.Assertions.assertThat;

import com.github.luben.zstd.ZstdInputStream;
import io.tidemark.crypto.SecretBytes;
import io.tidemark.crypto.postgres.Lsn;
import io.tidemark.crypto.postgres.TimelineId;
import io.tidemark.crypto.postgres.WalLocation;
import io.tidemark.crypto.postgres.WalSegmentName;
import io.tidemark.crypto.postgres.WalSegmentSize;
import io.tidemark.crypto.tde.keys.InternalKey;
import io.tidemark.crypto.tde.keys.KeyRing;
import io.tidemark.crypto.tde.keys.PrincipalKeyHeader;
import io.tidemark.crypto.tde.keys.WalKeyFile;
import io.tidemark.crypto.tde.wal.WalCipher;
import io.tidemark.crypto.tde.wal.WalRangeTable;
import io.tidemark.pipeline.cli.Commands;
import io.tidemark.pipeline.cli.command.CommandContext;
import io.tidemark.pipeline.cli.command.Contract;
import io.tidemark.pipeline.cli.command.ExitCode;
import io.tidemark.pipeline.cli.command.Invocation;
import io.tidemark.pipeline.cli.console.Console;
import io.tidemark.pipeline.cli.console.GlobalOptions;
import io.tidemark.pipeline.demo.scratch.ScratchDirectory;
import io.tidemark.pipeline.repository.catalog.testing.FixedFiles;
import io.tidemark.pipeline.runtime.Engine;
import io.tidemark.pipeline.version.ProductBuild;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.SecureRandom;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.commons.compress.archivers.tar.TarArchiveEntry;
import org.apache.commons.compress.archivers.tar.TarArchiveInputStream;

/** A cluster that was recorded from a server with pg_tde, with a repository. See {@code recorded/README.md} in the resources. */
final class RecordedCluster {
    static final WalSegmentSize SIZE = WalSegmentSize.MIN;

    private static final Map<String, byte[]> FILES = unpacked("story", "tenants", "upgrade");

    final Path directory;
    final Path data;
    private final List<String> settings = new ArrayList<>();

    private Console.Sink sink = Console.Sink.OTHER;
    private Clock clock = Clock.systemUTC();

    record Ended(int code, String said) {}

    RecordedCluster(Path directory) throws IOException {
        this.directory = directory;
        this.data = directory.resolve("data");
        write(directory.resolve("box.key"), new byte[32]);
        write(directory.resolve("other.per"), file("other.per"));
        bringKeyRing();
        Files.createDirectory(directory.resolve("repository"));
        settings.addAll(List.of(
                "cluster.prod.data-directory=" + data,
                "cluster.prod.tde.providers.other=other",
                "repository.local.directory=" + directory.resolve("repository"),
                "daemon.start=never",
                "keys.memory=" + directory.resolve("memory"),
                "keys.provider.box.file=" + directory.resolve("box.key"),
                "keys.provider.other.file=" + directory.resolve("other.per"),
                "keys.recipients.0.provider=box"));
        // A restore looks for the installation beside the launcher.
        Files.createDirectory(directory.resolve("lib"));
        Files.createDirectory(data);
        must("init", "--without-recovery-key");
    }

    private static Map<String, byte[]> unpacked(String... archives) {
        Map<String, byte[]> files = new TreeMap<>();
        for (String archive : archives) {
            try (TarArchiveInputStream in = new TarArchiveInputStream(new ZstdInputStream(
                    RecordedCluster.class.getResourceAsStream("/recorded/" + archive + ".tar.zst")))) {
                for (TarArchiveEntry entry = in.getNextEntry(); entry != null; entry = in.getNextEntry()) {
                    files.put(entry.getName(), in.readAllBytes());
                }
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
        return files;
    }

    static byte[] file(String name) {
        return FILES.get(name).clone();
    }

    static void write(Path file, byte[] content) throws IOException {
        Files.createDirectories(file.getParent());
        Files.write(file, content);
        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-------"));
    }

    void unset(String key) {
        settings.removeIf(setting -> setting.startsWith(key + "="));
    }

    void set(String setting) {
        settings.add(setting);
    }

    /** Lets the next commands print as to a terminal. */
    void onTerminal() {
        sink = Console.Sink.TERMINAL;
    }

    /** Lets the next commands run that much later than now. */
    void later(Duration time) {
        clock = Clock.offset(Clock.systemUTC(), time);
    }

    void bringKeyRing() throws IOException {
        write(directory.resolve("keyring.per"), file("keyring.per"));
    }

    void loseKeyRing() throws IOException {
        Files.delete(directory.resolve("keyring.per"));
    }

    /** Puts the data directory into the state of one of the recorded moments. */
    RecordedCluster at(String moment) throws IOException {
        ScratchDirectory.delete(data);
        Files.createDirectory(data, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
        for (String name : FILES.keySet()) {
            if (name.startsWith(moment + "/")) {
                Path path = data.resolve(name.substring(moment.length() + 1));
                if (name.endsWith("/")) {
                    Files.createDirectories(path);
                } else {
                    write(path, file(name));
                }
            }
        }
        FixedFiles.addTo(data);
        return this;
    }

    Ended backup() {
        return must("backup", "--from-directory", data.toString());
    }

    /** Returns the name of a segment of timeline 1 by its last digit. */
    static String segment(char digit) {
        return "00000001000000000000000" + digit;
    }

    /** Puts segments of timeline 1 into {@code pg_wal}, by their last digits. */
    void leave(String digits) throws IOException {
        for (char digit : digits.toCharArray()) {
            leave(segment(digit), "keyring.per");
        }
    }

    /** Puts a segment into {@code pg_wal}, as the server with the present keys wrote it. */
    void leave(String segment, String ring) throws IOException {
        write(data.resolve("pg_wal/" + segment), ciphered(data, file(ring), segment, file("wal/" + segment)));
    }

    void archive(String digits) throws IOException {
        leave(digits);
        digits.chars().forEach(digit -> push(segment((char) digit)));
    }

    void push(String name) {
        must("archive-push", data.resolve("pg_wal/" + name).toString());
    }

    /** Encrypts or decrypts a segment in place, with the WAL keys of a data directory. */
    static byte[] ciphered(Path cluster, byte[] ring, String segment, byte[] wal) throws IOException {
        WalKeyFile keys = WalKeyFile.read(ByteBuffer.wrap(Files.readAllBytes(cluster.resolve("pg_tde/wal_keys"))));
        WalSegmentName name = WalSegmentName.parse(segment);
        try (SecretBytes principal = principalKey(ring, keys.header().orElseThrow());
                WalRangeTable table = WalRangeTable.open(keys, principal);
                WalCipher cipher = new WalCipher(table, SIZE)) {
            cipher.decrypt(new WalLocation(name.timeline(), name.start(SIZE)), ByteBuffer.wrap(wal));
        }
        return wal;
    }

    /** Replaces the WAL keys by one for each of these timelines. */
    void withWalRangesOn(int... timelines) throws IOException {
        withWalRanges(
                "keyring.per",
                IntStream.of(timelines)
                        .mapToObj(timeline -> new WalLocation(TimelineId.of(timeline), new Lsn(SIZE.bytes())))
                        .toList());
    }

    /** Replaces the WAL keys by new ones that begin at these places. */
    void withWalRanges(String ring, List<WalLocation> starts) throws IOException {
        Path path = data.resolve("pg_tde/wal_keys");
        PrincipalKeyHeader header = WalKeyFile.read(ByteBuffer.wrap(Files.readAllBytes(path)))
                .header()
                .orElseThrow();
        WalKeyFile keys = WalKeyFile.of(header);
        SecureRandom random = new SecureRandom();
        for (WalLocation start : starts) {
            try (SecretBytes principal = principalKey(file(ring), header);
                    InternalKey key = InternalKey.random(InternalKey.Cipher.AES_128, random)) {
                keys = keys.append(WalKeyFile.Kind.ENCRYPTED, start, key, principal, random);
            }
        }
        write(path, keys.content());
    }

    static SecretBytes principalKey(byte[] ring, PrincipalKeyHeader header) {
        try (KeyRing keys = KeyRing.read(ring)) {
            return keys.named(header.info().name()).get(0).key().duplicate();
        }
    }

    Ended must(String... words) {
        Ended ended = run(words);
        assertThat(ended.code()).as(ended.said()).isZero();
        return ended;
    }

    /** Runs an operation with the context of a command. */
    <T> T with(Function<CommandContext, T> operation) {
        CommandContext context = Wiring.context(
                new GlobalOptions(null, settings, null, GlobalOptions.Verbosity.QUIET),
                Console.standard(Map.of(), GlobalOptions.Verbosity.QUIET),
                Contract.TABLE);
        try {
            return operation.apply(context);
        } finally {
            context.site().settle();
        }
    }

    /** Runs a command in this process. */
    Ended run(String... words) {
        return runOnNewHost(Stream.concat(Stream.of(words), settings.stream().map("--set="::concat))
                .toArray(String[]::new));
    }

    /** Does the same without the settings of this cluster. */
    Ended runOnNewHost(String... all) {
        ByteArrayOutputStream said = new ByteArrayOutputStream();
        PrintStream out = new PrintStream(said, /* autoFlush= */ true, StandardCharsets.UTF_8);
        Invocation invocation = Commands.parse(all);
        Console console = new Console(out, sink, out, sink, invocation.options().verbosity());
        CommandContext context = Wiring.context(
                new Engine(clock, Map.of(), ProductBuild::line),
                new CommandContext.Caller(
                        invocation.options(), console, Path.of("").toAbsolutePath(), InstalledPlace::ofThisProcess),
                Contract.of(all));
        ExitCode code = ProgramUnderTest.carryOut(invocation, context, directory);
        return new Ended(code.number(), said.toString(StandardCharsets.UTF_8));
    }

    /** Damages the first block of the largest relation. */
    RecordedCluster withBadBlock() throws IOException {
        try (Stream<Path> all = Files.walk(data.resolve("base"))) {
            Path file = all.filter(one -> Files.isRegularFile(one)
                            && one.getFileName().toString().matches("[0-9]+"))
                    .max(Comparator.comparingLong(one -> one.toFile().length()))
                    .orElseThrow();
            byte[] content = Files.readAllBytes(file);
            content[5000] ^= 1;
            Files.write(file, content);
        }
        return this;
    }
}
