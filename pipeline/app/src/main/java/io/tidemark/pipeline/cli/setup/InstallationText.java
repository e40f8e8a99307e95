package io.tidemark.pipeline.cli.setup;

import io.tidemark.pipeline.base.config.EffectiveConfiguration;
import io.tidemark.pipeline.base.config.ProxySettings;
import io.tidemark.pipeline.base.config.RepositoryPlace;
import io.tidemark.pipeline.cli.command.CommandContext;
import io.tidemark.pipeline.setup.NewInstallation;
import io.tidemark.pipeline.setup.keys.RecoveryKeySource;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** The part of the plan of {@code setup} that only a new configuration has. */
record InstallationText(CommandContext context) {
    void print(NewInstallation installation, RecoveryKeySource recovery) {
        line("repository key", installation.repositoryKey().described());
        line("recovery key", recovery.described());
        context.configuration().repositories().values().stream()
                .filter(one ->
                        one.place() instanceof RepositoryPlace.Directory place && isOnTheServersDisk(place.directory()))
                .forEach(
                        one -> line(
                                "WARNING",
                                "the repository is on the file system of the data directory, and would be lost with it: choose another disk, or add a second repository"));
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

    private boolean isOnTheServersDisk(Path repository) {
        Path existing = repository;
        while (Files.notExists(existing) && existing.getParent() != null) {
            existing = existing.getParent();
        }
        try {
            Path data = context.cluster().dataDirectory();
            return data != null
                    && Files.getAttribute(data, "unix:dev").equals(Files.getAttribute(existing, "unix:dev"));
        } catch (IOException unknown) {
            return false;
        }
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
