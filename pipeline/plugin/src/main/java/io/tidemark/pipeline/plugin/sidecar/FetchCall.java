package io.tidemark.pipeline.plugin.sidecar;

import static io.tidemark.pipeline.base.control.Await.awaitDone;

import io.tidemark.pipeline.archive.standby.UnfinishedMarks;
import io.tidemark.pipeline.base.failure.Detour;
import io.tidemark.pipeline.base.failure.StoreFailed;
import io.tidemark.pipeline.base.failure.UsageError;
import io.tidemark.pipeline.plugin.cluster.ArchiveChoice;
import io.tidemark.pipeline.plugin.cluster.ClusterObject;
import io.tidemark.pipeline.plugin.cluster.OtherSecret;
import io.tidemark.pipeline.plugin.cluster.PodRole;
import io.tidemark.pipeline.plugin.protocol.Fields;
import io.tidemark.pipeline.postgres.wal.WalFileName;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Mono;

/** Fetches WAL for an instance with {@code archive-get}, which holds a standby's promotion while a commit is at stake. The methods block. */
final class FetchCall {
    private static final Duration BETWEEN_TRIES = Duration.ofSeconds(5);

    private final Instance instance;
    private final PromotionRule rule;

    /** A user may promote a replica cluster by removing {@code spec.replica}. */
    private volatile @Nullable ArchiveChoice lastFollowed;

    FetchCall(Instance instance, PromotionRule rule) {
        this.instance = instance;
        this.rule = rule;
    }

    /** The operator takes every error for "absent". So in a recovery, a doubt gets no answer. */
    Fields answer(Fields request) {
        WalFileName file = WalFileName.parse(request.text(2))
                .orElseThrow(() -> new UsageError("'" + request.text(2) + "' is not the name of a WAL file"));
        PodRole role = instance.roleIn(ClusterObject.parse(request.text(1)));
        Path destination = instance.inPgWal(request.text(3));
        while (true) {
            Launcher.Ended ended = rule.during(role, log -> fetch(role, file, destination, log));
            if (ended.code() == 0) {
                return Fields.NONE;
            }
            if (ended.code() == 1) {
                throw new NotArchived(request.text(2));
            }
            if (Files.notExists(instance.data().resolve("recovery.signal"))) {
                throw new StoreFailed(ended.said());
            }
            awaitDone(Mono.delay(BETWEEN_TRIES, instance.site().files()));
        }
    }

    private Launcher.Ended fetch(PodRole role, WalFileName file, Path destination, Consumer<String> log)
            throws IOException {
        role.cluster().followedByPod().ifPresent(named -> lastFollowed = named);
        ArchiveChoice source = role.followsTheSource() ? lastFollowed : null;
        List<String> words =
                new ArrayList<>(List.of("archive-get", "--quiet", file.toString(), destination.toString()));
        if (source == null) {
            if (!role.cluster().archives()) {
                throw new NotArchived(file.toString());
            }
            return instance.launcher().run(words, log);
        }
        words.addAll(source.repositoryOptions());
        Launcher launcher = instance.launcher().with(new OtherSecret(source).environment(instance.environment()));
        if (file instanceof WalFileName.Segment segment && role.segmentOfToken().equals(Optional.of(file.toString()))) {
            // A replica cluster archives what it fetches, and this file is not a whole segment.
            new UnfinishedMarks(instance.data()).add(segment.name());
            List<String> partial = new ArrayList<>(words);
            partial.set(2, file + ".partial");
            Launcher.Ended ended = launcher.run(partial, log);
            if (ended.code() == 0) {
                return ended;
            }
        }
        return launcher.run(words, log);
    }

    /** The usual answer at the end of the archive, which nobody is told about. */
    private static final class NotArchived extends Detour {
        NotArchived(String file) {
            super(file + " is not in the archive", null);
        }
    }
}
