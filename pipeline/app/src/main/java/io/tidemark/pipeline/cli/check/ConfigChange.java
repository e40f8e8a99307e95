package io.tidemark.pipeline.cli.check;

import static java.util.Objects.requireNonNullElse;

import io.tidemark.pipeline.base.config.Configuration;
import io.tidemark.pipeline.base.config.EffectiveConfiguration;
import io.tidemark.pipeline.base.config.Settings;
import io.tidemark.pipeline.base.config.declaration.Setting;
import io.tidemark.pipeline.base.config.reading.ConfigurationEdit;
import io.tidemark.pipeline.base.config.reading.ConfigurationReader;
import io.tidemark.pipeline.base.failure.UsageError;
import io.tidemark.pipeline.base.hint.ShownCommand;
import io.tidemark.pipeline.cli.command.CommandContext;
import io.tidemark.pipeline.cli.command.ExitCode;
import io.tidemark.pipeline.cli.command.Verb;
import io.tidemark.pipeline.cli.console.Output;
import io.tidemark.pipeline.runtime.report.Printable;
import io.tidemark.pipeline.setup.ChangedConfiguration;
import io.tidemark.pipeline.workflow.loss.SettingsChange;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.UnaryOperator;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The commands that change the configuration file. They write it only if the result is valid. */
abstract class ConfigChange implements Verb {
    @Option(names = "--dry-run", description = "Check and show the change, and write nothing.")
    boolean dryRun;

    abstract EffectiveConfiguration.Text changed(CommandContext context, EffectiveConfiguration.Text file);

    @Override
    public ExitCode run(CommandContext context) {
        if (!context.options().set().isEmpty()) {
            throw new UsageError("--set lasts for one command, and is not saved", "give the settings without --set");
        }
        Map<String, String> environment = context.site().engine().environment();
        Path path = ConfigurationReader.file(context.options().config(), environment, context.workingDirectory());
        if (!Files.isRegularFile(path)) {
            throw new UsageError("there is no configuration file " + path, "`tidemark setup` writes one");
        }
        EffectiveConfiguration.Text file =
                ConfigurationReader.readFile(path.toString(), Map.of(), context.workingDirectory());
        EffectiveConfiguration after = read(context, changed(context, file), List.of());
        Optional<EffectiveConfiguration> before = validOrEmpty(context, file);
        before.ifPresent(old -> requireUsable(context, old, after));
        if (!dryRun) {
            ChangedConfiguration.replace(file, after.file());
        }
        Output out = context.console().out();
        List<String> old = before.map(EffectiveConfiguration::givenLines).orElse(List.of());
        List<String> now = after.givenLines();
        old.stream().filter(line -> !now.contains(line)).forEach(line -> out.println(Printable.of("- " + line)));
        now.stream().filter(line -> !old.contains(line)).forEach(line -> out.println(Printable.of("+ " + line)));
        after.remarks().forEach(context.console()::remark);
        after.lines().stream()
                .filter(line -> line.origin().isEnvironment())
                .forEach(line -> context.console()
                        .remark(line.key() + " comes from the " + line.origin().text() + ", which wins over the file"));
        out.println(
                dryRun
                        ? "Nothing was written."
                        : Printable.of("Saved in " + path + ". A running service reads it within 10 seconds."));
        return ExitCode.DONE;
    }

    private static void requireUsable(
            CommandContext context, EffectiveConfiguration old, EffectiveConfiguration after) {
        Configuration before = old.configuration();
        Configuration now = after.configuration();
        new SettingsChange(context.site(), old, now).requireProtectionGoesOn();
        for (String cluster : now.clusters().keySet()) {
            if (!before.clusters().isEmpty() && !before.clusters().containsKey(cluster)) {
                String origin = requireNonNullElse(
                        before.defaultCluster(), before.clusters().firstKey());
                String directory = Objects.toString(now.cluster(cluster).dataDirectory(), "DIR");
                throw new UsageError(
                        "the configuration has no cluster " + cluster + ", only "
                                + String.join(", ", before.clusters().keySet()),
                        "correct the name, or add the cluster with " + ShownCommand.of("setup", "--cluster", cluster)
                                + " if its server runs. If it is to be a copy, such as staging: "
                                + ShownCommand.of(
                                        "setup",
                                        "--cluster",
                                        cluster,
                                        "--copy-of",
                                        origin,
                                        "--data-directory",
                                        directory,
                                        "--port",
                                        5433));
            }
        }
        now.repositories().values().stream()
                .filter(one -> one.required() && !before.repositories().containsKey(one.name()))
                .forEach(one -> context.console()
                        .remark("WAL waits in pg_wal until `tidemark init` has made repository \"" + one.name() + "\""
                                + (now.clusters().size() > 1
                                        ? ". Run it with --cluster for each of "
                                                + String.join(
                                                        ", ", now.clusters().keySet())
                                        : "")));
    }

