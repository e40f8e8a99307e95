package io.tidemark.pipeline.postgres;

import java.util.regex.Pattern;

/** The value of {@code shared_preload_libraries}. */
public record PreloadedLibraries(String setting) {
    /** Returns whether it names this library, with or without a path and quotes. */
    public boolean has(String library) {
        return Pattern.compile("(^|[,/\"\\s])" + Pattern.quote(library) + "($|[,.\"\\s])")
                .matcher(setting)
                .find();
    }
}
