package io.tidemark.sinks.s3;

import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Turns messages of the AWS SDK into text for administrators. The SDK adds request ids, counts of attempts and advice for
 * programmers. These stay in the cause of the error.
 */
final class SdkWords {
    private static final Pattern DIAGNOSTICS = Pattern.compile(
            " ?\\((?:SDK Attempt Count|SDK Diagnostics|Service: )[^)]*\\)?|Unable to execute HTTP request: ");

    /** Parts of the SDK's messages about the connection, and what they mean. Source: its {@code NettyUtils} and {@code ResponseHandler}. */
    private static final List<Map.Entry<String, String>> MEANINGS = List.of(
            Map.entry(
                    "The connection was closed during the request", "the connection was closed before the answer came"),
            Map.entry(
                    "Server failed to send complete response", "the connection was closed in the middle of the answer"),
            Map.entry("Acquire operation took longer", "no connection became free in time"),
            Map.entry("Too many outstanding acquire operations", "too many requests are waiting for a connection"),
            Map.entry("Read timed out", "no answer in time"),
            Map.entry("Write timed out", "the store did not accept the request in time"));

    private SdkWords() {}

    static String of(@Nullable String message) {
        String text = message == null ? "" : message;
        for (Map.Entry<String, String> meaning : MEANINGS) {
            if (text.contains(meaning.getKey())) {
                return meaning.getValue();
            }
        }
        text = DIAGNOSTICS.matcher(text).replaceAll("").strip();
        return text.isEmpty() || text.equals("null") ? "no reason was given" : text;
    }
}
