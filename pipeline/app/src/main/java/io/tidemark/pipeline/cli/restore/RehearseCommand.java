package io.tidemark.pipeline.cli.restore;

import io.tidemark.pipeline.base.config.RehearsalRules;
import io.tidemark.pipeline.base.failure.UsageError;
import io.tidemark.pipeline.cli.command.CommandContext;
import io.tidemark.pipeline.cli.command.ExitCode;
import io.tidemark.pipeline.cli.command.Verb;
import io.tidemark.pipeline.cli.console.Console;
import io.tidemark.pipeline.cli.console.Console.Weight;
import io.tidemark.pipeline.cli.console.Output;
import io.tidemark.pipeline.cli.text.Amounts;
import io.tidemark.pipeline.repository.catalog.rehearsal.Rehearsal;
import io.tidemark.pipeline.rescue.RehearseOperation;
import io.tidemark.pipeline.rescue.RehearseOperation.Rehearsed;
import io.tidemark.pipeline.rescue.scratch.Amcheck;
import io.tidemark.pipeline.rescue.scratch.CheckResult;
import io.tidemark.pipeline.rescue.scratch.SqlCheck;
import io.tidemark.pipeline.restore.RestoreSources;
import io.tidemark.pipeline.restore.request.KeyChoice;
import io.tidemark.pipeline.restore.request.RestoreRequest;
import io.tidemark.pipeline.runtime.report.Printable;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The command {@code rehearse}: proves that a restore works, and measures it. */
@Command(
        name = "rehearse",
        header = "Tests a restore in a scratch directory, and measures RPO and RTO.",
        description =
                "Restores into a scratch directory, starts PostgreSQL there, checks the copy, measures RPO and RTO, and cleans up.",
        footer = {
            "tidemark rehearse",
            "tidemark rehearse --sql 'shop: SELECT count(*) > 0 FROM orders'",
            "tidemark rehearse --time 'yesterday 14:00' --keep      look at the copy yourself"
        })
public final class RehearseCommand implements Verb {
    @Mixin
    ScratchOptions asked = new ScratchOptions();

    @Option(
            names = "--database",
            paramLabel = "NAME",
            description = "Restore and check the data of this database only; may be repeated.")
    List<String> databases = List.of();

    @Option(
            names = "--sql",
            paramLabel = "[DB:] QUERY",
            description =
                    "A read-only query that must return one row whose first column is true; may be repeated. Without a database"
                            + " it runs in the first --database, or in postgres.")
    List<String> queries = List.of();

    @Option(
            names = "--amcheck",
            paramLabel = "full|quick|off",
            description = "How tables and indexes are checked. Default: rehearse.amcheck, or full.")
    @Nullable
    String amcheck;

    @Option(
            names = "--without-principal-keys",
            description =
                    "Rehearse the loss of pg_tde's key providers: use none of them, and give the copy a throw-away key.")
    boolean withoutPrincipalKeys;

    @Option(names = "--keep", description = "Leave the copy running, and print how to connect to it.")
    boolean keep;

    @Override
    public String whatIsLeft() {
        return ": the scratch server is stopped, and its directory removed";
    }

    @Override
    public boolean recovers() {
        return true;
    }

    @Override
    public ExitCode run(CommandContext context) {
        RehearsalRules rules = asked.rules(context, depth());
        List<SqlCheck> checks = new ArrayList<>();
        for (String query : queries) {
            checks.add(SqlCheck.parse(
                    "--sql " + (checks.size() + 1), query, databases.isEmpty() ? "postgres" : databases.get(0)));
        }
        try (RestoreSources sources = asked.sources(context)) {
            RestoreRequest request = asked.aim(context, sources, databases).request();
            Rehearsed done = new RehearseOperation(context.site(), sources, rules, asked.audience(context))
                    .run(
                            withoutPrincipalKeys
                                    ? request.with(request.destination().keys().with(KeyChoice.Origins.LOST))
                                    : request,
                            checks,
                            keep ? RehearseOperation.Afterwards.KEEP : RehearseOperation.Afterwards.REMOVE);
            if (asked.json) {
                context.console().out().json(done);
            } else {
                print(done, context.console().verbatim());
            }
            if (done.failure() != null) {
                throw done.failure();
            }
        }
        return ExitCode.DONE;
    }

    private RehearsalRules.@Nullable Depth depth() {
        return amcheck == null
                ? null
                : Stream.of(RehearsalRules.Depth.values())
                        .filter(depth -> depth.name().toLowerCase(Locale.ROOT).equals(amcheck))
                        .findFirst()
                        .orElseThrow(() -> new UsageError("--amcheck '" + amcheck + "', expected full, quick or off"));
    }

    private static void print(Rehearsed done, Console console) {
        List<String> lines = new ArrayList<>();
        Rehearsal.Measured measured = done.rehearsal().measured();
        if (measured != null) {
            lines.add("RTO         " + time(measured.rtoMillis()) + " until the copy accepted writes: files "
                    + time(measured.fileMillis()) + ", start and replay " + time(measured.replayMillis()));
            Long rpo = measured.rpoMillis();
            if (rpo != null) {
                lines.add("RPO         " + time(rpo)
                        + ": the age of the newest restored commit when the rehearsal began");
            }
        }
        for (CheckResult result : done.results()) {
            String title =
                    (result.passed() ? "ok          " : "FAILED      ") + result.name() + " in " + result.database();
            if (result.passed()) {
                List<String> found = result.findings().stream()
                        .filter(finding -> !finding.startsWith(Amcheck.NOT_CHECKED))
                        .toList();
                lines.add(title + (found.isEmpty() ? "" : ": " + String.join(", ", found)));
                result.findings().stream()
                        .filter(finding -> finding.startsWith(Amcheck.NOT_CHECKED))
                        .forEach(finding -> lines.add("note        " + finding));
            } else {
                lines.add(title);
                result.findings().forEach(finding -> lines.add("            " + finding));
            }
        }
        done.notes().forEach(note -> lines.add("note        " + note));
        lines.add("rehearsal   " + (done.rehearsal().passed() ? "passed" : "FAILED")
                + (done.recorded().isEmpty()
                        ? "; nothing was recorded"
                        : "; recorded in repository " + String.join(", ", done.recorded())));
        Output report = console.report(done.rehearsal().passed() ? Weight.GOOD : Weight.NEEDS_A_PERSON);
        lines.forEach(line -> report.println(Printable.of(line)));
        RehearseOperation.KeptCopy kept = done.kept();
        if (kept != null) {
            console.out()
                    .println(Printable.of("kept        " + kept.directory() + ", with the log "
                            + kept.log().getFileName()));
            if (kept.connect() != null) {
                console.out().println(Printable.of("connect     " + kept.connect()));
            }
            console.out().println(Printable.of("remove      " + kept.remove()));
        }
    }

    private static String time(long millis) {
        return Amounts.time(Duration.ofMillis(millis + 500));
    }
}
