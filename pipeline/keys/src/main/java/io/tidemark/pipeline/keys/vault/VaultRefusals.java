package io.tidemark.pipeline.keys.vault;

import io.tidemark.crypto.keyset.CheckValue;
import io.tidemark.pipeline.base.failure.KeysFailed;
import io.tidemark.pipeline.base.failure.KeysFailed.Reason;
import io.tidemark.pipeline.keys.provider.FetchedKey;
import io.tidemark.pipeline.keys.provider.KeyReference;
import org.jspecify.annotations.Nullable;

/** Messages for answers of Vault that have no key. */
final class VaultRefusals {
    private static final int MOST_LOCATION_CHARACTERS = 100;

    private final String provider;
    private final VaultPlace place;

    VaultRefusals(String provider, VaultPlace place) {
        this.provider = provider;
        this.place = place;
    }

    /** @param told the server's error text, unless it repeats the token; null for none */
    KeysFailed of(VaultAnswer answer, KeyVersion read, KeyReference reference, @Nullable String told) {
        int status = answer.status();
        String said = " (HTTP " + status + (told == null ? "" : ": " + told) + ")";
        if (status == 472 || told != null && told.contains("DR secondary")) {
            return away(
                    "this Vault is a disaster recovery secondary, which answers no requests until it is promoted"
                            + said,
                    "configure the address of the primary, or of a balancer that reaches it");
        }
        return switch (status) {
            case 403 ->
                failed(
                        Reason.DENIED,
                        "Vault refuses " + reference.described() + said,
                        "is the token in " + place.tokenFile() + " expired or revoked? its policy has to allow read on "
                                + place.mount() + "/data/" + (reference.key() == null ? "…" : reference.key())
                                + "; Vault gives the same answer if the mount or the namespace does not exist");
            case 404 -> notFound(read, reference, said);
            case 412, 473 -> away("Vault is not ready to answer" + said, null);
            case 429 ->
                away(
                        "Vault is limiting this client's requests, or is a standby" + said,
                        "`vault list sys/quotas/rate-limit` and `vault status` tell which; a standby needs an active server");
            case 503 ->
                told != null && told.contains("sealed")
                        ? away("Vault is sealed" + said, "unseal it: `vault operator unseal`")
                        : away(
                                "Vault is sealed, overloaded or in maintenance" + said,
                                "`vault status` tells which; if it is sealed, run `vault operator unseal`");
            default -> other(answer, said);
        };
    }

    private static KeysFailed other(VaultAnswer answer, String said) {
        int status = answer.status();
        if (status >= 500) {
            return away("Vault cannot answer" + said, null);
        }
        if (status >= 300 && status < 400) {
            return failed(
                    Reason.UNUSABLE,
                    "the answer is a redirect to " + shown(answer.location())
                            + ", which is not followed: the token is for the configured addresses only" + said,
                    "list the https addresses of all nodes in keys.provider.NAME.vault.nodes, or in keys.tde.vault.nodes for a provider of pg_tde. Or use a balancer that reaches the active one");
        }
        return failed(Reason.UNUSABLE, "Vault does not understand the request" + said, null);
    }

    private KeysFailed notFound(KeyVersion read, KeyReference reference, String said) {
        if (read.isDestroyed()) {
            return failed(
                    Reason.LOST,
                    reference.described() + " was destroyed: this version cannot be recovered",
                    "everything that only this key decrypts is lost; another recipient, or the recovery key, still decrypts the keyset");
        }
        if (read.isDeleted()) {
            return failed(
                    Reason.STATE,
                    reference.described() + " is deleted, not destroyed",
                    "vault kv undelete -mount=" + place.mount() + " -versions="
                            + (read.version() == null ? "N" : read.version()) + " " + reference.key());
        }
        if (read.error() != null) {
            return failed(
                    Reason.UNUSABLE,
                    "there is no KV store where " + place.mount() + " is configured" + said,
                    "vault secrets list; is the namespace right?");
        }
        return failed(Reason.ABSENT, "Vault has no " + reference.described() + " in " + place.mount(), null);
    }

    /** A write to version 1 replaces an existing key, and no condition can prevent this. */
    KeysFailed versionOneCannotCreate(KeyReference reference) {
        return failed(
                Reason.UNUSABLE,
                place.mount()
                        + " is a KV store of version 1, which would replace a key that somebody else creates at the same "
                        + "moment: " + reference.described() + " was not created, and nothing was written",
                "name a store of version 2 as the provider's mount (`vault secrets enable -path=tidemark -version=2 kv`), or create "
                        + "the key yourself: " + byHand(reference));
    }

