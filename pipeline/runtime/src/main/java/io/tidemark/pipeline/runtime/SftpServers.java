package io.tidemark.pipeline.runtime;

import io.tidemark.pipeline.base.config.RepositoryPlace;
import io.tidemark.pipeline.base.config.SecretReference;
import io.tidemark.pipeline.base.failure.HintedMessage;
import io.tidemark.pipeline.base.failure.TidemarkException;
import io.tidemark.pipeline.repository.catalog.layout.ObjectNames;
import io.tidemark.sinks.AccessRefused;
import io.tidemark.sinks.ConditionTrial;
import io.tidemark.sinks.ObjectStore;
import io.tidemark.sinks.sftp.SftpConnection;
import io.tidemark.sinks.sftp.SshKey;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Mono;

/** The connections of all configured repositories on SFTP servers. This is a class of its own, so that other commands load nothing of them. */
final class SftpServers {

    private final Engine engine;
    private final Map<RepositoryPlace.Sftp, SftpConnection> connections = new ConcurrentHashMap<>();

    SftpServers(Engine engine) {
        this.engine = engine;
    }

    /** May be called from any thread, and does not block. */
    SftpConnection connection(RepositoryPlace.Sftp place) {
        return connections.computeIfAbsent(
                place,
                any -> new SftpConnection(
                        place.settings(), new ConfiguredKey(place, engine.environment()), engine.random()));
    }

    /** Creates the cluster's directory. Completes if a trial has shown that writers cannot replace each other's objects in this store of it. */
    Mono<Void> tried(RepositoryPlace.Sftp place, String cluster, ObjectStore store) {
        byte[] id = new byte[16];
        engine.random().nextBytes(id);
        return connection(place)
                .create(cluster)
                .then(new ConditionTrial(store)
                        .run(ObjectNames.index("check/" + HexFormat.of().formatHex(id))));
    }

    void close() {
        connections.values().forEach(SftpConnection::close);
    }

    private record ConfiguredKey(RepositoryPlace.Sftp place, Map<String, String> environment) implements SshKey {
        @Override
        public byte[] content() {
            return read(() -> place.key().content("sftp.key", environment));
        }

        @Override
        public @Nullable String passphrase() {
            SecretReference secret = place.passphrase();
            if (secret == null) {
                return null;
            }
            char[] text = read(() -> secret.read("sftp.passphrase", environment));
            try {
                return new String(text);
            } finally {
                Arrays.fill(text, '\0');
            }
        }

        /** The store knows only its own exceptions, so the hint becomes part of the message. */
        private <T> T read(Supplier<T> secret) {
            try {
                return secret.get();
            } catch (TidemarkException e) {
                throw new AccessRefused("log in at " + place.settings().server() + ": " + HintedMessage.of(e), e);
            }
        }
    }
}
