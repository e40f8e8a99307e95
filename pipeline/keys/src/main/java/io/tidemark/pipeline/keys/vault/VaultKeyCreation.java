package io.tidemark.pipeline.keys.vault;

import static io.tidemark.pipeline.base.control.Await.await;

import com.google.gson.JsonArray;
import com.google.gson.JsonPrimitive;
import io.tidemark.crypto.SecretBytes;
import io.tidemark.pipeline.base.failure.KeysFailed;
import io.tidemark.pipeline.base.failure.KeysFailed.Reason;
import io.tidemark.pipeline.keys.provider.KeyCreator.Outcome;
import io.tidemark.pipeline.keys.provider.KeyReference;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/**
 * Creates a key. Nothing is written before the server has confirmed that the mount is a KV store of version 2. Any other store
 * could replace an existing key, and everything encrypted with that key would be lost.
 */
final class VaultKeyCreation {
    private final VaultPlace place;
    private final VaultSession session;
    private final VaultRefusals refusals;

    VaultKeyCreation(VaultPlace place, VaultSession session, VaultRefusals refusals) {
        this.place = place;
        this.session = session;
        this.refusals = refusals;
    }

    /**
     * Creates the key, if this cannot endanger other keys.
     *
     * @param key lent
     * @param missing why the key could not be read: it does not exist, or our token may not read it
     */
    Outcome create(KeyReference reference, SecretBytes key, MountVersion version, KeysFailed missing) {
        return switch (version) {
            case TWO -> write(reference, key);
            case ONE -> throw refusals.versionOneCannotCreate(reference);
            case UNKNOWN ->
                throw VaultSession.isDenied(missing) ? missing : refusals.unknownStoreCannotCreate(reference);
        };
    }

    private Outcome write(KeyReference reference, SecretBytes key) {
        String path = KeyPath.of(place.mount(), reference);
        try {
            return await(session.<Outcome>ask(
                    token -> VaultRequest.post(place, path, token, NewKey.json(key)),
                    (answer, read, told) -> created(answer, read, reference, told)));
        } catch (KeysFailed failure) {
            if (VaultSession.isDenied(failure) && mayCreateOnly(reference)) {
                return Outcome.PRESENT;
            }
            throw failure;
        }
    }

    private Outcome created(VaultAnswer answer, KeyVersion read, KeyReference reference, @Nullable String told) {
        if (answer.status() == 200 && read.version() != null) {
            return Outcome.MADE;
        }
        if (answer.status() == 200) {
            throw new KeysFailed(
                    Reason.UNUSABLE,
                    "Vault accepted " + reference.described() + " but reported no version for it: " + place.mount()
                            + " may not be a KV store of version 2",
                    "look at the mount with `vault secrets list -detailed` before you use the key",
                    null);
        }
        // If two processes create the key at the same time, the condition {@code cas} with 0 lets only one succeed.
        if (answer.status() == 400 && told != null && told.contains("check-and-set parameter did not match")) {
            return Outcome.PRESENT;
        }
        throw answer.status() == 403
                ? refusals.mayNotCreate(reference, told)
                : refusals.of(answer, read, reference, told);
    }

    /**
     * Returns whether the token may create this key but not change it. If its write was refused nevertheless, the key exists,
     * because Vault then demands the right {@code update}. Every token may ask for its own rights.
     */
    private boolean mayCreateOnly(KeyReference reference) {
        JsonPrimitive path = new JsonPrimitive(place.mount() + "/data/" + reference.key());
        byte[] body = ("{\"paths\":[" + path + "]}").getBytes(StandardCharsets.UTF_8);
        return await(session.ask(
                        token -> VaultRequest.post(place, "/v1/sys/capabilities-self", token, body.clone()),
                        (answer, read, told) -> answer.status() == 200
                                && read.at("data.capabilities") instanceof JsonArray rights
                                && rights.contains(new JsonPrimitive("create"))
                                && !rights.contains(new JsonPrimitive("update")))
                .onErrorReturn(KeysFailed.class, false));
    }
}
