package io.tidemark.pipeline.cli.restore;

import io.tidemark.pipeline.base.config.ClusterSettings;
import io.tidemark.pipeline.base.hint.OwnCommand;
import io.tidemark.pipeline.base.hint.ShownCommand;
import io.tidemark.pipeline.base.host.ShellWord;
import io.tidemark.pipeline.postgres.wal.encoding.ServerEncoding;
import io.tidemark.pipeline.rescue.RefusalHints;
import io.tidemark.pipeline.rescue.undo.Migration;
import io.tidemark.pipeline.search.before.ArchiveWait;
import io.tidemark.pipeline.search.names.WantedName;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Turns the typed command into those that lead on after a refusal.
 *
 * @param out the value of {@code --out}
 * @param undone the target of an undo; null for other rescues
 * @param from the beginning of an undone period; null for other rescues
 */
record OtherWays(
        ClusterSettings cluster,
        OwnCommand typed,
        String out,
        @Nullable TargetOptions undone,
        @Nullable String from) implements RefusalHints {
    private static final String SUFFIX = "_before";

    @Override
    public String wholeDatabase(String database) {
        List<String> options = new ArrayList<>(
                List.of("--database", database, "--load-as", copyOf(database, "copy"), "--out", dumpBeside(out)));
        OwnCommand kept = withoutChoices();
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

    /** Returns the typed command without the options that say what is written, and where. */
    private OwnCommand withoutChoices() {
        return typed.withoutValuesOf(
                        "--table",
                        "--schema",
                        "--format",
                        "--database",
                        "--load-as",
                        "--out",
                        "--column",
                        "--where",
                        "--from",
                        "--to",
                        "--leave-out")
                .without(flags("--data-only", "--undo", "--skip-conflicts"));
    }

    @Override
    public List<String> wayBack(Migration migration) {
        List<String> lines = new ArrayList<>();
        if (!migration.altered().isEmpty()) {
            List<String> options = new ArrayList<>(List.of("--exclusive"));
            for (WantedName table : migration.altered()) {
                String copy = copyOf(
                        String.valueOf(table.name()),
                        "table" + migration.altered().indexOf(table));
                options.addAll(List.of(
                        "--table",
                        table.toString(),
                        "--load-as",
                        new WantedName(table.what(), null, null, copy).toString()));
            }
            lines.add("# load the old tables beside today's, and then run the command that this one prints");
            lines.add(pipe(migration, options, TableReport::psql));
        }
        if (!migration.withRows().isEmpty()) {
            lines.add("# set back the rows of the other tables");
            lines.add(pipe(migration, tables(migration.withRows(), "--undo"), UndoOptions::psql));
        }
        if (!migration.alteredWithRows().isEmpty()) {
            lines.add("# set back the updated values in the other columns of the altered tables");
            lines.add(pipe(
                    migration,
                    tables(migration.alteredWithRows(), "--undo", "--column", UndoOptions.UNALTERED_COLUMNS),
                    UndoOptions::psql));
        }
        // Their foreign keys may need the rows and the columns of the steps above.
        if (!migration.dropped().isEmpty()) {
            lines.add("# bring back the dropped tables");
            lines.add(pipe(migration, tables(migration.dropped(), "--exclusive"), TableReport::psql));
        }
        return lines;
    }

    private static List<String> tables(List<WantedName> tables, String... first) {
        List<String> options = new ArrayList<>(List.of(first));
        tables.forEach(table -> options.addAll(List.of("--table", table.toString())));
        return options;
    }

    private String pipe(Migration migration, List<String> options, UnaryOperator<String> psql) {
        ShownCommand command = typed.canBeShown()
                ? new ShownCommand(withoutChoices()
                        .withoutValuesOf("--xid", "--before", "--since")
                        .without(flags("--exclusive", "--dry-run", "--json", "--yes", ArchiveWait.OPTION))
                        .words())
                : ShownCommand.of("extract");
        String database = migration.database();
        command = command.and("--xid", migration.xid());
        command = database == null ? command : command.and("--database", database);
        return command.and(options.toArray()).and("--out", "-").line() + " | "
                + psql.apply(PsqlCommand.connection(cluster, database == null ? "DATABASE" : database));
    }

    private static String[] flags(String... names) {
        List<String> spellings = new ArrayList<>();
        for (String name : names) {
            spellings.addAll(List.of(name, name + "=true", name + "=false"));
        }
        return spellings.toArray(String[]::new);
    }

    /** @param substitute stands for a name that would become too long */
    private static String copyOf(String name, String substitute) {
        return (name + SUFFIX).getBytes(StandardCharsets.UTF_8).length > ServerEncoding.NAME_BYTES
                ? substitute + SUFFIX
                : name + SUFFIX;
    }

    /** Returns the name of a dump in the directory of a file. */
    static String dumpBeside(String out) {
        return out.equals("-") ? "database.dump" : out.replaceFirst("(?i)\\.(sql|csv|dump)$", "") + ".dump";
    }
}
