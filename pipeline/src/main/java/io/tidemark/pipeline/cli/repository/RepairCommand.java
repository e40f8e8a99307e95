package io.tidemark.pipeline.cli.repository;

import static io.tidemark.pipeline.control.Await.await;
import static io.tidemark.sinks.InTurn.inTurn;

import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import io.tidemark.pipeline.catalog.Repository;
import io.tidemark.pipeline.cli.command.ExitCode;
import io.tidemark.pipeline.cli.command.Verb;
import io.tidemark.pipeline.cli.text.Amounts;
import io.tidemark.pipeline.config.ClusterSettings;
import io.tidemark.pipeline.config.ProductVersion;
import io.tidemark.pipeline.config.RepositorySettings;
import io.tidemark.pipeline.engine.CommandContext;
import io.tidemark.pipeline.engine.console.Console.Weight;
import io.tidemark.pipeline.engine.console.Printable;
import io.tidemark.pipeline.failure.StoreFailed;
import io.tidemark.pipeline.failure.UsageError;
import io.tidemark.pipeline.keys.TdeProviders.StandIns;
import io.tidemark.pipeline.maintenance.repair.ConvertedWal;
import io.tidemark.pipeline.maintenance.repair.LockExtension;
import io.tidemark.pipeline.maintenance.repair.LockReport;
import io.tidemark.pipeline.maintenance.repair.Repair;
import io.tidemark.pipeline.maintenance.repair.RepairReport;
import io.tidemark.pipeline.stage.Compress;
import java.io.PrintStream;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** The command {@code repair}: removes what interrupted runs have left. */
@Command(
        name = "repair",
        description =
                "Removes what interrupted runs have left: old temporary files and multipart uploads, and the packs of"
                        + " backups whose deadline is past. WAL that was archived encrypted, because pg_tde's principal"
                        + " key could not be reached, is removed a day after a repair has found that its normal form has"
                        + " the same content. Where the store locks objects, everything that kept backups need is locked"
                        + " for the whole time again. Needs the permission to delete; objects that the store refuses to"
                        + " delete are listed.",
        footer = {"tidemark repair --dry-run", "tidemark repair --older-than 2h --repository paris"})
public final class RepairCommand implements Verb {
    private static final Pattern TIME = Pattern.compile("([1-9][0-9]{0,4})([mhd])");
    private static final int SHOWN = 20;

    @Option(names = "--repository", paramLabel = "NAME", description = "Only this repository; may be repeated.")
    List<String> chosen = List.of();

    @Option(
            names = "--older-than",
            paramLabel = "TIME",
            defaultValue = "24h",
            description =
                    "Keep temporary files and uploads that began later, because they may still grow; 24h if left out.")
    String olderThan = "24h";

    @Option(names = "--dry-run", description = "Say what would go, and delete nothing.")
    boolean dryRun;

    @Option(names = "--json", description = "One JSON object a repository and line.")
    boolean json;

    @Override
    public ExitCode run(CommandContext context) {
        return await(work(context));
    }

    private Mono<ExitCode> work(CommandContext context) {
        Duration age = age(olderThan);
        ClusterSettings cluster = context.cluster();
        Compress compress = new Compress(context.configuration().compression().level(), context.cpu());
        String tool = "tidemark " + ProductVersion.text();
        Repair.Mode mode = dryRun ? Repair.Mode.DRY_RUN : Repair.Mode.REMOVE;
        Repair repair = new Repair(compress, tool, context.clock(), mode);
        ConvertedWal converted = new ConvertedWal(
                context.principalKeys(StandIns.of(cluster.tde().providers()), cluster.dataDirectory()),
                compress,
                tool,
                context.clock(),
                context.events(),
                mode);
        // Extend the locks first. Reading WAL takes long and may fail.
        Function<Repository, Mono<Done>> all = opened -> repair.run(opened, age)
                .zipWhen(report -> locks(context, opened), Done::new)
                .zipWhen(done -> converted.run(opened), Done::and);
        return Flux.fromIterable(context.configuration().repositories(chosen))
                .transform(inTurn(settings -> repaired(context, cluster, settings, all), 1))
                .doOnNext(done -> print(context, done))
                .reduce(
                        0L,
                        (refused, done) -> refused
                                + done.report().refusedCount()
                                + done.locks().refusedCount())
                .map(RepairCommand::told);
    }

