package io.tidemark.pipeline.backup.source;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.netty.buffer.ByteBuf;
import io.tidemark.pipeline.backup.request.BackupResult;
import io.tidemark.pipeline.backup.request.Exclusions;
import io.tidemark.pipeline.backup.run.Piece.Chunk;
import io.tidemark.pipeline.backup.run.TornPages;
import io.tidemark.pipeline.backup.source.LiveReading.Part;
import io.tidemark.pipeline.base.config.BackupDefaults;
import io.tidemark.pipeline.base.config.Requirement;
import io.tidemark.pipeline.base.failure.IntegrityFailed;
import io.tidemark.pipeline.base.failure.PostgresFailed;
import io.tidemark.pipeline.base.failure.RefusedForSafety;
import io.tidemark.pipeline.base.failure.UsageError;
import io.tidemark.pipeline.repository.catalog.layout.BackupLabel;
import io.tidemark.pipeline.repository.catalog.manifest.BackupKind;
import io.tidemark.pipeline.repository.catalog.manifest.ManifestLine;
import io.tidemark.pipeline.repository.catalog.manifest.ManifestLine.StoredFile;
import io.tidemark.sinks.AccessRefused;
import io.tidemark.sinks.ByteRange;
import io.tidemark.sinks.ForwardingStore;
import io.tidemark.sinks.ObjectName;
import io.tidemark.sinks.ObjectStore;
import io.tidemark.sinks.testing.MemoryStore;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** Backups of a running server whose files Tidemark reads itself, while the server writes. */
@Tag("slow")
final class FilesOfServerTest {
    private static final Pattern LISTED =
            Pattern.compile("\"Path\": \"([^\"]+)\", \"Size\": ([0-9]+), .*\"Checksum\": \"([0-9a-f]{8})\"");

    private BackupBench bench;
    private ServedCluster served;
    private Shelf shelf;

    @BeforeEach
    void open(@TempDir Path scratch) throws IOException {
        bench = new BackupBench(scratch);
        served = new ServedCluster(bench.cluster);
        shelf = bench.shelf();
        bench.dataDirectory = bench.cluster.root();
        served.tablespace(16_400, bench.scratch("ts1"));
        bench.cluster.write("log/a.log", bench.cluster.bytes(3_000_001));
        bench.cluster.write("base/5/t3_16999", new byte[8192]);
        bench.cluster.write("base/5/16500", new byte[8192]);
        bench.cluster.write("base/5/16500_init", new byte[0]);
        bench.archiveWal(shelf);
    }

    @AfterEach
    void close() {
        bench.close();
    }

    private BackupResult run() {
        return bench.online(served).run(system -> Mono.empty());
    }

    @Test
    void run_whereTheFilesAreHere_readsThemByteForByteAndAsksTheServerForNone() throws IOException {
        served.messages = sent -> Flux.error(new AssertionError("the server was asked to send its data"));

        BackupResult result = run();

        BackupLabel label = result.header().label();
        Map<String, StoredFile> files = shelf.files(label);
        assertThat(result.reading()).isEqualTo(BackupResult.Reading.FILES);
        assertThat(files)
                .containsKeys("base/5/16432", "global/pg_control", "empty", "log/a.log", "base/5/16500_init")
                .containsKey("pg_tblspc/16400/PG_17_202406281/5/17000")
                .doesNotContainKeys("base/5/t3_16999", "base/5/16500", "backup_label", "tablespace_map")
                .noneSatisfy((path, file) -> assertThat(path).startsWith("pg_wal/"));
        for (StoredFile file : files.values()) {
            if (!file.path().equals(ServerManifest.PATH)) {
                byte[] onDisk =
                        Files.readAllBytes(bench.cluster.path(file.path().toString()));
                assertThat(Arrays.equals(shelf.content(label, file), onDisk))
                        .as(file.path().toString())
                        .isTrue();
            }
        }
        assertThat(result.header().tablespaceMap()).isEqualTo("16400 " + bench.scratch("ts1") + "\n");
        assertThat(result.footer().badBlocks()).isZero();
        assertThat(served.held).isZero();
    }

    @Test
    void run_inBothWays_storesTheSameEntriesAndManifests() throws IOException {
        // The served cluster does not know that these files have to be left out.
        Files.delete(bench.cluster.path("base/5/t3_16999"));
        Files.delete(bench.cluster.path("base/5/16500"));
        BackupLabel read = run().header().label();
        bench.reading = BackupDefaults.Reading.CONNECTION;
        BackupResult streamed = run();

        assertThat(streamed.reading()).isEqualTo(BackupResult.Reading.connection("as asked"));
        BackupLabel sent = streamed.header().label();
        assertThat(entries(read)).isEqualTo(entries(sent));
        assertThat(listed(read)).isEqualTo(listed(sent)).containsKeys("backup_label", "tablespace_map");
    }

