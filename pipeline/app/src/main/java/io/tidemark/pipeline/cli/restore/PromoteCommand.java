package io.tidemark.pipeline.cli.restore;

import static io.tidemark.pipeline.base.control.Await.await;

import io.tidemark.pipeline.archive.promotion.Promotion;
import io.tidemark.pipeline.archive.standby.StandbyOptions.WithoutArchive;
import io.tidemark.pipeline.base.config.ClusterSettings;
import io.tidemark.pipeline.base.failure.TidemarkException;
import io.tidemark.pipeline.base.failure.UsageError;
import io.tidemark.pipeline.base.hint.ClusterHints;
import io.tidemark.pipeline.base.hint.Message;
import io.tidemark.pipeline.cli.archive.HandOver;
import io.tidemark.pipeline.cli.command.CommandContext;
import io.tidemark.pipeline.cli.command.DurationOption;
import io.tidemark.pipeline.cli.command.ExitCode;
import io.tidemark.pipeline.cli.command.Invocation;
import io.tidemark.pipeline.cli.command.Verb;
import io.tidemark.pipeline.cli.console.GlobalOptions;
import io.tidemark.pipeline.cli.console.Output;
import io.tidemark.pipeline.daemon.protocol.CallerOutput;
import io.tidemark.pipeline.keys.provider.FetchedKey;
import io.tidemark.pipeline.repository.json.Json;
import io.tidemark.pipeline.runtime.Site;
import io.tidemark.pipeline.runtime.report.Printable;
import io.tidemark.pipeline.server.online.CheckedPromotion;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import reactor.core.publisher.Mono;

/** {@code promote}. */
@Command(
        name = PromoteCommand.NAME,
        header = "Promotes a standby after it has replayed the last archived commit.",
        description =
                "Waits until the standby on this host has replayed the last commit that a required repository has, and then promotes it. It resumes"
                        + " a paused replay, and sets recovery_min_apply_delay to 0. If it refuses, the standby keeps running. Stop the old primary first."
                        + " If this host sorts text in another way, the server stays read-only until its indexes are rebuilt.",
        footer = {"tidemark promote", "tidemark promote --standby --prepare-only"})
public final class PromoteCommand implements Verb {
    public static final String NAME = "promote";

    @Option(names = "--standby", description = "Go on if a repository cannot be read, as archive-get --standby does.")
    boolean standby;

    @Option(
            names = "--force",
            description =
                    "Promote even if commits are missing, and say which. Lets writers in even if indexes are out of order. Also ends the wait of an earlier promotion.")
    boolean force;

    @Option(names = "--prepare-only", description = "Do everything but the promotion itself: Patroni's pre_promote.")
    boolean prepareOnly;

    @Option(
            names = "--finish",
            description =
                    "Promote nothing, but check and correct the indexes and partitions of a promoted server. With --force: open it without that.")
    boolean finish;

    @Option(
            names = "--timeout",
            paramLabel = "TIME",
            defaultValue = "60s",
            description = "Give up when replay has stood still for this long. Default: 60s.")
    String timeout = "60s";

    @Option(names = "--json", description = "Print the result as JSON.")
    boolean json;

    @Override
    public Duration timeToCleanUp() {
        return Duration.ofSeconds(20);
    }

    @Override
    public String whatIsLeft() {
        return ": if the server has got the request already, only a restart cancels its promotion";
    }

    @Override
    public ExitCode run(CommandContext context) {
        Promotion.Order order = order();
        CheckedPromotion promotion = new CheckedPromotion(
                context.site(),
                context.cluster(),
                line -> context.console().err().println(Printable.of(line)));
        if (finish) {
            finish(context, promotion);
            return ExitCode.DONE;
        }
        Optional<ExitCode> ofDaemon = !standby && !force && isKeyServerAway(context)
                ? HandOver.ofOwnCall(context, forDaemon(context.options()))
                : Optional.empty();
        if (ofDaemon.isPresent()) {
            return ofDaemon.get();
        }
        CheckedPromotion.Result result = promotion.promote(order);
        if (json) {
            context.console().out().json(result);
        } else {
            text(result).forEach(context.console().text()::println);
        }
        return ExitCode.DONE;
    }

