package io.tidemark.pipeline.rescue.scratch;

import static java.util.Objects.requireNonNull;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;

/** The parts that the script of a table and that of an undo share. Pure. */
public final class ScriptFrame {

    /** Values are printed with these settings, and a script reads and compares them with the same. */
    public static final String SETTINGS = """
            SET LOCAL search_path = pg_catalog, pg_temp; SET LOCAL datestyle = 'ISO, MDY'; SET LOCAL intervalstyle = postgres;
            SET LOCAL timezone = UTC; SET LOCAL extra_float_digits = 3; SET LOCAL bytea_output = hex; SET LOCAL lc_monetary = 'C';
            SET LOCAL array_nulls = on; SET LOCAL xmloption = content; SET LOCAL quote_all_identifiers = off;
            """;

    /** Stands at the beginning of the transaction. */
    public static final String UNFINISHED = """
            -- psql -1 commits at the end of its input, wherever that is. A commit runs this query, which fails, unless the script has closed it.
            SET LOCAL tidemark.unfinished = 'the script was cut off, so nothing was changed';
            DECLARE tidemark_unfinished CURSOR WITH HOLD FOR SELECT pg_catalog.current_setting('tidemark.unfinished')::integer;
            """;

    public static final String FINISHED = "CLOSE tidemark_unfinished;\n";

    /** What a script does about rows that later work has touched, unless its user says otherwise. */
    public enum Conflicts {
        REFUSE("off"),
        SKIP("on");

        private final String skips;

        Conflicts(String skips) {
            this.skips = skips;
        }

        /** Returns lines for psql that give the variable {@code skip_conflicts} its default. */
        public String variable() {
            return ScriptFrame.variable("skip_conflicts", skips);
        }
    }

    private ScriptFrame() {}

    static String variable(String name, String byDefault) {
        return "\\if :{?" + name + "}\n\\else\n\\set " + name + " " + byDefault + "\n\\endif\n";
    }

    /** Returns the functions that both kinds of script call. */
    public static String functions() {
        return resource(ScriptFrame.class, "shared.sql");
    }

    public static String resource(Class<?> beside, String name) {
        try (InputStream in = requireNonNull(beside.getResourceAsStream(name))) {
            return new String(in.readAllBytes(), StandardCharsets.UTF_8);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
