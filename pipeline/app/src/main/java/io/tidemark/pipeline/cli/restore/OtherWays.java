package io.tidemark.pipeline.cli.restore;

import io.tidemark.pipeline.base.hint.OwnCommand;
import io.tidemark.pipeline.base.hint.ShownCommand;
import io.tidemark.pipeline.base.host.ShellWord;
import io.tidemark.pipeline.postgres.wal.encoding.ServerEncoding;
import io.tidemark.pipeline.rescue.RefusalHints;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Turns the typed command into the one that writes the whole database at the same target.
 *
 * @param out the value of {@code --out}
 * @param undone the target of an undo; null for other rescues
 * @param from the beginning of an undone period; null for other rescues
 */
record WholeDatabaseHint(
        OwnCommand typed,
        String out,
        @Nullable TargetOptions undone,
        @Nullable String from) implements RefusalHints {
    private static final String SUFFIX = "_before";

    @Override
    public String wholeDatabase(String database) {
        List<String> options = new ArrayList<>(
                List.of("--database", database, "--load-as", copyOf(database), "--out", dumpBeside(out)));
        OwnCommand kept = typed.withoutValuesOf(
                        "--table",
                        "--schema",
                        "--format",
                        "--database",
                        "--load-as",
                        "--out",
                        "--column",
                        "--from",
                        "--to",
                        "--leave-out")
                .without(flags("--data-only", "--undo", "--skip-conflicts"));
        // An undo stops before its transaction, and other rescues include it.
        if (undone != null && undone.xid != null) {
            kept = kept.without(flags("--exclusive"));
            options.add("--exclusive");
        }
        if (from != null) {
            options.addAll(List.of("--time", from, "--exclusive"));
        }
        String command = typed.canBeShown()
                ? new ShownCommand(kept.words()).and(options.toArray()).toString()
                : "run extract with the same target, and with only "
                        + options.stream().map(ShellWord::of).collect(Collectors.joining(" "));
        return (undone == null ? "" : "--table NAME limits the undo to other tables. For these rows, ")
                + "write the whole database, which has all rows, and load it beside the present one: " + command;
    }

    private static String[] flags(String... names) {
        List<String> spellings = new ArrayList<>();
        for (String name : names) {
            spellings.addAll(List.of(name, name + "=true", name + "=false"));
        }
        return spellings.toArray(String[]::new);
    }

    private static String copyOf(String database) {
        return (database + SUFFIX).getBytes(StandardCharsets.UTF_8).length > ServerEncoding.NAME_BYTES
                ? "copy" + SUFFIX
                : database + SUFFIX;
    }

    /** Returns the name of a dump in the directory of a file. */
    static String dumpBeside(String out) {
        return out.equals("-") ? "database.dump" : out.replaceFirst("(?i)\\.(sql|csv|dump)$", "") + ".dump";
    }
}
