package io.tidemark.pipeline.cli.setup;

import io.tidemark.pipeline.base.config.EffectiveConfiguration;
import io.tidemark.pipeline.base.config.ProxySettings;
import io.tidemark.pipeline.cli.command.CommandContext;
import io.tidemark.pipeline.setup.NewInstallation;
import io.tidemark.pipeline.setup.keys.RecoveryKeySource;

/** The part of the plan of {@code setup} that only a new configuration has. */
record InstallationText(CommandContext context) {
    void print(NewInstallation installation, RecoveryKeySource recovery) {
        line("repository key", installation.repositoryKey().described());
        line("recovery key", recovery.described());
        ProxySettings proxy = context.configuration().proxy();
        if (proxy != null) {
            line(
                    "proxy",
                    proxy.url()
                            + (proxy.exceptions().isEmpty()
                                    ? ""
                                    : ", except for " + String.join(", ", proxy.exceptions())));
        }
        installation.credentialFiles().forEach(file -> line("credentials", file + ", from the environment"));
        context.effective().lines().stream()
                .filter(line -> line.key().matches("cluster\\.[^.]+\\.(backup\\.schedule|retention\\..*)")
                        && line.origin().isGiven())
                .forEach(line -> line(line.key().contains(".retention.") ? "retention" : "schedule", explained(line)));
        context.cluster()
                .excluded()
                .forEach(path -> line("not backed up", path + " in the data directory (backup.exclude)"));
    }

    private String explained(EffectiveConfiguration.Line line) {
        return switch (line.value()) {
            case NewInstallation.SCHEDULE ->
                "a backup each night at 02:30, " + context.cluster().zone();
            case NewInstallation.WINDOW ->
                line.key().endsWith(".window")
                        ? "point-in-time recovery for the last 14 days"
                        : line.key() + ": " + line.value();
            default -> line.key() + ": " + line.value();
        };
    }

    private void line(String label, String text) {
        SetupSteps.line(context, label, text);
    }
}
