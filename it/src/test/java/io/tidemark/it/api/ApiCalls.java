package io.tidemark.it.api;

import io.netty.buffer.ByteBufAllocator;
import io.tidemark.pipeline.api.BackupOptions;
import io.tidemark.pipeline.api.Cluster;
import io.tidemark.pipeline.api.FinishedRestore;
import io.tidemark.pipeline.api.ListedBackup;
import io.tidemark.pipeline.api.Progress;
import io.tidemark.pipeline.api.RestoreObjection;
import io.tidemark.pipeline.api.RestoreOptions;
import io.tidemark.pipeline.api.Status;
import io.tidemark.pipeline.api.StoredBackup;
import io.tidemark.pipeline.api.Tidemark;
import io.tidemark.pipeline.api.TidemarkFailure;
import io.tidemark.pipeline.api.TidemarkOptions;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.security.Security;
import java.time.Instant;
import java.time.ZoneId;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.Stream;
import org.slf4j.LoggerFactory;
import reactor.core.publisher.Mono;

/** A program that uses the Java API. It prints what it sees, and {@link JavaApiTest} judges that. */
public final class ApiCalls {
    private static final BackupOptions BACKUP = BackupOptions.incremental().withFastCheckpoint();

    private ApiCalls() {}

    public static void main(String[] args) throws Exception {
        Set<Thread> threads = Thread.getAllStackTraces().keySet();
        Set<String> global = global();
        TidemarkOptions options = TidemarkOptions.of(Path.of(args[1]));
        switch (args[0]) {
            case "backup" -> System.out.println(with(options, ApiCalls::backup).block());
            case "two" ->
                Mono.when(copy(options, args[2]), copy(TidemarkOptions.of(Path.of(args[3])), args[4]))
                        .block();
            case "restores" -> restores(args);
            case "upkeep" -> upkeep(options);
            case "cancel" -> cancel(options, args[2]);
            case "wal" -> wal(options.withSetting("cluster.prod.data-directory", args[2]), args[3]);
            default -> throw new IllegalArgumentException(args[0]);
        }
        for (Thread thread : Thread.getAllStackTraces().keySet()) {
            // The JDK keeps its own thread for child processes.
            if (!threads.contains(thread) && !thread.getName().startsWith("process reaper")) {
                thread.join(20_000);
                complainIf(thread.isAlive(), "thread " + thread.getName() + " is left");
            }
        }
        global().forEach(now -> complainIf(!global.contains(now), now + " is new"));
        complainIf(!LoggerFactory.getLogger("host").isTraceEnabled(), "the host's logback.xml was not read");
        try (Stream<Path> descriptors = Files.list(Path.of("/proc/self/fd"))) {
            for (Path descriptor : descriptors.toList()) {
                String open = target(descriptor);
                complainIf(open.endsWith(".lock") || isConnection(open), open + " is still open");
            }
        }
        // Netty logs a lost buffer at an allocation after its collection.
        for (int i = 0; i < 5; i++) {
            System.gc();
            ByteBufAllocator.DEFAULT.buffer().release();
        }
    }

    private static String target(Path descriptor) throws IOException {
        try {
            return Files.readSymbolicLink(descriptor).toString();
        } catch (NoSuchFileException closedMeanwhile) {
            return "";
        }
    }

    private static boolean isConnection(String open) throws IOException {
        for (String table : List.of("/proc/self/net/tcp", "/proc/self/net/tcp6")) {
            if (open.startsWith("socket:")
                    && Files.exists(Path.of(table))
                    && Files.readString(Path.of(table)).contains(" " + open.replaceAll("\\D", "") + " ")) {
                return true;
            }
        }
        return false;
    }

    private static Set<String> global() {
        // The JDK notes the time zone at its first use.
        Set<String> all = new HashSet<>(Set.of(ZoneId.systemDefault().toString()));
        System.getProperties().forEach((name, value) -> all.add(name + "=" + value));
        all.add(List.of(Security.getProviders()) + " " + Thread.getDefaultUncaughtExceptionHandler());
        return all;
    }

    private static void complainIf(boolean isWrong, String what) {
        if (isWrong) {
            System.err.println(what);
        }
    }

    private static <T> Mono<T> with(TidemarkOptions options, Function<Cluster, Mono<T>> work) {
        return Mono.usingWhen(Tidemark.open(options), tidemark -> work.apply(tidemark.cluster()), Tidemark::close);
    }

    private static Mono<String> backup(Cluster cluster) {
        return cluster.backup(BACKUP).ofType(StoredBackup.class).single().map(StoredBackup::label);
    }

    private static Mono<Status> copy(TidemarkOptions options, String directory) {
        return with(
                options,
                cluster -> backup(cluster)
                        .thenMany(cluster.restore(RestoreOptions.into(Path.of(directory))))
                        .then(cluster.status())
                        .doOnNext(status -> System.out.println(status.level() + " "
                                + status.windows().stream()
                                        .map(Status.Window::repository)
                                        .toList())));
    }