    private record Done(RepairReport report, LockReport locks) {
        Done and(RepairReport more) {
            return new Done(report.and(more), locks);
        }
    }

    private static Mono<Done> repaired(
            CommandContext context,
            ClusterSettings cluster,
            RepositorySettings settings,
            Function<Repository, Mono<Done>> all) {
        return Mono.usingWhen(context.open(cluster, settings), all, opened -> Mono.fromRunnable(opened::close));
    }

    private Mono<LockReport> locks(CommandContext context, Repository opened) {
        return dryRun
                ? Mono.just(new LockReport(opened.name(), 0, List.of(), 0))
                : new LockExtension(context.clock()).run(opened);
    }

    static Duration age(String text) {
        Matcher matcher = TIME.matcher(text);
        if (!matcher.matches()) {
            throw new UsageError("--older-than '" + Printable.of(text) + "', expected such as 90m, 24h or 7d");
        }
        long number = Long.parseLong(matcher.group(1));
        return switch (matcher.group(2)) {
            case "m" -> Duration.ofMinutes(number);
            case "h" -> Duration.ofHours(number);
            default -> Duration.ofDays(number);
        };
    }

    private static ExitCode told(long refused) {
        if (refused > 0) {
            throw new StoreFailed(
                    refused + (refused == 1 ? " thing" : " things")
                            + " could not be deleted, or locked longer: the store refuses",
                    "repair needs an identity that may delete and extend locks; locked objects can be deleted after their"
                            + " lock has ended");
        }
        return ExitCode.DONE;
    }

    private void print(CommandContext context, Done done) {
        if (json) {
            context.console().out().println(json(done));
        } else {
            boolean isRefused = done.report().refusedCount() + done.locks().refusedCount() > 0;
            PrintStream lines = dryRun
                    ? context.console().out()
                    : context.console().report(isRefused ? Weight.NEEDS_A_PERSON : Weight.GOOD);
            text(done).forEach(lines::println);
        }
    }

    private List<String> text(Done done) {
        RepairReport report = done.report();
        List<String> lines = new ArrayList<>();
        lines.add("repository \"" + report.repository() + "\"" + (dryRun ? ", nothing was deleted" : ""));
        lines.add("  leftovers     " + report.leftovers() + (dryRun ? " would go" : " removed"));
        lines.add("  objects       " + report.objects() + ", " + Amounts.size(report.bytes()));
        report.backups().forEach(label -> lines.add("  given up      backup " + label));
        report.kept().forEach(why -> lines.add("  left          " + Printable.of(why)));
        report.refused().stream().limit(SHOWN).forEach(what -> lines.add("  REFUSED       " + Printable.of(what)));
        if (report.refusedCount() > SHOWN) {
            lines.add("  REFUSED       " + (report.refusedCount() - SHOWN) + " more; --json lists them");
        }
        return lines;
    }

    private JsonObject json(Done done) {
        RepairReport report = done.report();
        JsonObject json = new JsonObject();
        json.addProperty("repository", report.repository());
        json.addProperty("dryRun", dryRun);
        json.addProperty("leftovers", report.leftovers());
        json.addProperty("objects", report.objects());
        json.addProperty("bytes", report.bytes());
        json.add("backups", texts(report.backups()));
        json.add("kept", texts(report.kept()));
        json.add("refused", texts(report.refused()));
        json.addProperty("refusedCount", report.refusedCount());
        json.addProperty("locksExtended", done.locks().extended());
        json.add("locksRefused", texts(done.locks().refused()));
        json.addProperty("locksRefusedCount", done.locks().refusedCount());
        return json;
    }

    private static JsonArray texts(List<String> texts) {
        JsonArray all = new JsonArray();
        texts.forEach(all::add);
        return all;
    }
}
