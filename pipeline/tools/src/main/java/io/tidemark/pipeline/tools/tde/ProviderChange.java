package io.tidemark.pipeline.tools.tde;

import static io.tidemark.pipeline.base.control.Await.await;

import io.tidemark.crypto.keyset.CheckValue;
import io.tidemark.crypto.tde.keys.KeyRing;
import io.tidemark.crypto.tde.keys.PrincipalKeyHeader;
import io.tidemark.crypto.tde.keys.ProviderFile;
import io.tidemark.crypto.tde.keys.ProviderFile.FileOptions;
import io.tidemark.crypto.tde.keys.ProviderFile.Provider;
import io.tidemark.crypto.tde.keys.ProviderFile.Type;
import io.tidemark.pipeline.base.failure.KeysFailed;
import io.tidemark.pipeline.base.failure.RefusedForSafety;
import io.tidemark.pipeline.base.failure.StoreFailed;
import io.tidemark.pipeline.base.failure.UsageError;
import io.tidemark.pipeline.keys.tde.PrincipalKeys;
import io.tidemark.pipeline.keys.tde.TdeDirectory;
import io.tidemark.pipeline.keys.tde.TdeFiles;
import io.tidemark.pipeline.keys.tde.TdeFiles.Scope;
import io.tidemark.pipeline.postgres.RunningServer;
import io.tidemark.pipeline.repository.stage.SmallFile;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Changes where a key provider of a stopped cluster has its keys. This changes only the provider's record, for the next start
 * of the server. Somebody has to copy the keys to the new place before, because a server that does not find them does not
 * start.
 */
public record ProviderChange(
        Path dataDirectory, TdeFiles found, long owner, Provider before, Provider after, ProviderFile changed) {

    /**
     * The requested change.
     *
     * @param owner a database's OID, or {@link PrincipalKeyHeader.Info#SERVER} for a global provider
     * @param type null to keep the present type
     * @param options by pg_tde's names. Other options keep their values, unless the type changes
     */
    public record Request(long owner, String name, @Nullable Type type, Map<String, String> options) {
        public Request {
            options = Map.copyOf(options);
        }
    }

    /** @throws RefusedForSafety if a server is running */
    public static ProviderChange plan(Path dataDirectory, Request request) {
        requireStopped(dataDirectory);
        TdeFiles found = TdeDirectory.read(dataDirectory, Scope.FULL);
        ProviderFile file = found.providers(request.owner())
                .orElseThrow(() -> new UsageError("pg_tde has no providers for this --database; it has "
                        + (found.providerOwners().isEmpty() ? "none at all" : "those of " + found.providerOwners())));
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
            throw new UsageError("these options are not valid: " + tooLong.getMessage(), tooLong);
        }
        return new ProviderChange(dataDirectory, found, request.owner(), before, after, changed);
    }

    private static void requireStopped(Path dataDirectory) {
        Optional<Long> server;
        try {
            server = RunningServer.on(dataDirectory);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        if (server.isPresent()) {
            throw new RefusedForSafety(
                    "a server runs on " + dataDirectory + " (process " + server.get() + ")",
                    "change a running server in SQL, for example with pg_tde_change_global_key_provider");
        }
    }

    /**
     * Returns the check values of the principal keys in use, as the new place has them.
     *
     * @param principals fetches keys only as pg_tde's own files describe it, without replacements from Tidemark's configuration
     * @throws KeysFailed if a key is missing there or differs
     */
    public Map<String, CheckValue> prove(PrincipalKeys principals) {
        if (after.options() instanceof FileOptions ring) {
            requireRing(dataDirectory.resolve(ring.path()));
        }
        Map<String, byte[]> contents = new HashMap<>();
        for (String name : found.names()) {
            ByteBuffer content = found.content(name).orElseThrow();
            byte[] bytes = new byte[content.remaining()];
            content.get(bytes);
            contents.put(name, bytes);
        }
        contents.put(owner + "_providers", changed.content());
        TdeFiles files = TdeFiles.of(contents, found.changed());
        Map<String, CheckValue> proven = new LinkedHashMap<>();
        for (PrincipalKeyHeader header : found.inUse().headers().values()) {
            if (TdeFiles.providerOwner(header.info()) == owner && header.info().provider() == before.id()) {
                try (var key = await(principals.fetchByName(header, files))) {
                    proven.put(header.info().name(), key.check());
                }
            }
        }
        return proven;
    }

    /** Refuses a file that is not a key ring. If the file cannot be read, the search for the keys gives a better error. */
    private static void requireRing(Path file) {
        long length;
        try {
            length = Files.size(file);
        } catch (IOException unread) {
            return;
        }
        if (length > 0 && !KeyRing.canHave(length)) {
            throw new UsageError(file + " is not a key ring", "pg_tde reads key rings, not files of one key");
        }
    }

    public void write() {
        requireStopped(dataDirectory);
        String name = owner + "_providers";
        try {
            SmallFile.replace(dataDirectory.resolve(TdeFiles.DIRECTORY).resolve(name), changed.content());
        } catch (IOException e) {
            throw new StoreFailed("cannot write pg_tde/" + name + ": " + e, e);
        }
    }
}
