package io.tidemark.pipeline.check.host;

import static io.tidemark.pipeline.base.control.Await.await;
import static io.tidemark.pipeline.base.control.Await.awaitEach;
import static io.tidemark.pipeline.base.control.Await.awaitOptional;

import io.tidemark.crypto.tde.keys.ProviderFile;
import io.tidemark.kmip.UniqueIdentifier;
import io.tidemark.kmip.client.KmipHost;
import io.tidemark.pipeline.base.config.ClusterSettings;
import io.tidemark.pipeline.base.config.Concern;
import io.tidemark.pipeline.base.config.TdeSettings;
import io.tidemark.pipeline.base.failure.TidemarkException;
import io.tidemark.pipeline.check.probe.Finding;
import io.tidemark.pipeline.check.probe.ProbeReport;
import io.tidemark.pipeline.check.probe.RewindAdvice;
import io.tidemark.pipeline.check.probe.ServerState;
import io.tidemark.pipeline.keys.kmip.KeyLookup;
import io.tidemark.pipeline.keys.kmip.KeyRisk;
import io.tidemark.pipeline.keys.kmip.KmipService;
import io.tidemark.pipeline.keys.tde.KeyOpening;
import io.tidemark.pipeline.keys.tde.OpenPgTde;
import io.tidemark.pipeline.keys.tde.OpenedFiles;
import io.tidemark.pipeline.keys.tde.PrincipalKeyUse;
import io.tidemark.pipeline.keys.tde.PrincipalKeys;
import io.tidemark.pipeline.keys.tde.TdeDirectory;
import io.tidemark.pipeline.keys.tde.TdeFiles;
import io.tidemark.pipeline.keys.tde.TdeFiles.Scope;
import io.tidemark.pipeline.postgres.RunningServer;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Scheduler;

/**
 * Checks whether the principal keys of a server's pg_tde can be fetched from here, and whether pg_tde's own archive tools have
 * left decrypted WAL in shared memory.
 *
 * @param keyServices the configured KMIP servers
 * @param sharedMemory {@code /dev/shm}, where Percona's archive wrappers write decrypted WAL
 * @param memory checks the limits of the server, if it runs on this host
 */
