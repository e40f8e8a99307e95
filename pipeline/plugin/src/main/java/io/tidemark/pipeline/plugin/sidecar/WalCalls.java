package io.tidemark.pipeline.plugin.sidecar;

import static io.tidemark.pipeline.base.control.Await.awaitDone;

import io.tidemark.pipeline.archive.Origin;
import io.tidemark.pipeline.archive.WalOperations;
import io.tidemark.pipeline.base.config.ClusterSettings;
import io.tidemark.pipeline.base.control.Await;
import io.tidemark.pipeline.base.failure.Detour;
import io.tidemark.pipeline.base.failure.StoreFailed;
import io.tidemark.pipeline.base.failure.UsageError;
import io.tidemark.pipeline.daemon.ahead.ArchiveLines;
import io.tidemark.pipeline.maintenance.init.InitAdmission;
import io.tidemark.pipeline.maintenance.init.InitOperation;
import io.tidemark.pipeline.maintenance.init.Initialise;
import io.tidemark.pipeline.plugin.cluster.ClusterObject;
import io.tidemark.pipeline.plugin.protocol.Fields;
import io.tidemark.pipeline.plugin.protocol.Service;
import io.tidemark.pipeline.postgres.RunningServer;
import io.tidemark.pipeline.postgres.wal.WalFileName;
import io.tidemark.pipeline.runtime.Site;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Scheduler;

/**
 * Archives and fetches WAL for an instance. The methods block.
 *
 * @param log gets the lines that the commands say
 */
public record WalCalls(Daemon daemon, Launcher launcher, Scheduler timer, Consumer<String> log) {
    /** The operator keeps this file in the data directory until a new Cluster has archived for the first time. */
    private static final String NEVER_ARCHIVED = ".check-empty-wal-archive";

    private static final Duration BETWEEN_TRIES = Duration.ofSeconds(5);

    /** The daemon in the same process. */
    public interface Daemon {
        /** Works under the configuration that is in force. Fails if there is none that can be used. */
        Mono<Void> with(Function<io.tidemark.pipeline.daemon.service.Service, Mono<Void>> work);
    }

    public Service service() {
        return Service.wal(this::archive, this::restore);
    }

    private Fields archive(Fields request) {
        ClusterObject object = ClusterObject.parse(request.text(1));
        object.requireDestination();
        Path file = inPgWal(request.text(2));
        awaitDone(daemon.with(service -> Await.sequential(() -> {
                    archive(service, object, file);
                    return file;
                })
                .then()));
        return Fields.NONE;
    }

    private void archive(io.tidemark.pipeline.daemon.service.Service service, ClusterObject object, Path file)
            throws IOException {
        Path data = launcher.dataDirectory();
        Site site = service.site();
        // The pod's variables name the cluster. If the Cluster names another one now, the operator replaces this pod.
        ClusterSettings cluster = site.configuration().cluster(null);
        // Later, a repository that is missing has been lost, and a person must know that.
        if (Files.exists(data.resolve(NEVER_ARCHIVED))) {
            InitOperation init = new InitOperation(site, cluster);
            if (!init.isDone()) {
                object.requireKnownParameters();
                init.requirePlaces();
                init.run(
                        InitAdmission.Mode.REFUSE,
                        Initialise.RecoveryKey.REQUIRED,
                        () -> site.keys().create(made -> {}));
            }
        }
        Optional<Long> server = RunningServer.on(data);
        if (server.isPresent()) {
            // Only the server's archive_command calls while it runs, so the daemon may archive ahead.
            awaitDone(service.archiving().push(new ArchiveLines.Request(cluster, data, file, server.get())));
        } else {
            awaitDone(new WalOperations(site, cluster).pushBeforeRewind(Origin.find(data, data), file));
        }
    }

    /**
     * Runs {@code archive-get}, which holds a standby's promotion while a commit is at stake. The operator takes every error for "absent". So in
     * a recovery, a doubt gets no answer.
     */
    private Fields restore(Fields request) {
        WalFileName file = WalFileName.parse(request.text(2))
                .orElseThrow(() -> new UsageError("'" + request.text(2) + "' is not the name of a WAL file"));
        List<String> words = List.of(
                "archive-get",
                "--quiet",
                file.toString(),
                inPgWal(request.text(3)).toString());
        while (true) {
            Launcher.Ended ended = launcher.run(words, log);
            if (ended.code() == 0) {
                return Fields.NONE;
            }
            if (ended.code() == 1) {
                throw new NotArchived(request.text(2));
            }
            if (Files.notExists(launcher.dataDirectory().resolve("recovery.signal"))) {
                throw new StoreFailed(ended.said());
            }
            awaitDone(Mono.delay(BETWEEN_TRIES, timer));
        }
    }

    /** The operator makes PostgreSQL's path absolute, and the commands know their caller by the relative one. */
    private Path inPgWal(String given) {
        Path data = launcher.dataDirectory();
        Path path = data.relativize(data.resolve(given).normalize());
        if (path.getNameCount() != 2 || !path.startsWith("pg_wal")) {
            throw new UsageError("'" + given + "' is not a file in " + data.resolve("pg_wal"));
        }
        return path;
    }

    /** The usual answer at the end of the archive, which nobody is told about. */
    private static final class NotArchived extends Detour {
        NotArchived(String file) {
            super(file + " is not in the archive", null);
        }
    }
}
