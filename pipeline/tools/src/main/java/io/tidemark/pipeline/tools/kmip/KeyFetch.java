package io.tidemark.pipeline.tools.kmip;

import static io.tidemark.pipeline.base.control.Await.await;

import io.tidemark.crypto.keyset.CheckValue;
import io.tidemark.kmip.message.ProtocolVersion;
import io.tidemark.kmip.message.attribute.ObjectType;
import io.tidemark.kmip.message.key.ManagedObject;
import io.tidemark.kmip.message.operation.Export;
import io.tidemark.kmip.message.operation.Get;
import io.tidemark.pipeline.base.failure.KeysFailed;
import io.tidemark.pipeline.keys.kmip.KeyLookup;
import io.tidemark.pipeline.keys.kmip.KeyLookup.Choice;
import io.tidemark.pipeline.keys.kmip.KeyLookup.Entry;
import io.tidemark.pipeline.keys.kmip.KeyRisk;
import io.tidemark.pipeline.keys.kmip.KmipService;
import java.nio.file.Path;
import java.time.Clock;
import java.util.Arrays;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Mono;

/** Fetches a key to show what it is. The bytes go only into a file, if the user has asked for one. */
public final class KeyFetch {
    private final KmipService service;

    private final Clock clock;

    public KeyFetch(KmipService service, Clock clock) {
        this.service = service;

        this.clock = clock;
    }

    /** The operation that fetches the key. */
    public enum How {
        GET,
        /** Sent in KMIP 2.1. Some servers return a deactivated key only in this way. */
        EXPORT
    }

    /**
     * What the user may see.
     *
     * @param risks the dangers for the key, as far as its server tells them
     * @param bytes the length of the key
     * @param checkValue null if this is not an AES key of 16 or 32 bytes
     */
    public record Shown(
            Entry entry,
            Set<KeyRisk> risks,
            int bytes,
            @Nullable CheckValue checkValue) {}

    /** @param reveal an absolute path for the bytes of the key; null for none */
    public Shown fetch(Choice choice, How how, @Nullable Path reveal) {
        if (reveal != null) {
            RevealedFile.requireFree(reveal);
        }
        KeyLookup lookup = new KeyLookup(service);
        Entry entry = await(lookup.one(choice));
        Set<KeyRisk> risks = await(lookup.risks(entry.id(), clock.instant()));
        try (ManagedObject object =
                await(object(entry, how).onErrorMap(KeysFailed.class, failure -> explained(failure, risks)))) {
            byte[] key = object.key().material().insecureCopy();
            try {
                if (reveal != null) {
                    RevealedFile.write(reveal, key);
                }
                return new Shown(entry, risks, key.length, checkValue(object, key));
            } finally {
                Arrays.fill(key, (byte) 0);
            }
        }
    }

    /** Explains a refusal. Servers give the same reason for a key that may not leave them as for the key of another owner. */
    private static KeysFailed explained(KeysFailed failure, Set<KeyRisk> risks) {
        return risks.stream()
                .filter(KeyRisk::keepsTheKeyInside)
                .filter(risk -> failure.reason() == KeysFailed.Reason.DENIED)
                .findFirst()
                .map(risk -> new KeysFailed(
                        KeysFailed.Reason.DENIED,
                        failure.getMessage() + "; " + risk.words(),
                        "as a recipient it can be used with `how: encrypt`; if pg_tde needs it, ask the server's operator "
                                + "to make it extractable",
                        failure))
                .orElse(failure);
    }

    private Mono<ManagedObject> object(Entry entry, How how) {
        return switch (how) {
            case GET -> service.ask(Get.of(entry.id()));
            case EXPORT ->
                service.ask(new Export(entry.id(), null), ProtocolVersion.V2_1).map(Export.Answer::object);
        };
    }

    private static @Nullable CheckValue checkValue(ManagedObject object, byte[] key) {
        boolean aes = object.type() == ObjectType.SYMMETRIC_KEY && (key.length == 16 || key.length == 32);
        return aes ? CheckValue.of(key) : null;
    }
}