    /** A change may mend a file that is not valid. */
    private static Optional<EffectiveConfiguration> validOrEmpty(
            CommandContext context, EffectiveConfiguration.Text file) {
        try {
            return Optional.of(read(context, file, List.of()));
        } catch (UsageError invalid) {
            return Optional.empty();
        }
    }

    static EffectiveConfiguration read(CommandContext context, EffectiveConfiguration.Text file, List<String> set) {
        return ConfigurationReader.readAgain(
                file, set, context.site().engine().environment(), context.workingDirectory());
    }

    /** The command {@code config set}. */
    @Command(
            name = "set",
            description = "Saves settings in the configuration file. Its comments and its layout stay.",
            footer = {"tidemark config set cluster.main.retention.window=30d"})
    static final class SetCommand extends ConfigChange {
        @Parameters(
                arity = "1..*",
                paramLabel = "KEY=VALUE",
                description = "As for --set. A single setting may also be given as KEY VALUE.")
        List<String> words = List.of();

        @Override
        EffectiveConfiguration.Text changed(CommandContext context, EffectiveConfiguration.Text file) {
            List<String> set =
                    words.size() == 2 && !words.get(0).contains("=") ? List.of(String.join("=", words)) : words;
            // The reader makes relative paths absolute, and lists of values with commas.
            Map<String, String> values = new LinkedHashMap<>();
            readWith(context, file, set).lines().stream()
                    .filter(line -> line.origin().isOption())
                    .forEach(line -> values.put(line.key(), line.value()));
            EffectiveConfiguration.Text text = file;
            for (String key : set.stream()
                    .map(one -> one.split("=", 2)[0])
                    .filter(Settings::isListOfValues)
                    .distinct()
                    .toList()) {
                List<String> items = new ArrayList<>();
                while (values.containsKey(key + "." + items.size())) {
                    items.add(values.remove(key + "." + items.size()));
                }
                text = items.isEmpty()
                        ? ConfigurationEdit.without(text, key)
                        : ConfigurationEdit.withList(text, key, items);
            }
            return ConfigurationEdit.with(text, values);
        }

        /** The reader takes the words for values of --set, which the user has not typed. */
        private static EffectiveConfiguration readWith(
                CommandContext context, EffectiveConfiguration.Text file, List<String> set) {
            try {
                return read(context, file, set);
            } catch (UsageError wrong) {
                UnaryOperator<String> plain = line -> line.replaceFirst("^--set: ", "");
                String message = plain.apply(String.valueOf(wrong.getMessage()));
                throw wrong.hint().isPresent()
                        ? wrong
                        : new UsageError(
                                message, wrong.details().stream().map(plain).toList());
            }
        }
    }

    /** The command {@code config unset}. */
    @Command(
            name = "unset",
            description = "Removes settings from the configuration file, so that their defaults apply.",
            footer = {"tidemark config unset repository.old"})
    static final class UnsetCommand extends ConfigChange {
        @Parameters(
                arity = "1..*",
                paramLabel = "KEY",
                description = "A setting, a group of settings, or an item of a list.")
        List<String> keys = List.of();

        @Override
        EffectiveConfiguration.Text changed(CommandContext context, EffectiveConfiguration.Text file) {
            EffectiveConfiguration.Text text = file;
            // The later items of a list go first, so that the others keep their numbers.
            for (String key : keys.stream()
                    .distinct()
                    .sorted(Comparator.comparingInt(String::length)
                            .thenComparing(Comparator.naturalOrder())
                            .reversed())
                    .toList()) {
                if (ConfigurationEdit.without(file, key).equals(file)
                        && Settings.of(Setting.split(key)).isEmpty()) {
                    throw new UsageError(
                            file.name() + " has no setting or group " + key,
                            "`tidemark config show --origin` lists what it has");
                }
                text = ConfigurationEdit.without(text, key);
            }
            return text;
        }
    }
}
