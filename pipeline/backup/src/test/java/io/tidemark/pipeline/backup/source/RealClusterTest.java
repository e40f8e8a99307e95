package io.tidemark.pipeline.backup.source;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.Unpooled;
import io.tidemark.crypto.postgres.Lsn;
import io.tidemark.crypto.postgres.TimelineId;
import io.tidemark.crypto.tde.TdeSet;
import io.tidemark.pipeline.backup.request.BackupResult;
import io.tidemark.pipeline.keys.tde.TdeDirectory;
import io.tidemark.pipeline.keys.tde.TdeFiles;
import io.tidemark.pipeline.keys.tde.TdeSource;
import io.tidemark.pipeline.postgres.BaseBackupCommand;
import io.tidemark.pipeline.postgres.BaseBackupMessage;
import io.tidemark.pipeline.postgres.BaseBackupMessage.ArchiveBegun;
import io.tidemark.pipeline.postgres.BaseBackupMessage.Begun;
import io.tidemark.pipeline.postgres.BaseBackupMessage.Data;
import io.tidemark.pipeline.postgres.BaseBackupMessage.Ended;
import io.tidemark.pipeline.postgres.BaseBackupMessage.ManifestBegun;
import io.tidemark.pipeline.postgres.TimelineHistoryFile;
import io.tidemark.pipeline.repository.catalog.layout.BackupLabel;
import io.tidemark.pipeline.repository.catalog.layout.SystemIdentifier;
import io.tidemark.pipeline.repository.catalog.manifest.BackupOrigin;
import io.tidemark.pipeline.repository.catalog.manifest.FileState;
import io.tidemark.pipeline.repository.catalog.manifest.ManifestLine.StoredFile;
import io.tidemark.pipeline.repository.catalog.manifest.PageChecksums;
import io.tidemark.pipeline.repository.stage.tar.TarEntry;
import io.tidemark.pipeline.repository.stage.tar.TarStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.zip.CRC32C;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Schedulers;

/** A whole cluster, as a server with pg_tde 2.2.0 streamed it, with the server's own manifest and its encrypted WAL. */
@Tag("slow")
final class RealClusterTest {
    private static final Lsn START = Lsn.parse("0/F00028");
    private static final Lsn STOP = Lsn.parse("0/F00120");
    private static final String SEGMENT = "00000001000000000000000F";
    private static final int PART_BYTES = 32 << 10;
    private static final int CONTROL_STATE = 16;
    private static final int CONTROL_CRC = 288;

    private final Path set = TdeSet.whole().resolve("cluster");
    private BackupBench bench;
    private Shelf shelf;
    private Path data;

    @BeforeEach
    void open(@TempDir Path scratch) throws IOException {
        bench = new BackupBench(scratch);
        shelf = bench.shelf();
        shelf.system = new SystemIdentifier(7_710_995_304_904_205_752L);
        data = bench.scratch("real");
        unpack(TdeSet.unpacked(set.resolve("base.tar.zst")));
        bench.keyRing = bench.scratch("ring");
        Files.copy(set.resolve("keyring.per"), bench.keyRing);
        Files.setPosixFilePermissions(bench.keyRing, PosixFilePermissions.fromString("rw-------"));
    }

    @AfterEach
    void close() {
        if (bench != null) {
            bench.close();
        }
    }

    @Test
    void directoryBackup_decryptsEverything() throws IOException {
        stopped();

        BackupResult result = bench.backup().run(data);

        assertThat(result.header().stop().lsn())
                .as("read from WAL that is encrypted")
                .hasToString("0/F000F8");
        assertWhole(result);
        StoredFile wal = shelf.file(result.header().label(), "pg_wal/" + SEGMENT);
        assertThat(wal.state()).isEqualTo(FileState.OPENED);
        assertThat(shelf.content(result.header().label(), wal))
                .isEqualTo(TdeSet.unpacked(set.resolve("wal-plain/" + SEGMENT + ".zst")));
    }

    @Test
    void onlineBackup_whileTheDefaultKeyIsRotated_decryptsEverything() {
        assertThat(bench.wal(shelf, START).block()).isNotNull();

        BackupResult result = bench.online(new Streaming()).run(system -> Mono.empty());

        assertThat(result.encryption().captures()).hasSize(2);
        assertThat(result.encryption().principals().get("5_keys").key()).isEqualTo("fxcluster-default-2");
        assertWhole(result);
    }

    private void assertWhole(BackupResult result) {
        BackupLabel label = result.header().label();
        Map<String, StoredFile> files = shelf.files(label);
        assertThat(files).hasSizeGreaterThan(300);
        for (StoredFile file : files.values()) {
            String path = file.path().toString();
            if (!path.equals("backup_manifest")) {
                assertThat(EncryptedCluster.closedAgain(shelf, label, file))
                        .as(path)
                        .isEqualTo(TdeSet.read(data.resolve(path)));
            }
            if (file.relation() != null && file.size() > 0) {
                assertThat(file.checksums()).as(path).isEqualTo(PageChecksums.VERIFIED);
            }
        }
        assertThat(result.encryption().opened()).isGreaterThan(4);
        assertThat(result.encryption().asFoundCount()).isZero();
        assertThat(result.encryption().plainWithKey()).isEmpty();
    }

