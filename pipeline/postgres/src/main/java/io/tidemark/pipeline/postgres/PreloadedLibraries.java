package io.tidemark.pipeline.postgres;

import java.util.Arrays;
import java.util.List;
import java.util.regex.Pattern;

/** The value of {@code shared_preload_libraries}. */
public record PreloadedLibraries(String setting) {
    /** Returns whether it names this library, with or without a path and quotes. */
    public boolean has(String library) {
        return Pattern.compile("(^|[,/\"\\s])" + Pattern.quote(library) + "($|[,.\"\\s])")
                .matcher(setting)
                .find();
    }

    /** Splits the list at commas that are not in double quotes. The elements keep their quotes. */
    public List<String> elements() {
        return Arrays.stream(setting.split(",(?=(?:[^\"]*\"[^\"]*\")*[^\"]*$)", -1))
                .map(String::strip)
                .filter(element -> !element.isEmpty())
                .toList();
    }

    /** Returns the elements without their quotes. */
    public List<String> all() {
        return elements().stream().map(element -> element.replace("\"", "")).toList();
    }

    /** Returns the name of the library, also for {@code "$libdir/pg_cron.so"}. */
    public static String plainName(String element) {
        String name = element.replace("\"", "");
        name = name.substring(name.lastIndexOf('/') + 1);
        return name.endsWith(".so") ? name.substring(0, name.length() - 3) : name;
    }
}
