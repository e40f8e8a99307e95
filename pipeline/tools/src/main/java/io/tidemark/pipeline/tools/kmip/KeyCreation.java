package io.tidemark.pipeline.tools.kmip;

import static io.tidemark.pipeline.base.control.Await.await;
import static io.tidemark.pipeline.base.control.Await.awaitDone;
import static io.tidemark.pipeline.base.control.Await.awaitOptional;

import io.tidemark.crypto.keyset.CheckValue;
import io.tidemark.kmip.KeyMaterial;
import io.tidemark.kmip.KmipException;
import io.tidemark.kmip.UniqueIdentifier;
import io.tidemark.kmip.message.RequestPayload;
import io.tidemark.kmip.message.attribute.Attribute;
import io.tidemark.kmip.message.attribute.UsageMask;
import io.tidemark.kmip.message.operation.Activate;
import io.tidemark.kmip.message.operation.Create;
import io.tidemark.kmip.message.operation.Destroy;
import io.tidemark.kmip.message.operation.Locate;
import io.tidemark.kmip.message.operation.Register;
import io.tidemark.pipeline.base.failure.KeysFailed;
import io.tidemark.pipeline.base.failure.RefusedForSafety;
import io.tidemark.pipeline.base.failure.UsageError;
import io.tidemark.pipeline.base.hint.ShownCommand;
import io.tidemark.pipeline.keys.kmip.HiddenKey;
import io.tidemark.pipeline.keys.kmip.KeyLookup;
import io.tidemark.pipeline.keys.kmip.KeyLookup.Entry;
import io.tidemark.pipeline.keys.kmip.KmipFailure;
import io.tidemark.pipeline.keys.kmip.KmipService;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Creates keys at a server for {@code kmip create} and {@code kmip register}. Few servers refuse a name that exists, but pg_tde
 * does not start if two keys have its name. So the name is searched before the creation, and again after it, because somebody
 * else may have created the same key in the meantime.
 */
public final class KeyCreation {
    private static final UsageMask USAGE = UsageMask.ENCRYPT.and(UsageMask.DECRYPT);

    private final KmipService service;
    private final KeyLookup lookup;
    private final Then then;
    private final Mode mode;

    public KeyCreation(KmipService service, Then then, Mode mode) {
        this.service = service;
        this.lookup = new KeyLookup(service);
        this.then = then;
        this.mode = mode;
    }

    /** What to do with the key after its creation. */
    public enum Then {
        /** Leaves the key Pre-Active, as pg_tde does. It can be fetched, but the server does not encrypt with it. */
        LEAVE,
        ACTIVATE
    }

    /** Whether to create the key, or only to say what would be done. */
    public enum Mode {
        PLAN,
        RUN
    }

    /**
     * The new key, or the plan for it.
     *
     * @param entry null for a plan
     * @param checkValue null if the server made the key, because then its bytes were never here
     * @param twins other keys with the same name that appeared in the meantime
     */
    public record Made(
            int bits, @Nullable Entry entry, @Nullable CheckValue checkValue, List<UniqueIdentifier> twins) {}

    /** Lets the server make a key. */
    public Made create(String name, int bits) {
        requireUsable(name);
        return make(name, bits, null, Create.aes(bits, USAGE, name));
    }

    /** Stores the key from a file, which has 16 or 32 bytes, or the same as hexadecimal digits or base64. */
    public Made register(String name, Path file) {
        requireUsable(name);
        try (KeyMaterial key = GivenKey.read(file)) {
            return make(name, key.length() * 8, GivenKey.checkValue(key), Register.aes(key, USAGE, name));
        }
    }

    private static void requireUsable(String name) {
        int bytes = name.getBytes(StandardCharsets.UTF_8).length;
        if (name.isEmpty() || bytes > Attribute.PG_TDE_NAME_BYTES) {
            throw new UsageError("--name: expected 1 to " + Attribute.PG_TDE_NAME_BYTES
                    + " bytes, which is what pg_tde looks for, not " + bytes);
        }
    }

    private void requireNew(String name) {
        String exists = "there is a key named \"" + name + "\" already: ";
        List<UniqueIdentifier> ids = await(lookup.ids(name));
        if (!ids.isEmpty()) {
            throw new RefusedForSafety(
                    exists + ids.get(0) + (ids.size() == 1 ? "" : " and others"),
                    "pg_tde cannot use two keys with the same name; choose another name");
        }
        HiddenKey hidden = awaitOptional(lookup.hidden(name)).orElse(null);
        if (hidden != null && hidden.where() == Locate.Storage.ARCHIVED) {
            throw new RefusedForSafety(
                    exists + hidden.id() + ", which is archived",
                    "after its recovery two keys would have this name, and pg_tde could use neither; choose another name");
        }
    }

    private Made make(String name, int bits, @Nullable CheckValue checkValue, RequestPayload<UniqueIdentifier> making) {
        requireNew(name);
        if (mode == Mode.PLAN) {
            return new Made(bits, null, checkValue, List.of());
        }
        UniqueIdentifier id;
        try {
            id = await(service.ask(making));
        } catch (KeysFailed failure) {
            throw failure.getCause() instanceof KmipException refused && KmipFailure.isNameTaken(refused)
                    ? taken(name, failure)
                    : KmipFailure.inDoubt(failure, ShownCommand.of("kmip", "locate", "--name", name));
        }
        try {
            if (then == Then.ACTIVATE) {
                activate(id);
            }
            Entry entry = await(lookup.entry(id));
            return new Made(
                    bits,
                    entry,
                    checkValue,
                    await(lookup.ids(name)).stream()
                            .filter(other -> !other.equals(id))
                            .toList());
        } catch (KeysFailed failure) {
            throw reworded(failure, "the key was made, it is " + id + ", and then: " + failure.getMessage());
        }
    }

    /** The failure if the server says that the name exists, although the search did not show it. */
    private static RefusedForSafety taken(String name, KeysFailed refused) {
        return new RefusedForSafety(
                "the server refuses a second key named \"" + name + "\", and nothing was made: " + refused.getMessage(),
                "the first one belongs to another owner, was destroyed, or was made just now: "
                        + ShownCommand.of("kmip", "locate", "--name", name)
                        + " shows it if we may see it. Choose another name");
    }

    /**
     * Destroys a key that the server does not activate, because otherwise its name would stay in use. If it is not certain that
     * the server refused, the key stays.
     */
    private void activate(UniqueIdentifier id) {
        try {
            awaitDone(service.ask(new Activate(id)));
        } catch (KeysFailed failure) {
            if (failure.isTransient() || failure.getCause() instanceof KmipException cause && cause.isInDoubt()) {
                throw failure;
            }
            throw reworded(failure, failure.getMessage() + "; " + destroy(id));
        }
    }

    private String destroy(UniqueIdentifier id) {
        try {
            awaitDone(service.ask(new Destroy(id)));
            return "it was destroyed again, so its name is free";
        } catch (KeysFailed refused) {
            return "it is still there, since it cannot be destroyed either: " + refused.getMessage();
        }
    }

    static KeysFailed reworded(KeysFailed failure, String message) {
        return new KeysFailed(failure.reason(), message, failure.hint().orElse(null), failure);
    }
}
