package io.tidemark.pipeline.repository.catalog.server;

import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Finds the places where one of PostgreSQL's configuration files names further files. Texts are in Latin-1, which keeps every byte. Pure. */
public final class Includes {
    private static final Pattern IN_SETTINGS = Pattern.compile(
            "(?imd)^[ \\t]*+include(_if_exists|_dir)?(?![\\w.])[ \\t]*+=?[ \\t]*+('(?:[^'\\\\\\n]|''|\\\\.)*+'|[^\\s#']++)");
    private static final Pattern IN_RULES = Pattern.compile(
            "(?md)^[ \\t]*+include(_if_exists|_dir)?[ \\t]++(\"[^\"\\n]*+\"|[^\\s#\"]++)|#.*+|\"[^\"\\n]*+\"|(?<![^\\s,])@([^\\s,#\"]++)");

    private Includes() {}

    /** The two languages of these files. */
    public enum Syntax {
        /** That of {@code postgresql.conf}. */
        SETTINGS,
        /** That of {@code pg_hba.conf} and {@code pg_ident.conf}, which also name lists of users and databases with {@code @}. */
        RULES
    }

    /** What is included. */
    public enum Kind {
        FILE,
        FILE_IF_EXISTS,
        DIRECTORY
    }

    /**
     * @param path absolute
     * @param start where the name begins in the text, with its quotes
     */
    public record Include(Kind kind, Path path, int start, int end) {}

    /** @param file where the text comes from; relative names start in its directory */
    public static List<Include> in(Path file, String text, Syntax syntax) {
        List<Include> found = new ArrayList<>();
        Matcher matcher = (syntax == Syntax.SETTINGS ? IN_SETTINGS : IN_RULES).matcher(text);
        while (matcher.find()) {
            int group = matcher.group(2) != null ? 2 : 3;
            String name = matcher.group(group);
            if (name != null && name.indexOf('\0') < 0) {
                Kind kind = matcher.group(1) == null
                        ? Kind.FILE
                        : matcher.group(1).equalsIgnoreCase("_dir") ? Kind.DIRECTORY : Kind.FILE_IF_EXISTS;
                found.add(new Include(
                        kind,
                        file.resolveSibling(plain(name, syntax)).normalize(),
                        matcher.start(group),
                        matcher.end(group)));
            }
        }
        return found;
    }

    private static String plain(String written, Syntax syntax) {
        String name = written;
        if (syntax == Syntax.SETTINGS && written.startsWith("'")) {
            name = written.substring(1, written.length() - 1).replace("''", "'").replaceAll("\\\\(.)", "$1");
        } else if (syntax == Syntax.RULES && written.startsWith("\"")) {
            name = written.substring(1, written.length() - 1);
        }
        return new String(name.getBytes(StandardCharsets.ISO_8859_1), StandardCharsets.UTF_8);
    }

    /** Returns a path as it is written in the place of an include's name. */
    public static String written(Path path, Syntax syntax) {
        String name = new String(path.toString().getBytes(StandardCharsets.UTF_8), StandardCharsets.ISO_8859_1);
        if (syntax == Syntax.SETTINGS) {
            return "'" + name.replace("\\", "\\\\").replace("'", "''") + "'";
        }
        return name.matches("[^\\s,#\"]+") ? name : '"' + name + '"';
    }

    /** Returns whether {@code include_dir} reads a file of this name. */
    public static boolean isReadInDirectory(String name) {
        return name.endsWith(".conf") && !name.startsWith(".");
    }
}