    private static void cancel(TidemarkOptions options, String directory) {
        for (TidemarkOptions way :
                List.of(options.withSetting("backup.read", "files"), options.withSetting("backup.max-rate", "1MiB"))) {
            show(with(
                    way,
                    cluster -> cluster.backup(BACKUP)
                            .ofType(Progress.class)
                            .skip(1)
                            .next()
                            .map(any -> "cancelled")));
        }
        Tidemark tidemark =
                Tidemark.open(options.withSetting("backup.max-rate", "1MiB")).block();
        CompletableFuture<Object> begun = new CompletableFuture<>();
        CompletableFuture<Void> first = tidemark.cluster()
                .backup(BACKUP)
                .doOnNext(begun::complete)
                .doOnError(begun::complete)
                .then()
                .toFuture();
        begun.join();
        show(with(options, ApiCalls::backup));
        tidemark.close().block();
        show(Mono.fromFuture(first));
        show(tidemark.cluster().status());
        show(with(options, ApiCalls::backup).thenReturn("stored"));
        RestoreOptions into = RestoreOptions.into(Path.of(directory));
        show(with(
                options,
                cluster -> cluster.restore(into).ofType(Progress.class).next().map(any -> "cancelled")));
        show(with(
                options,
                cluster -> cluster.restore(into)
                        .ofType(FinishedRestore.class)
                        .single()
                        .thenReturn("restored")));
    }

    /** Each three arguments are a configuration, a directory, and the options that the command would get. */
    private static void restores(String[] args) {
        for (int i = 1; i < args.length; i += 3) {
            RestoreOptions options = like(args[i + 2], RestoreOptions.into(Path.of(args[i + 1])));
            System.out.println(with(
                            TidemarkOptions.of(Path.of(args[i])),
                            cluster -> cluster.restore(options).then(Mono.just("restored")))
                    .onErrorResume(
                            TidemarkFailure.class,
                            failure -> Mono.just(failure.kind() + " "
                                    + failure.objection().map(Enum::name).orElse("")))
                    .block());
        }
    }

    private static RestoreOptions like(String words, RestoreOptions plain) {
        RestoreOptions options = plain;
        for (String word : words.split(" ")) {
            String[] parts = word.split("=");
            options = switch (parts[0]) {
                case "--latest" -> options;
                case "--time" -> options.toTime(Instant.parse(parts[1]));
                case "--repository" -> options.fromRepository(parts[1]);
                case "--same-cluster" -> options.asSameCluster();
                case "--trust-saved" -> options.trustingSavedRepositories();
                case "--despite-notice" -> options.despite(RestoreObjection.REPOSITORY_LEFT);
                default -> throw new IllegalArgumentException(word);
            };
        }
        return options;
    }

    private static void upkeep(TidemarkOptions options) {
        show(with(
                options,
                cluster -> cluster.backup(BACKUP)
                        .ofType(Progress.class)
                        .next()
                        .flatMap(first -> backup(cluster)
                                .thenReturn(first.bytes() == first.totalBytes() ? "complete at once" : "stored"))));
        show(with(
                options,
                cluster -> backup(cluster)
                        .thenMany(cluster.backups())
                        .map(ListedBackup::full)
                        .collectList()));
        show(with(
                options,
                cluster -> cluster.verify()
                        .map(one -> one.repository() + " " + (one.objects() > 0) + " " + one.damage())
                        .single()));
        TidemarkOptions one = options.withSetting("cluster.prod.retention.keep-last", "1");
        show(with(
                one, cluster -> cluster.planExpiry().thenMany(cluster.backups()).count()));
        show(with(
                one,
                cluster -> cluster.expire().map(done -> done.expired().size()).single()));
        show(with(one, cluster -> cluster.backups().count()));
    }

    private static void wal(TidemarkOptions options, String segment) {
        Path fetched = Path.of("pg_wal/fetched");
        show(with(options, cluster -> cluster.fetch(segment, fetched)));
        show(with(
                options, cluster -> cluster.archive(Path.of("pg_wal", segment)).then(cluster.fetch(segment, fetched))));
        TidemarkOptions away = options.withSetting("repository.local.directory", "/nowhere");
        show(with(away, cluster -> cluster.fetch(segment, fetched)));
        show(with(away, cluster -> cluster.status().map(status -> status.level() + " " + status.windows())));
        show(with(options.withSetting("keys.provider.box.file", "/nowhere"), ApiCalls::backup));
        show(with(
                options,
                cluster ->
                        cluster.planRestore(RestoreOptions.into(Path.of("copy")).toLsn("soon"))));
        show(Tidemark.open(Path.of("/nowhere.yaml")));
    }

    private static void show(Mono<?> result) {
        System.out.println(result.map(Object::toString)
                .onErrorResume(
                        TidemarkFailure.class,
                        failure -> Mono.just(failure.kind().name()))
                .block());
    }
}