    private void unpack(byte[] archive) throws IOException {
        TarStream tar = new TarStream("base.tar");
        ByteBuffer in = ByteBuffer.wrap(archive);
        Path file = data;
        Files.createDirectories(data);
        for (TarStream.Found found = tar.next(in); found != TarStream.Found.NOTHING; found = tar.next(in)) {
            if (found == TarStream.Found.ENTRY) {
                TarEntry entry = tar.entry();
                file = data.resolve(new String(entry.name(), StandardCharsets.UTF_8))
                        .normalize();
                if (entry.kind() == TarEntry.Kind.DIRECTORY) {
                    Files.createDirectories(file);
                } else {
                    Files.createDirectories(file.getParent());
                    Files.write(file, new byte[0]);
                }
            } else {
                byte[] part = new byte[tar.contentIn(in)];
                in.get(part);
                tar.took(part.length);
                try (OutputStream out = Files.newOutputStream(file, StandardOpenOption.APPEND)) {
                    out.write(part);
                }
            }
        }
    }

    /** Makes the directory look as if the server had been shut down at the backup's checkpoint. */
    private void stopped() throws IOException {
        Files.delete(data.resolve("backup_label"));
        Files.delete(data.resolve("tablespace_map"));
        Files.write(data.resolve("pg_wal/" + SEGMENT), TdeSet.unpacked(set.resolve("wal-raw/" + SEGMENT + ".zst")));
        byte[] control = Files.readAllBytes(data.resolve("global/pg_control"));
        ByteBuffer fields =
                ByteBuffer.wrap(control).order(ByteOrder.LITTLE_ENDIAN).putInt(CONTROL_STATE, 1);
        CRC32C crc = new CRC32C();
        crc.update(control, 0, CONTROL_CRC);
        fields.putInt(CONTROL_CRC, (int) crc.getValue());
        Files.write(data.resolve("global/pg_control"), control);
    }

    /** Sends what the server sent. Its keys are first those at the start of the backup, then those at the end. */
    private final class Streaming implements ServerSession {
        @Override
        public OnlineServer server() {
            return new OnlineServer(
                    "db1:5432",
                    17,
                    shelf.system,
                    BackupOrigin.PRIMARY,
                    TimelineId.FIRST,
                    START,
                    Instant.EPOCH,
                    Map.ofEntries(
                            Map.entry("block_size", "8192"),
                            Map.entry("wal_block_size", "8192"),
                            Map.entry("segment_size", "131072"),
                            Map.entry("wal_segment_size", "1048576"),
                            Map.entry("data_checksums", "on"),
                            Map.entry("data_directory_mode", "0700"),
                            Map.entry("pg_tde.wal_encrypt", "on"),
                            Map.entry("archive_mode", "on")),
                    List.of());
        }

        @Override
        public Flux<BaseBackupMessage> baseBackup(BaseBackupCommand command) {
            return Flux.<BaseBackupMessage>just(
                            new Begun(START, TimelineId.FIRST, List.of()), new ArchiveBegun("base.tar", ""))
                    .concatWith(data("base.tar.zst"))
                    .concatWithValues(new ManifestBegun())
                    .concatWith(data("backup_manifest.zst"))
                    .concatWithValues(new Ended(STOP, TimelineId.FIRST))
                    .subscribeOn(Schedulers.boundedElastic());
        }

        @Override
        public Mono<Boolean> mayHold() {
            return Mono.just(false);
        }

        @Override
        public Mono<HeldBackup> hold(String label, BaseBackupCommand.CheckpointMode checkpoint) {
            return Mono.error(() -> new AssertionError("this role may not"));
        }

        private Flux<BaseBackupMessage> data(String file) {
            return Flux.defer(() -> {
                byte[] bytes = TdeSet.unpacked(set.resolve(file));
                return Flux.range(0, (bytes.length + PART_BYTES - 1) / PART_BYTES)
                        .map(i -> new Data(Unpooled.copiedBuffer(
                                bytes, i * PART_BYTES, Math.min(PART_BYTES, bytes.length - i * PART_BYTES))));
            });
        }

        @Override
        public TdeSource tde() {
            AtomicInteger looks = new AtomicInteger();
            return scope -> Mono.fromCallable(() -> looks.getAndIncrement() == 0
                            ? TdeDirectory.read(data, TdeFiles.Scope.FULL)
                            : TdeDirectory.inside(set.resolve("pg_tde-at-end"), TdeFiles.Scope.FULL))
                    .subscribeOn(Schedulers.boundedElastic());
        }

        @Override
        public Mono<Long> databaseBytes() {
            return Mono.just(1L);
        }

        @Override
        public Mono<TimelineHistoryFile> history(TimelineId timeline) {
            return Mono.empty();
        }

        @Override
        public Mono<Instant> now() {
            return Mono.just(BackupBench.NOW);
        }

        @Override
        public Mono<String> archiver() {
            return Mono.just("nothing is archived");
        }

        @Override
        public Mono<Void> close() {
            return Mono.empty();
        }
    }
}