    /** If the kind of store is unknown, the effect of a write is unknown too. */
    KeysFailed unknownStoreCannotCreate(KeyReference reference) {
        return failed(
                Reason.UNUSABLE,
                "Vault does not say that " + place.mount()
                        + " is a KV store of version 2, and any other one might replace a key: " + reference.described()
                        + " was not created, and nothing was written",
                "is the mount right (`vault secrets list -detailed`), and does the proxy in front of Vault let "
                        + MountVersion.path(place.mount()) + " pass? or create the key yourself: " + byHand(reference));
    }

    private String byHand(KeyReference reference) {
        return "vault kv put -mount=" + place.mount() + " " + reference.key() + " key=\"$(openssl rand -base64 32)\"";
    }

    KeysFailed mayNotCreate(KeyReference reference, @Nullable String told) {
        return failed(
                Reason.DENIED,
                "Vault refuses to create " + reference.described() + " (HTTP 403" + (told == null ? "" : ": " + told)
                        + ")",
                "the policy of the token in " + place.tokenFile() + " has to allow create and read on " + place.mount()
                        + "/data/" + reference.key());
    }

    /** The answer has no key, or not in the form that pg_tde writes. */
    KeysFailed notAKey(KeyReference reference, KeyVersion read) {
        return failed(
                Reason.WRONG,
                reference.described()
                        + (read.hasKey()
                                ? " is there, but its field \"key\" holds no key in base64"
                                : " is there, but has no field \"key\""),
                "a key is stored as pg_tde does it: vault kv put -mount=" + place.mount()
                        + " NAME key=\"$(openssl rand -base64 32)\"");
    }

    KeysFailed wrongLength(KeyReference reference, int bytes) {
        return failed(Reason.WRONG, reference.described() + " has " + bytes + " bytes, expected 16 or 32", null);
    }

    KeysFailed otherKey(KeyReference reference, FetchedKey found, CheckValue expected) {
        return failed(
                Reason.WRONG,
                reference.described() + " has check value " + found.check() + ", expected " + expected
                        + (found.id() == null ? "" : ": it is version " + found.id()),
                "was the key replaced? `vault kv get -version=N` shows older versions");
    }

    /** Throws if an answer claims a result, or that there is none, without the fields that Vault sends then. A gateway speaks JSON too. */
    void requireProof(VaultAnswer answer, KeyVersion read) {
        int status = answer.status();
        if (status / 100 == 2 && (status != 200 || !read.hasData())) {
            throw notVaults(answer, status == 200 ? "no data" : "expected 200", null);
        }
        if (status == 404 && !read.hasErrors() && !read.isDeleted() && !read.isDestroyed()) {
            throw notVaults(answer, "no list of errors", null);
        }
    }

    /** @param fault what the answer lacks */
    KeysFailed notVaults(VaultAnswer answer, String fault, @Nullable Throwable cause) {
        return new KeysFailed(
                Reason.UNUSABLE,
                "the answer is not Vault's (HTTP " + answer.status() + ", " + fault + ")",
                "does Vault itself answer there, or a proxy in front of it?",
                cause);
    }

    /** The answer is not JSON. It comes from a proxy in front of Vault, or there is no Vault. */
    KeysFailed noJson(VaultAnswer answer, IllegalArgumentException cause) {
        int status = answer.status();
        if (status >= 300 && status < 400) {
            return other(answer, " (HTTP " + status + ")");
        }
        return status >= 500
                ? away("Vault, or a proxy in front of it, cannot answer (HTTP " + status + ")", null)
                : notVaults(answer, "no JSON", cause);
    }

    /** Returns the same failure with the name of this provider. */
    KeysFailed of(KeysFailed failure) {
        return new KeysFailed(
                failure.reason(),
                "key provider \"" + provider + "\" (" + place.authority() + "): " + failure.getMessage(),
                failure.hint().orElse(null),
                failure.getCause());
    }

    private static KeysFailed away(String what, @Nullable String hint) {
        return failed(Reason.UNREACHABLE, what, hint);
    }

    private static KeysFailed failed(Reason reason, String what, @Nullable String hint) {
        return new KeysFailed(reason, what, hint, null);
    }

    private static String shown(@Nullable String location) {
        if (location == null) {
            return "nowhere";
        }
        String cut = location.length() > MOST_LOCATION_CHARACTERS
                ? location.substring(0, MOST_LOCATION_CHARACTERS) + "…"
                : location;
        return cut.replaceAll("[^\\x21-\\x7E…]", "?");
    }
}