    /** Runs a backup much later, so that all files seem to be old. */
    private BackupResult runLater() {
        served.time = Instant.now().plus(Duration.ofDays(1));
        served.position = ServedCluster.STOP;
        return run();
    }

    @Test
    void unchangedFiles_areNotReadAgain() throws IOException {
        BackupResult full = runLater();
        Path table = bench.cluster.path("base/5/16432");
        byte[] before = Files.readAllBytes(table);
        bench.cluster.relation("base/5/1", 0, 2);

        BackupResult next = runLater();

        BackupLabel label = next.header().label();
        assertThat(next.header().parent()).isEqualTo(full.header().label());
        StoredFile file = shelf.file(label, "base/5/16432");
        assertThat(file).isEqualTo(shelf.file(full.header().label(), "base/5/16432"));
        assertThat(file.seen()).isNotNull();
        assertThat(Arrays.equals(shelf.content(label, file), before)).isTrue();
        assertThat(shelf.file(label, "base/5/1").size()).isEqualTo(2 * 8192);
        assertThat(listed(label))
                .containsEntry("base/5/16432", listed(full.header().label()).get("base/5/16432"));
        assertThat(next.storedBytes()).isLessThan(full.storedBytes() / 20);
    }

    @Test
    void fileThatWasWrittenJustBeforeABackup_isReadAgain() throws IOException {
        served.time = Instant.now();
        served.position = ServedCluster.STOP;
        BackupResult first = run();
        Path table = bench.cluster.path("base/5/16432");
        FileTime written = Files.getLastModifiedTime(table);
        byte[] content = Files.readAllBytes(table);
        bench.cluster.relation("base/5/16432", 0, 200);
        Files.setLastModifiedTime(table, written);

        BackupResult next = run();

        assertThat(next.header().parent()).isEqualTo(first.header().label());
        BackupLabel label = next.header().label();
        assertThat(Arrays.equals(shelf.content(label, shelf.file(label, "base/5/16432")), content))
                .isFalse();
    }

    @Test
    void backupWhoseParentIsCorrupt_readsUntouchedFilesAgain() throws IOException {
        MemoryStore store = new MemoryStore();
        BackupLabel first = firstBackupInto(store);
        for (String pack : shelf.names()) {
            if (pack.contains(first + "/pack/")) {
                byte[] content = store.content(pack);
                content[content.length / 3] ^= 1;
                store.plant(pack, content);
            }
        }

        BackupLabel next = runLater().header().label();

        assertThat(shelf.manifest(next))
                .noneMatch(line ->
                        line instanceof ManifestLine.Pack pack && pack.label().equals(first));
        for (StoredFile file : shelf.files(next).values()) {
            assertThat(shelf.content(next, file)).hasSize((int) file.size());
        }
    }

    @Test
    void backupThatCannotReadItsParentsLayouts_startsAgainAsAFullOne() throws IOException {
        AtomicBoolean refusing = new AtomicBoolean();
        firstBackupInto(new ForwardingStore(new MemoryStore()) {
            @Override
            public Flux<ByteBuf> get(ObjectName name, ByteRange range) {
                return refusing.get() && name.value().contains("/pack/")
                        ? Flux.error(new AccessRefused("no ranges today", null))
                        : super.get(name, range);
            }
        });
        refusing.set(true);

        assertThat(runLater().header().backup()).isEqualTo(BackupKind.FULL);
    }

    private BackupLabel firstBackupInto(ObjectStore store) throws IOException {
        bench.close();
        bench = new BackupBench(bench.scratch("again"));
        served = new ServedCluster(bench.cluster);
        shelf = bench.shelf("local", store, Requirement.REQUIRED);
        bench.dataDirectory = bench.cluster.root();
        bench.archiveWal(shelf);
        return runLater().header().label();
    }

    private TreeSet<String> entries(BackupLabel label) {
        TreeSet<String> entries = new TreeSet<>();
        for (ManifestLine line : shelf.manifest(label)) {
            if (line instanceof StoredFile file && !file.path().equals(ServerManifest.PATH)) {
                entries.add(file.path() + " " + file.size() + " " + file.checksums());
            } else if (line instanceof ManifestLine.Entry entry) {
                entries.add(entry.path().toString());
            }
        }
        return entries;
    }

    private Map<String, String> listed(BackupLabel label) {
        String text = new String(
                shelf.content(label, shelf.file(label, ServerManifest.PATH.toString())), StandardCharsets.UTF_8);
        Map<String, String> listed = new HashMap<>();
        for (Matcher line = LISTED.matcher(text); line.find(); ) {
            listed.put(line.group(1), line.group(2) + " " + line.group(3));
        }
        return listed;
    }

