package io.tidemark.pipeline.repository.stage;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import reactor.core.Disposable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.FluxSink;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Scheduler;
import reactor.core.scheduler.Schedulers;
import reactor.test.StepVerifier;

/** Reading and writing files as a stage. A file is written whole or not at all, and no temporary file is left behind. */
final class FilesTest {
    private static final byte[] CONTENT = Bytes.random(300_000, 20261127);

    private final Scheduler files = Schedulers.newBoundedElastic(4, 100, "files");

    @TempDir
    Path directory;

    @AfterEach
    void dispose() {
        files.disposeGracefully().block(Duration.ofSeconds(10));
    }

    @Test
    void source_readsTheWholeFile_anewEachTime() throws IOException {
        Path file = Files.write(directory.resolve("with space ü"), CONTENT);
        Flux<ByteBuf> bytes = new FileSource(file, files).bytes();

        assertThat(Bytes.joined(bytes).block()).isEqualTo(CONTENT);
        assertThat(Bytes.joined(bytes).block()).isEqualTo(CONTENT);
    }

    @Test
    void source_ofAnEmptyFile_completes() throws IOException {
        Path file = Files.createFile(directory.resolve("empty"));

        StepVerifier.create(new FileSource(file, files).bytes()).verifyComplete();
    }

    @Test
    void source_ofNoFile_fails() {
        StepVerifier.create(new FileSource(directory.resolve("none"), files).bytes())
                .verifyError(UncheckedIOException.class);
        StepVerifier.create(new FileSource(directory, files).bytes()).verifyError(UncheckedIOException.class);
    }

    @Test
    void source_cancelledMidway_releasesItsBuffers() throws IOException {
        Path file = Files.write(directory.resolve("file"), CONTENT);

        StepVerifier.create(new FileSource(file, files).bytes(), 1)
                .consumeNextWith(ByteBuf::release)
                .thenCancel()
                .verify();
    }

    @Test
    void durableFile_isWholeUnderItsName_forItsOwnerOnly() throws IOException {
        Path destination = Files.write(directory.resolve("RECOVERYXLOG"), new byte[10]);

        StepVerifier.create(file(destination).write(Bytes.cut(CONTENT, 65_536))).verifyComplete();

        assertThat(Files.readAllBytes(destination)).isEqualTo(CONTENT);
        assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(destination)))
                .isEqualTo("rw-------");
        assertThat(names()).containsExactly("RECOVERYXLOG");
    }

    @Test
    void sourceThatFailsMidway_leavesWhatWasThereAndNothingElse() throws IOException {
        Path destination = Files.write(directory.resolve("RECOVERYXLOG"), new byte[10]);
        IllegalStateException broken = new IllegalStateException("broken");

        StepVerifier.create(file(destination).write(Bytes.cut(CONTENT, 65_536).concatWith(Mono.error(broken))))
                .verifyErrorMatches(error -> error == broken);

        assertThat(Files.readAllBytes(destination)).hasSize(10);
        assertThat(names()).containsExactly("RECOVERYXLOG");
    }

    @Test
    void cancelMidway_leavesWhatWasThereAndNothingElse() throws IOException {
        Path destination = Files.write(directory.resolve("RECOVERYXLOG"), new byte[10]);

        StepVerifier.create(file(destination).write(Bytes.cut(CONTENT, 65_536).concatWith(Mono.never())))
                .thenAwait(Duration.ofMillis(200))
                .thenCancel()
                .verify();
        files.disposeGracefully().block(Duration.ofSeconds(10));

        assertThat(Files.readAllBytes(destination)).hasSize(10);
        assertThat(names()).containsExactly("RECOVERYXLOG");
    }

    @Test
    void durableFile_inADirectoryThatIsNotThere_failsAndReadsNothing() {
        Path destination = directory.resolve("gone").resolve("file");

        StepVerifier.create(file(destination).write(Flux.error(new AssertionError("read"))))
                .verifyErrorMatches(error -> error instanceof IOException);
    }

    private DurableFile file(Path destination) {
        return new DurableFile(destination, "xlogtemp.test", files);
    }

    private List<String> names() throws IOException {
        try (Stream<Path> found = Files.list(directory)) {
            return found.map(file -> file.getFileName().toString()).sorted().toList();
        }
    }

    @Test
    void write_thatIsCancelledAtAnyMoment_releasesEachBufferOnce(@TempDir Path place) {
        ExecutorService threads = Executors.newFixedThreadPool(2);
        Scheduler pool = Schedulers.fromExecutor(threads, /* trampoline= */ true);
        List<ByteBuf> made = new ArrayList<>();
        for (int round = 0; round < 200; round++) {
            CompletableFuture<FluxSink<ByteBuf>> source = new CompletableFuture<>();
            Disposable writing = new DurableFile(place.resolve("file"), "part" + round, pool)
                    .write(Flux.create(source::complete))
                    .subscribe();
            made.add(Unpooled.wrappedBuffer(new byte[8]).retain());
            var unused = source.join().next(made.get(round));
            writing.dispose();
        }
        Schedulers.fromExecutorService(threads).disposeGracefully().block();

        assertThat(made).extracting(ByteBuf::refCnt).containsOnly(1);
    }
}
