package io.tidemark.sinks.decorator;

import java.io.IOException;
import java.util.List;

/** Recognises that the other side has closed a connection. Java and the HTTP clients have no type for that, only words. */
final class ClosedConnection {
    /** Those of Amazon's SDK, of Java's own client, and of the operating system. */
    private static final List<String> WORDS = List.of(
            "The connection was closed during the request",
            "header parser received no bytes",
            "Connection reset",
            "Broken pipe");

    private ClosedConnection() {}

    static boolean hasCaused(Throwable failure) {
        for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
            if (cause instanceof IOException && WORDS.stream().anyMatch(String.valueOf(cause.getMessage())::contains)) {
                return true;
            }
        }
        return false;
    }
}
