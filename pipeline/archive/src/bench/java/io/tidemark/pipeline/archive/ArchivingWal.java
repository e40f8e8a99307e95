package io.tidemark.pipeline.archive;

import io.tidemark.crypto.postgres.WalLocation;
import io.tidemark.crypto.postgres.WalSegmentName;
import io.tidemark.crypto.postgres.WalSegmentSize;
import io.tidemark.crypto.tde.keys.WalKeyFile;
import io.tidemark.crypto.tde.wal.WalCipher;
import io.tidemark.crypto.tde.wal.WalRangeTable;
import io.tidemark.pipeline.keys.MemoryDirectory;
import io.tidemark.pipeline.postgres.wal.MadeSegment;
import io.tidemark.pipeline.repository.catalog.layout.SystemIdentifier;
import io.tidemark.sinks.testing.MemoryStore;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.BenchmarkMode;
import org.openjdk.jmh.annotations.Fork;
import org.openjdk.jmh.annotations.Measurement;
import org.openjdk.jmh.annotations.Mode;
import org.openjdk.jmh.annotations.OperationsPerInvocation;
import org.openjdk.jmh.annotations.OutputTimeUnit;
import org.openjdk.jmh.annotations.Param;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.State;
import org.openjdk.jmh.annotations.TearDown;
import org.openjdk.jmh.annotations.Warmup;

/**
 * Segments of 16 MiB, one after the other, into a repository in memory by a process that stays: in plain, and as pg_tde encrypts them. Their content
 * is random, on which compression spends the least; with any other the two are nearer to each other.
 */
@State(Scope.Benchmark)
@BenchmarkMode(Mode.Throughput)
@OutputTimeUnit(TimeUnit.SECONDS)
@Fork(1)
@Warmup(iterations = 5, time = 2)
@Measurement(iterations = 5, time = 2)
public class ArchivingWal {
    private static final WalSegmentSize SIZE = WalSegmentSize.DEFAULT;
    private static final List<String> SEGMENTS = List.of("000000010000000000000002", "000000010000000000000003");

    @Param({"plain", "encrypted"})
    private String wal;

    private final MemoryStore store = new MemoryStore();
    private Path directory;
    private ArchiveBench bench;

    @Setup
    public void offer() throws IOException {
        directory = Files.createTempDirectory("archiving-wal");
        bench = new ArchiveBench(directory.resolve("data"));
        bench.segmentSize = SIZE;
        for (String segment : SEGMENTS) {
            bench.offer(
                    segment,
                    MadeSegment.of(segment, SIZE.bytes(), ArchiveBench.SYSTEM, 1)
                            .full());
        }
        if (wal.equals("encrypted")) {
            encrypt();
        }
        MemoryDirectory memory = new MemoryDirectory(directory.resolve("state"), bench.files, event -> {});
        bench.admissions = memory;
        bench.captures = memory;
        bench.required("memory", store);
    }

    private void encrypt() throws IOException {
        TdeServer server = TdeServer.basic();
        SystemIdentifier system = bench.system;
        server.into(bench).system = system;
        WalKeyFile keys = WalKeyFile.read(ByteBuffer.wrap(Files.readAllBytes(bench.data.resolve("pg_tde/wal_keys"))));
        try (WalRangeTable ranges = TdeServer.ranges(keys, server.ring());
                WalCipher cipher = new WalCipher(ranges, SIZE)) {
            for (String segment : SEGMENTS) {
                Path file = bench.data.resolve("pg_wal").resolve(segment);
                WalSegmentName name = WalSegmentName.parse(segment);
                byte[] bytes = Files.readAllBytes(file);
                cipher.encrypt(new WalLocation(name.timeline(), name.start(SIZE)), ByteBuffer.wrap(bytes));
                Files.write(file, bytes);
            }
        }
    }

    @Benchmark
    @OperationsPerInvocation(2)
    public void push() {
        SEGMENTS.forEach(segment -> bench.push(segment).block());
        store.names().stream().filter(name -> name.contains("/wal/")).forEach(store::uproot);
    }

    @TearDown
    public void remove() throws IOException {
        bench.close();
        try (Stream<Path> files = Files.walk(directory)) {
            for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                Files.delete(file);
            }
        }
    }
}