    /** What {@code --finish --json} prints. */
    record Finished(boolean checked, @Message List<String> notes) {}

    private void finish(CommandContext context, CheckedPromotion promotion) {
        if (prepareOnly) {
            throw new UsageError(
                    "--finish is for after the promotion, and --prepare-only for before it", "give one of them");
        }
        List<String> notes =
                force ? promotion.openUnchecked() : StartOptions.shown(context).during("indexes", promotion::finish);
        if (json) {
            context.console().out().json(new Finished(!force, notes));
        } else {
            Output text = context.console().text();
            text.println(
                    force
                            ? "open      without a check"
                            : "open      indexes and partitions match this host's collations");
            notes(notes).forEach(text::println);
        }
    }

    private static List<String> notes(List<String> notes) {
        return notes.stream().map(note -> "note      " + Printable.of(note)).toList();
    }

    private Promotion.Order order() {
        return new Promotion.Order(
                standby ? WithoutArchive.GO_ON : WithoutArchive.WAIT,
                force,
                prepareOnly,
                DurationOption.read("--timeout", timeout));
    }

    private static List<String> text(CheckedPromotion.Result whole) {
        Promotion.Result result = whole.promotion();
        List<String> lines = new ArrayList<>(List.of((result.promoted() ? "promoted  at " : "ready     at ")
                + result.replayed()
                + (result.givenUp().isEmpty() ? ", with every commit of the required repositories" : "")));
        result.givenUp().forEach(words -> lines.add("given up  " + Printable.of(words)));
        lines.addAll(notes(whole.notes()));
        if (!result.givenUp().isEmpty()) {
            lines.add(
                    "next      `tidemark check` counts the commits that were left out, and names the restore that has them");
        }
        return lines;
    }

    /** Then this process cannot read the repositories, but a daemon may still have the key. */
    private static boolean isKeyServerAway(CommandContext context) {
        return context.configuration().keys().needsAServer()
                && context.site().keys().wanted().stream()
                        .filter(wanted -> wanted.wrapper() == null)
                        .anyMatch(wanted -> await(wanted.provider()
                                .fetch(wanted.key())
                                .doOnNext(FetchedKey::close)
                                .thenReturn(false)
                                .onErrorResume(TidemarkException.class, why -> Mono.just(why.isTransient()))));
    }

    private List<String> forDaemon(GlobalOptions options) {
        List<String> words = new ArrayList<>(List.of(NAME, "--timeout=" + timeout));
        Optional.ofNullable(options.config()).ifPresent(file -> words.add("--config=" + file));
        Optional.ofNullable(options.cluster()).ifPresent(name -> words.add("--cluster=" + name));
        options.set().forEach(setting -> words.add("--set=" + setting));
        if (prepareOnly) {
            words.add("--prepare-only");
        }
        if (json) {
            words.add("--json");
        }
        return words;
    }

    /** Reads the words with which this command hands its work to the daemon. */
    public static Invocation handedOver(List<String> words) {
        PromoteCommand command = new PromoteCommand();
        Function<String, List<String>> values = option -> words.stream()
                .filter(word -> word.startsWith(option))
                .map(word -> word.substring(option.length()))
                .toList();
        command.timeout = values.apply("--timeout=").get(0);
        command.prepareOnly = words.contains("--prepare-only");
        command.json = words.contains("--json");
        return new Invocation(
                command,
                new GlobalOptions(
                        values.apply("--config=").stream().findFirst().orElse(null),
                        values.apply("--set="),
                        values.apply("--cluster=").stream().findFirst().orElse(null),
                        GlobalOptions.Verbosity.NORMAL));
    }

    /** Does the work in the daemon. Blocks. */
    public void runInDaemon(Site site, ClusterSettings cluster, ClusterHints hints, CallerOutput output) {
        output.say(
                "tidemark: note: the key server does not answer, so the daemon does this with the key in its memory");
        CheckedPromotion.Result result =
                new CheckedPromotion(site, cluster, line -> output.say(hints.in(Printable.of(line)))).promote(order());
        if (json) {
            output.print(Json.of(result, hints));
        } else {
            text(result).forEach(line -> output.print(hints.in(line)));
        }
    }
}
