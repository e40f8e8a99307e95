package io.tidemark.pipeline.tools.tde;

import io.tidemark.crypto.tde.keys.ProviderFile.FileOptions;
import io.tidemark.crypto.tde.keys.ProviderFile.KmipOptions;
import io.tidemark.crypto.tde.keys.ProviderFile.Options;
import io.tidemark.crypto.tde.keys.ProviderFile.Type;
import io.tidemark.crypto.tde.keys.ProviderFile.VaultOptions;
import io.tidemark.pipeline.base.failure.UsageError;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Builds the options of a provider from those that a user gives by pg_tde's names. */
final class ProviderOptions {
    private final Map<String, String> given;

    private ProviderOptions(Map<String, String> given) {
        this.given = given;
    }

    /**
     * @param type null to keep the type, and with it all options for which the user gives no value; an empty value removes an
     *     option
     */
    static Options changed(Options before, @Nullable Type type, Map<String, String> wished) {
        Type now = type == null ? before.type() : type;
        Map<String, String> all = new TreeMap<>(now == before.type() ? before.fields() : Map.of());
        all.putAll(wished);
        all.values().removeIf(String::isEmpty);
        return new ProviderOptions(all).of(now);
    }

    private Options of(Type type) {
        return switch (type) {
            case FILE -> {
                allow(type, List.of("path"));
                yield new FileOptions(required(type, "path"));
            }
            case VAULT_V2 -> {
                allow(type, List.of("url", "mountPath", "tokenPath", "caPath", "namespace"));
                yield new VaultOptions(
                        required(type, "url"),
                        required(type, "mountPath"),
                        required(type, "tokenPath"),
                        given.get("caPath"),
                        given.get("namespace"));
            }
            case KMIP -> {
                allow(type, List.of("host", "port", "certPath", "keyPath", "caPath"));
                yield new KmipOptions(
                        required(type, "host"),
                        port(required(type, "port")),
                        required(type, "certPath"),
                        required(type, "keyPath"),
                        required(type, "caPath"));
            }
        };
    }

    private void allow(Type type, List<String> known) {
        for (String name : given.keySet()) {
            if (!known.contains(name)) {
                throw new UsageError("a provider of type " + type + " has no option " + name + "; it has " + known);
            }
        }
    }

    private String required(Type type, String name) {
        String value = given.get(name);
        if (value == null) {
            throw new UsageError("a provider of type " + type + " needs " + name + "=…");
        }
        return value;
    }

    private static int port(String text) {
        int port = text.matches("[0-9]{1,5}") ? Integer.parseInt(text) : 0;
        if (port < 1 || port > 65_535) {
            throw new UsageError("port=" + text + ": expected 1 to 65535");
        }
        return port;
    }
}
