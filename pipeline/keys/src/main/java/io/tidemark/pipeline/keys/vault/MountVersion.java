package io.tidemark.pipeline.keys.vault;

import java.util.Optional;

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
    static Optional<MountVersion> read(KeyVersion answer, String mount) {
        String type = answer.text("data.type");
        String path = answer.text("data.path");
        if (type.isEmpty() || path.isEmpty()) {
            return Optional.empty();
        }
        // "generic" is the old name of version 1.
        boolean isKeyValueStore = type.equals("kv") || type.equals("generic");
        return Optional.of(
                isKeyValueStore && isSamePlace(mount, path) ? of(answer.text("data.options.version")) : UNKNOWN);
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
}