    @Test
    void run_whereTheSessionIsLost_isNotPublished() {
        served.stopping = Mono.error(new PostgresFailed("connection to db1:5432 was lost"));

        assertThatThrownBy(this::run).isInstanceOf(PostgresFailed.class).hasMessageContaining("was lost");
        assertThat(shelf.manifests()).isEmpty();
        assertThat(served.held).isZero();
    }

    @Test
    void run_whereATablespaceAppearedWhenTheBackupBegan_isNotPublished() {
        served.tablespaces.clear();

        assertThatThrownBy(this::run)
                .isInstanceOf(RefusedForSafety.class)
                .hasMessageContaining("[16400] were read, and the server says []");
        assertThat(shelf.manifests()).isEmpty();
    }

    @Test
    void run_whereTheControlFileStaysBroken_isNotPublished() throws IOException {
        byte[] control = Files.readAllBytes(bench.cluster.path("global/pg_control"));
        served.stopping = Mono.empty();
        control[60] ^= 1;
        bench.cluster.write("global/pg_control", control);

        assertThatThrownBy(this::run).isInstanceOf(IntegrityFailed.class).hasMessageContaining("the CRC is wrong");
        assertThat(shelf.manifests()).isEmpty();
        assertThat(served.held).isZero();
    }

    @Test
    void run_asARoleThatMayNotHoldABackup_hasTheServerSendIt() {
        served.mayHold = false;

        assertThat(run().reading()).isEqualTo(BackupResult.Reading.connection("the role may not call pg_backup_start"));
    }

    @Test
    void run_whereFilesAreAskedForThatCannotBeReached_saysWhyAndWritesNothing() {
        bench.reading = BackupDefaults.Reading.FILES;
        bench.dataDirectory = null;

        assertThatThrownBy(this::run)
                .isInstanceOf(UsageError.class)
                .hasMessageContaining("its data directory cannot be reached from here");
        assertThat(shelf.names()).noneMatch(name -> name.contains("/backup/"));
    }

    @Test
    void read_ofFilesThatTheServerChangesMeanwhile_keepsTheLengthThatTheyHad() throws IOException {
        Path directory = Files.createDirectories(bench.scratch("live/base/5"));
        Files.write(directory.resolve("16384"), filled(5 << 18));
        try (LiveReading reading = reading(bench.scratch("live"))) {
            List<Part> parts = new ArrayList<>();
            for (Optional<Part> next = reading.next(); next.isPresent(); next = reading.next()) {
                parts.add(next.get());
            }
            Files.write(directory.resolve("16384"), filled(9000));
            List<Chunk> chunks = new ArrayList<>();
            for (Part part : parts) {
                if (reading.read(part) instanceof Chunk chunk) {
                    chunks.add(chunk);
                }
            }

            assertThat(chunks).extracting(Chunk::length).containsExactly(1 << 20, 1 << 18);
            byte[] first = chunks.get(0).slot().plain();
            assertThat(Arrays.copyOf(first, 9000)).containsOnly(7);
            assertThat(Arrays.copyOfRange(first, 9000, 1 << 20)).containsOnly(0);
            assertThat(Arrays.copyOf(chunks.get(1).slot().plain(), 1 << 18)).containsOnly(0);
        }
    }

    @Test
    void next_skipsFilesThatDisappear() throws IOException {
        Path directory = Files.createDirectories(bench.scratch("live/base/5"));
        Files.write(directory.resolve("16384"), filled(8192));
        Files.write(directory.resolve("16385"), filled(8192));
        Files.write(directory.resolve("16386"), filled(1 << 20));
        try (LiveReading reading = reading(bench.scratch("live"))) {
            Part batch = reading.next().orElseThrow();
            Files.delete(directory.resolve("16384"));
            Files.delete(directory.resolve("16386"));

            assertThat(reading.read(batch).pieces())
                    .filteredOn(Chunk.class::isInstance)
                    .extracting(piece -> ((Chunk) piece).file().file().path().toString())
                    .containsExactly("base/5/16385");
            assertThat(reading.next()).isEmpty();
        }
    }

    private LiveReading reading(Path root) throws IOException {
        return new LiveReading(
                new SourceWalk.Running(root, List.of(), "PG_17_202406281", Exclusions.NONE, warning -> {}, link -> {}),
                served.server().shape(),
                new TornPages(ServedCluster.START),
                new ConcurrentLinkedQueue<>(),
                file -> null);
    }

    private static byte[] filled(int length) {
        byte[] bytes = new byte[length];
        Arrays.fill(bytes, (byte) 7);
        return bytes;
    }

    @Test
    void tablespaces_ofAMap_areReadPastLineBreaksInPaths() {
        assertThat(HeaderFiles.tablespaces("16400 /srv/a\\\n99 b\\\\\n16401 /srv/c\n"))
                .containsExactly(16_400L, 16_401L);
        assertThat(HeaderFiles.tablespaces("")).isEmpty();
    }
}
