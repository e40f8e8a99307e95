package io.tidemark.pipeline.extras.tde;

import static io.tidemark.sinks.InTurn.inTurn;

import io.tidemark.crypto.keyset.CheckValue;
import io.tidemark.crypto.tde.keys.KeyRing;
import io.tidemark.crypto.tde.keys.PrincipalKeyHeader;
import io.tidemark.crypto.tde.keys.ProviderFile;
import io.tidemark.crypto.tde.keys.ProviderFile.FileOptions;
import io.tidemark.crypto.tde.keys.ProviderFile.Provider;
import io.tidemark.pipeline.failure.RefusedForSafety;
import io.tidemark.pipeline.failure.StoreFailed;
import io.tidemark.pipeline.failure.UsageError;
import io.tidemark.pipeline.postgres.RunningServer;
import io.tidemark.pipeline.stage.SmallFile;
import io.tidemark.pipeline.tde.PrincipalKeys;
import io.tidemark.pipeline.tde.TdeDirectory;
import io.tidemark.pipeline.tde.TdeFiles;
import io.tidemark.pipeline.tde.TdeFiles.Scope;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Scheduler;

/**
 * Changes where a key provider of a stopped cluster has its keys. This changes only the provider's record, for the next start
 * of the server. Somebody has to copy the keys to the new place before, because a server that does not find them does not
 * start.
 */
public final class ProviderChange {
    private final Path dataDirectory;
    private final PrincipalKeys principals;
    private final Scheduler files;

    /**
     * @param principals fetches keys only as pg_tde's own files describe it, without replacements from Tidemark's configuration
     */
    public ProviderChange(Path dataDirectory, PrincipalKeys principals, Scheduler files) {
        this.dataDirectory = dataDirectory;
        this.principals = principals;
        this.files = files;
    }

    /**
     * The requested change.
     *
     * @param owner a database's OID, or {@link PrincipalKeyHeader.Info#SERVER} for a global provider
     * @param type null to keep the present type
     * @param options by pg_tde's names. Other options keep their values, unless the type changes
     */
    public record Request(
            long owner,
            String name,
            ProviderFile.@org.jspecify.annotations.Nullable Type type,
            Map<String, String> options) {
        public Request {
            options = Map.copyOf(options);
        }
    }

    /** Whether to check that the new place has the right keys. */
    public enum Proof {
        KEYS_FIT,
        NONE
    }

    /** Whether to write the change, or only to show it. */
    public enum Mode {
        RUN,
        PLAN
    }

    /**
     * @param proven check values of the principal keys in use that were found at the new place; empty if this was not checked
     */
    public record Change(Provider before, Provider after, Map<String, CheckValue> proven) {
        public Change {
            proven = Map.copyOf(proven);
        }
    }

    /**
     * @return fails with {@link RefusedForSafety} if a server is running, and with {@code KeysFailed} if a key is missing at
     *     the new place or differs. Then nothing has changed
     */
    public Mono<Change> run(Request request, Proof proof, Mode mode) {
        return Mono.fromCallable(() -> Plan.of(read(), request))
                .subscribeOn(files)
                .flatMap(plan -> (proof == Proof.NONE ? Mono.just(Map.<String, CheckValue>of()) : proven(plan))
                        .publishOn(files)
                        .map(keys -> {
                            if (mode == Mode.RUN) {
                                write(plan);
                            }
                            return new Change(plan.before(), plan.after(), keys);
                        }));
    }

    private TdeFiles read() throws IOException {
        requireStopped();
        return TdeDirectory.read(dataDirectory, Scope.FULL);
    }

    private void requireStopped() throws IOException {
        Optional<Long> server = RunningServer.on(dataDirectory);
        if (server.isPresent()) {
            throw new RefusedForSafety(
                    "a server runs on " + dataDirectory + " (process " + server.get() + ")",
                    "change a running server in SQL, for example with pg_tde_change_global_key_provider");
        }
    }

    private Mono<Map<String, CheckValue>> proven(Plan plan) {
        if (plan.after().options() instanceof FileOptions ring) {
            requireRing(dataDirectory.resolve(ring.path()));
        }
        return Flux.fromIterable(plan.inUse())
                .transform(inTurn(header -> principals
                        .fetchByName(header, plan.changed())
                        .map(key -> {
                            try (key) {
                                return Map.entry(header.info().name(), key.check());
                            }
                        })))
                .collect(LinkedHashMap::new, (all, one) -> all.put(one.getKey(), one.getValue()));
    }

    /** Refuses a file that is no key ring. If the file cannot be read, the search for the keys gives a better error. */
    private static void requireRing(Path file) {
        long length;
        try {
            length = Files.size(file);
        } catch (IOException unread) {
            return;
        }
        if (length > 0 && !KeyRing.canHave(length)) {
            throw new UsageError(file + " is no key ring", "pg_tde reads key rings, not files of one key");
        }
    }

    private void write(Plan plan) {
        try {
            requireStopped();
            SmallFile.replace(
                    dataDirectory.resolve(TdeFiles.DIRECTORY).resolve(plan.fileName()),
                    plan.file().content());
        } catch (IOException e) {
            throw new StoreFailed("cannot write pg_tde/" + plan.fileName() + ": " + e, e);
        }
    }

    /** The change, with everything that is needed to check and write it. */
    private record Plan(
            long owner,
            Provider before,
            Provider after,
            ProviderFile file,
            TdeFiles changed,
            List<PrincipalKeyHeader> inUse) {

        static Plan of(TdeFiles found, Request request) {
            ProviderFile file = found.providers(request.owner())
                    .orElseThrow(() -> new UsageError("pg_tde has no providers for this --database; it has "
                            + (found.providerOwners().isEmpty()
                                    ? "none at all"
                                    : "those of " + found.providerOwners())));
            Provider before = file.providers().stream()
                    .filter(provider -> provider.name().equals(request.name()))
                    .findFirst()
                    .orElseThrow(() -> new UsageError("no provider \"" + request.name() + "\"; there are: "
                            + file.providers().stream().map(Provider::name).toList()));
            Provider after = new Provider(
                    before.id(),
                    before.name(),
                    ProviderOptions.changed(before.options(), request.type(), request.options()));
            ProviderFile changed;
            try {
                changed = file.with(after);
            } catch (IllegalArgumentException tooLong) {
                throw new UsageError("these options do not fit: " + tooLong.getMessage(), tooLong);
            }
            Map<String, byte[]> contents = new HashMap<>();
            for (String name : found.names()) {
                ByteBuffer content = found.content(name).orElseThrow();
                byte[] bytes = new byte[content.remaining()];
                content.get(bytes);
                contents.put(name, bytes);
            }
            contents.put(request.owner() + "_providers", changed.content());
            return new Plan(
                    request.owner(),
                    before,
                    after,
                    changed,
                    TdeFiles.of(contents, found.changed()),
                    found.headers().values().stream()
                            .filter(header -> TdeFiles.providerOwner(header.info()) == request.owner()
                                    && header.info().provider() == before.id())
                            .toList());
        }

        String fileName() {
            return owner + "_providers";
        }
    }
}