record TdeFindings(
        ClusterSettings cluster,
        PrincipalKeys principals,
        List<KmipService> keyServices,
        Path sharedMemory,
        KeysInMemory memory,
        Clock clock,
        Scheduler files) {
    private static final String NAME = "pg_tde";

    /**
     * A running archive wrapper needs its directory only for seconds. An older directory was left by a wrapper that was killed.
     */
    private static final Duration RUNNING = Duration.ofMinutes(5);

    /**
     * Finds nothing if pg_tde is not used.
     *
     * @param server the state of the server on this directory; null if it was not reached
     */
    void examine(Path dataDirectory, @Nullable ServerState server, Consumer<Finding> findings) {
        ProbeReport report = new ProbeReport(NAME, findings);
        // This comes first and does not depend on the other checks, because such a server is destroying relations right
        // now.
        if (server != null) {
            orFailed(
                    report,
                    () -> UnloadedTde.finding(NAME, dataDirectory, server).ifPresent(report::add));
        }
        orFailed(
                report,
                () -> awaitOptional(new TdeDirectory(dataDirectory, files).read(Scope.WAL))
                        .filter(TdeFiles::hasKeys)
                        .ifPresent(found -> withKeys(report, dataDirectory, found, server)));
        if (Files.isDirectory(dataDirectory.resolve(OpenPgTde.NAME))
                && (server == null || !server.loads(OpenPgTde.NAME))) {
            report.warn(OpenPgTde.FOUND, OpenPgTde.HINT);
        }
        leftovers().forEach(report::add);
    }

    private void withKeys(ProbeReport report, Path dataDirectory, TdeFiles found, @Nullable ServerState server) {
        UnloadedTde.Uninstalled uninstalled = UnloadedTde.uninstalled(dataDirectory, found, server);
        if (uninstalled == UnloadedTde.Uninstalled.YES) {
            report.warn(
                    "pg_tde was uninstalled, and has left its key files behind. The server needs no principal key, but backups and the service still ask for them",
                    UnloadedTde.moveAway(dataDirectory)
                            + ". Keep the principal keys while `tidemark keys audit` lists older backups that need them");
            return;
        }
        List<Finding> ofKeys = new ArrayList<>();
        ProbeReport keys = new ProbeReport(NAME, ofKeys::add);
        orFailed(keys, () -> keys(keys, found.inUse()));
        ofKeys.forEach(report::add);
        if (uninstalled == UnloadedTde.Uninstalled.PERHAPS
                && ofKeys.stream().anyMatch(one -> one.concern() == Concern.KEY_UNAVAILABLE)) {
            report.warn(
                    "nothing here is encrypted, and the server has not said whether it loads pg_tde",
                    "if pg_tde was uninstalled, no key is needed: " + UnloadedTde.moveAway(dataDirectory));
        }
        missing(dataDirectory, found.inUse()).ifPresent(report::add);
        new KeyAdvice(NAME, dataDirectory, found)
                .findings(cluster.check().maxKeyAge(), clock.instant())
                .forEach(report::add);
        inMemory(dataDirectory).forEach(report::add);
        RewoundNode.finding(NAME, dataDirectory).ifPresent(report::add);
        // The probe of the server knows pg_tde's version, and gives this advice by that.
        if (server == null || !server.loads(NAME)) {
            report.add(RewindAdvice.unsafe(NAME));
        }
    }

    private static void orFailed(ProbeReport report, Runnable steps) {
        try {
            steps.run();
        } catch (TidemarkException failure) {
            report.fail(failure);
        }
    }

    private List<Finding> inMemory(Path dataDirectory) {
        try {
            return RunningServer.on(dataDirectory)
                    .map(server -> memory.findings(NAME, server))
                    .orElse(List.of());
        } catch (IOException notTold) {
            return List.of();
        }
    }

    /**
     * Finds files of key providers that do not exist on this host. pg_tde's configuration names the same paths on every node.
     * If Tidemark uses another provider in place of pg_tde's, nobody would notice a missing file before the server's next
     * start.
     */
    private Optional<Finding> missing(Path dataDirectory, TdeFiles found) {
        if (cluster.tde().providers().isEmpty()) {
            return Optional.empty();
        }
        List<String> missing = found.filesOfProviders().entrySet().stream()
                .filter(file -> Files.notExists(dataDirectory.resolve(file.getKey())))
                .map(file -> file.getKey() + " of provider \"" + file.getValue() + "\"")
                .toList();
        return missing.isEmpty()
                ? Optional.empty()
                : Optional.of(Finding.warning(
                        NAME,
                        "missing on this host, although the server reads them when it starts: "
                                + String.join(", ", missing),
                        "put them there, as on the other nodes; or `tidemark tde change-provider` while it is down"));
    }

    private void keys(ProbeReport report, TdeFiles found) {
        if (cluster.tde().state() == TdeSettings.State.OFF) {
            report.warn(
                    "pg_tde has keys, but the configuration says to ignore them: encrypted WAL will not be archived",
                    "cluster." + cluster.name() + ".tde.state: auto");
            return;
        }
        Map<String, PrincipalKeyUse> uses;
        // Opening works without the relations' keys: each key file names the principal key that it needs.
        try (var opened = await(new KeyOpening(principals.orNone()).open(found, Scope.FULL))) {
            judged(opened).forEach(report::add);
            uses = opened.principals();
        }
        Map<String, String> fileByKey = new TreeMap<>();
        uses.forEach((file, use) -> {
            if (use.id() != null) {
                fileByKey.putIfAbsent(use.id(), file);
            }
        });
        fileByKey.forEach((id, file) -> awaitEach(endangered(found, file, id, uses), report::add));
        // Only a key server gives its keys identifiers, and dates.
        if (!fileByKey.isEmpty()) {
            KeyEnd.ofPgTde(found, principals).stream()
                    .filter(end -> end.isNear(clock.instant()))
                    .forEach(end -> report.warn(end.warning(), end.hint()));
        }
    }

    private Flux<Finding> endangered(TdeFiles found, String file, String id, Map<String, PrincipalKeyUse> uses) {
        PrincipalKeyUse use = Objects.requireNonNull(uses.get(file));
        KmipHost host = Optional.ofNullable(found.headers().get(file))
                .flatMap(header -> found.provider(header.info()))
                .map(ProviderFile.Provider::options)
                .filter(ProviderFile.KmipOptions.class::isInstance)
                .map(ProviderFile.KmipOptions.class::cast)
                .map(options -> new KmipHost(options.host(), options.port()))
                .orElse(null);
        return risks(cluster.tde().providers().get(use.provider()), host, id, clock.instant())
                .flatMapIterable(known -> known)
                .map(risk -> Finding.warning(
                        NAME,
                        "principal key \"" + use.key() + "\" of " + use.provider() + ": " + risk.words(),
                        (risk == KeyRisk.COMPROMISED
                                        ? "rotate it now, and take a backup"
                                        : "ask the key server's operator to change that")
                                + "; to give pg_tde a new key, use its own functions and" + " a new name"));
    }

    /**
     * Asks the configured key servers whether a key is about to become unusable. Returns nothing if none of them leads to the
     * key's server, or the server does not tell.
     *
     * @param provider the configured provider that replaces the one of pg_tde; null for none
     * @param host the host that pg_tde asks; null if the key is not on a KMIP server
     */
    private Mono<Set<KeyRisk>> risks(@Nullable String provider, @Nullable KmipHost host, String key, Instant now) {
        return keyServices.stream()
                .filter(service -> service.provider().equals(provider)
                        || host != null && service.hosts().contains(host))
                .findFirst()
                .map(service -> new KeyLookup(service).risks(new UniqueIdentifier(key), now))
                .orElseGet(() -> Mono.just(Set.of()));
    }

    private static List<Finding> judged(OpenedFiles opened) {
        List<Finding> findings = new ArrayList<>();
        opened.damage()
                .forEach(damage -> findings.add(Finding.failed(
                        NAME,
                        damage.file().endsWith("_providers")
                                ? "the keys at this provider cannot be fetched: "
                                : damage.file().equals(TdeFiles.WAL_KEYS)
                                        ? "WAL whose keys cannot be read is archived still encrypted and not verified: "
                                        : "relations whose keys cannot be read are backed up still encrypted and not verified: ",
                        damage.why())));
        Map<String, PrincipalKeyUse> principals = new TreeMap<>(opened.principals());
        principals.forEach((file, key) -> {
            if (opened.closed().containsKey(file)) {
                findings.add(Finding.failed(
                                NAME,
                                TdeFiles.DIRECTORY + "/" + file + " needs principal key \"" + key.key()
                                        + "\" of provider \"" + key.provider() + "\": ",
                                opened.closed().get(file))
                        .about(Concern.KEY_UNAVAILABLE, ""));
            }
        });
        if (findings.isEmpty()) {
            String names = principals.values().stream()
                    .map(key -> "\"" + key.key() + "\" of " + key.provider())
                    .distinct()
                    .collect(Collectors.joining(", "));
            findings.add(Finding.ok(NAME, "every principal key can be fetched and decrypts its files: " + names));
        }
        return findings;
    }

    /** Finds directories of archive wrappers that were killed. Each one contains a decrypted WAL segment. */
    private List<Finding> leftovers() {
        List<String> left = new ArrayList<>();
        try (DirectoryStream<Path> found = Files.newDirectoryStream(sharedMemory, "pg_tde_{archive,restore}*")) {
            Instant before = clock.instant().minus(RUNNING);
            for (Path directory : found) {
                if (Files.getLastModifiedTime(directory).toInstant().isBefore(before)) {
                    left.add(directory.toString());
                }
            }
        } catch (IOException notHere) {
            return List.of();
        }
        return left.isEmpty()
                ? List.of()
                : List.of(Finding.warning(
                        NAME,
                        "an archive wrapper of pg_tde was killed and left decrypted WAL: " + String.join(", ", left),
                        "delete these directories when no archive_command or restore_command with that wrapper runs;"
                                + " Tidemark needs no wrapper and leaves no such files"));
    }
}
