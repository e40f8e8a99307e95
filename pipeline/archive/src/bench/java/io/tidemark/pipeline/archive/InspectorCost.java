package io.tidemark.pipeline.archive;

import io.netty.buffer.ByteBuf;
import io.tidemark.crypto.keyset.KeysetDerivations;
import io.tidemark.crypto.keyset.SealingKeyset;
import io.tidemark.crypto.postgres.WalSegmentName;
import io.tidemark.pipeline.postgres.wal.SegmentCheck;
import io.tidemark.pipeline.postgres.wal.SegmentReport;
import io.tidemark.pipeline.postgres.wal.TimelineHistory;
import io.tidemark.pipeline.postgres.wal.log.LogInspector;
import io.tidemark.pipeline.repository.catalog.layout.ObjectNames;
import io.tidemark.pipeline.repository.catalog.layout.SystemIdentifier;
import io.tidemark.pipeline.repository.catalog.log.LogFactsField;
import io.tidemark.pipeline.repository.catalog.sealed.Facts;
import io.tidemark.pipeline.repository.catalog.sealed.SealedBody;
import io.tidemark.pipeline.repository.catalog.sealed.SealedObjects;
import io.tidemark.pipeline.repository.catalog.testing.FixedKeyring;
import io.tidemark.pipeline.repository.stage.Bytes;
import io.tidemark.pipeline.repository.stage.CheckWal;
import io.tidemark.pipeline.repository.stage.Compress;
import io.tidemark.sinks.testing.MemoryStore;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;
import reactor.core.scheduler.Scheduler;
import reactor.core.scheduler.Schedulers;

/**
 * What it costs to find out what a segment says while it is archived: the processor time of one thread that checks, digests, compresses, seals and
 * stores segments in memory, with an inspector and without one by turns. Arguments: whole segments of a server's {@code pg_wal}.
 */
public final class InspectorCost {
    private static final String CLUSTER = "3f0c9a52-7b1e-4c55-9d0e-2b6f0a1c8e77";
    private static final int LEVEL = 3;
    private static final int WARM_UP = 15;
    private static final int ROUNDS = 41;

    private final Scheduler own = Schedulers.immediate();
    private final SealingKeyset keys = SealingKeyset.create();
    private final KeysetDerivations derivations = keys.derive(CLUSTER);

    private InspectorCost() {}

    public static void main(String[] segments) throws IOException {
        InspectorCost cost = new InspectorCost();
        for (String segment : segments) {
            cost.measure(Path.of(segment));
        }
    }

    private void measure(Path file) throws IOException {
        WalSegmentName name = WalSegmentName.parse(file.getFileName().toString());
        byte[] bytes = Files.readAllBytes(file);
        double[] without = new double[ROUNDS];
        double[] with = new double[ROUNDS];
        double[] ratios = new double[ROUNDS];
        for (int round = -WARM_UP; round < ROUNDS; round++) {
            boolean first = round % 2 == 0;
            double one = milliseconds(name, bytes, first ? new LogInspector() : null);
            double other = milliseconds(name, bytes, first ? null : new LogInspector());
            if (round >= 0) {
                with[round] = first ? one : other;
                without[round] = first ? other : one;
                ratios[round] = with[round] / without[round];
            }
        }
        System.out.printf(
                "%s: %.1f ms without, %.1f ms with an inspector, median of the rounds' ratios %.3f%n",
                name, median(without), median(with), median(ratios));
    }

    private double milliseconds(WalSegmentName name, byte[] bytes, @Nullable LogInspector inspector) {
        long begin = ManagementFactory.getThreadMXBean().getCurrentThreadCpuTime();
        archive(name, bytes, inspector);
        return (ManagementFactory.getThreadMXBean().getCurrentThreadCpuTime() - begin) / 1e6;
    }

    private void archive(WalSegmentName name, byte[] bytes, @Nullable LogInspector inspector) {
        SystemIdentifier system = new SystemIdentifier(
                ByteBuffer.wrap(bytes).order(ByteOrder.LITTLE_ENDIAN).getLong(24));
        CheckWal check = new CheckWal(SegmentCheck.ofServer(
                name,
                SegmentCheck.Extent.WHOLE,
                system.value(),
                TimelineHistory.assumed(name.timeline()),
                0,
                inspector));
        SegmentReport[] report = new SegmentReport[1];
        Flux<ByteBuf> checked = Bytes.cut(bytes, 1 << 17)
                .transform(check::apply)
                .concatWith(
                        check.report().doOnNext(found -> report[0] = found).then(reactor.core.publisher.Mono.empty()));
        SealedBody body = SealedBody.ofFile(
                () -> checked,
                digest -> {
                    Facts facts = Facts.of(Facts.WAL, digest, Instant.EPOCH, "benchmark");
                    return inspector == null
                            ? facts
                            : LogFactsField.into(facts, inspector.facts(report[0].badRecords()));
                },
                new Compress(LEVEL, own));
        var unused = new SealedObjects(new MemoryStore(), CLUSTER, FixedKeyring.lent(keys, derivations), own)
                .put(ObjectNames.segment(system, name), body)
                .block();
    }

    private static double median(double[] values) {
        double[] sorted = values.clone();
        Arrays.sort(sorted);
        return sorted[sorted.length / 2];
    }
}
