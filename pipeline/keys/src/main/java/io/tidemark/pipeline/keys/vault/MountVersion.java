package io.tidemark.pipeline.keys.vault;

import java.nio.charset.StandardCharsets;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The version of the KV store at the configured mount. Only version 2 has the condition {@code cas}, which creates a key
 * without overwriting another one. Version 1 stores everything it is sent, and uses other paths.
 */
enum MountVersion {
    ONE,
    TWO,
    /** The server does not say it, or the mount is not a KV store. */
    UNKNOWN;

    /**
     * Returns the path of this question. Every token with access to something below the mount may ask it. Vault's own client
     * does so before each request.
     */
    static String path(String mount) {
        return "/v1/sys/internal/ui/mounts/" + mount;
    }

    /** Reads an answer with status 200. Empty if it does not describe a mount. */
    static Optional<MountVersion> read(VaultAnswer answer, String mount) {
        Facts facts = new Facts();
        JsonBytes.read(answer.body(), facts);
        String path = facts.path;
        if (facts.type.isEmpty() || path == null) {
            return Optional.empty();
        }
        // "generic" is the old name of version 1.
        boolean isKeyValueStore = facts.type.equals("kv") || facts.type.equals("generic");
        return Optional.of(isKeyValueStore && isSamePlace(mount, path) ? of(facts.version) : UNKNOWN);
    }

    private static MountVersion of(String version) {
        return switch (version) {
            case "2" -> TWO;
            // A store without options has version 1.
            case "", "1" -> ONE;
            default -> UNKNOWN;
        };
    }

    /**
     * Returns whether the answer is about the configured mount. It may be about another one above the path. Either path may
     * begin with the namespace.
     */
    private static boolean isSamePlace(String mount, String path) {
        String asked = "/" + mount + "/";
        String said = "/" + path + (path.endsWith("/") ? "" : "/");
        return asked.endsWith(said) || said.endsWith(asked);
    }

    private static final class Facts implements JsonBytes.Values {
        private String type = "";
        private @Nullable String path;
        private String version = "";

        @Override
        public void string(String name, byte[] value) {
            String text = new String(value, StandardCharsets.UTF_8);
            switch (name) {
                case "data.type" -> type = text;
                case "data.path" -> path = text;
                case "data.options.version" -> version = text;
                default -> {}
            }
        }

        @Override
        public void word(String name, String value) {
            if (name.equals("data.options.version")) {
                version = value;
            }
        }
    }
}
