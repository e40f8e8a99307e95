package io.tidemark.pipeline.config;

import java.util.ArrayList;
import java.util.List;

/** Splits a text as {@code String.split} does, without loading regular expressions. Empty parts are kept. */
public final class Parts {
    private Parts() {}

    public static List<String> of(String text, char border) {
        List<String> parts = new ArrayList<>(4);
        int start = 0;
        for (int end = text.indexOf(border); end >= 0; end = text.indexOf(border, start)) {
            parts.add(text.substring(start, end));
            start = end + 1;
        }
        parts.add(text.substring(start));
        return parts;
    }
}
