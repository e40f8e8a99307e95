package io.tidemark.sinks.answer;

import java.util.Arrays;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Demands parts of one answer. Each method that returns this object throws {@link UnprovenAnswer} if the answer lacks the part.
 *
 * @param headers returns the value of a header, whatever the case of its name
 */
public record AnswerProof(int status, Function<String, Optional<String>> headers) {
    /** The first element of a document, after a byte order mark, a declaration and comments. */
    private static final Pattern ROOT =
            Pattern.compile("(?s)\uFEFF?\\s*+(?:(?><\\?.*?\\?>|<!--.*?-->)\\s*+){0,8}+<(?:\\w+:)?(\\w+)[\\s/>]");

    public AnswerProof hasStatus(int... documented) {
        return shows(Arrays.stream(documented).anyMatch(one -> one == status), "should have status " + documented[0]);
    }

    public AnswerProof hasHeader(String name) {
        return hasField(name, headers.apply(name).orElse(null));
    }

    /** @param value null or an empty text if the answer lacks the field */
    public AnswerProof hasField(String name, @Nullable Object value) {
        return shows(value != null && !value.toString().isBlank(), "has no " + name);
    }

    public AnswerProof hasNoBody(String body) {
        return shows(body.isBlank(), "has a body that the store does not send");
    }

    /**
     * @param name a pattern for the name of the root element
     * @param body XML; its beginning is enough
     */
    public AnswerProof hasRoot(String name, String body) {
        return shows(!body.isBlank(), "is empty").shows(root(body).matches(name), "is not the store's document");
    }

    /** Returns the name of the root element; empty if the text does not begin as XML does. */
    public static String root(String body) {
        Matcher root = ROOT.matcher(body);
        return root.lookingAt() ? root.group(1) : "";
    }

    /** A web server sends ETag and Last-Modified with its pages too. No object of a repository has the type of a page. */
    public AnswerProof isNoPage() {
        return shows(
                !headers.apply("Content-Type")
                        .orElse("")
                        .toLowerCase(Locale.ROOT)
                        .contains("html"),
                "is a web page");
    }

    /** Demands a status that brings bytes of an object, and for a part of the object the header that says which part. */
    public AnswerProof hasContent() {
        return status == 206 ? hasHeader("Content-Range") : hasStatus(200);
    }

    private AnswerProof shows(boolean holds, String fault) {
        if (!holds) {
            throw lacking(fault);
        }
        return this;
    }

    /** Returns the error for a fault that the caller has found. */
    public UnprovenAnswer lacking(String fault) {
        return new UnprovenAnswer(status, fault);
    }
}
