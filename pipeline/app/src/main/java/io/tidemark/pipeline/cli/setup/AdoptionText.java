package io.tidemark.pipeline.cli.setup;

import io.tidemark.pipeline.base.config.EffectiveConfiguration;
import io.tidemark.pipeline.restore.saved.NewestSettings;
import io.tidemark.pipeline.setup.adoption.AdoptedInstallation;
import io.tidemark.pipeline.setup.adoption.AdoptionSources;
import io.tidemark.pipeline.setup.keys.RepositoryKeyPlace;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.regex.Pattern;

/**
 * What {@code setup --adopt} prints.
 *
 * @param line prints a label and a text
 */
record AdoptionText(AdoptionSources from, NewestSettings newest, BiConsumer<String, String> line) {
    /** The kinds of protection, each with the settings that switch it on. */
    private static final List<Map.Entry<String, String>> PROTECTION = List.of(
            Map.entry(
                    "retention rules, so no backup expires", "(cluster|repository)\\.[^.]+\\.retention\\.(?!grace).*"),
            Map.entry("streaming of WAL", "cluster\\.[^.]+\\.receive\\..*"),
            Map.entry("notifications", "notify\\.(webhook|program|heartbeat)"),
            Map.entry("scheduled rehearsals", "cluster\\.[^.]+\\.rehearse\\.schedule"),
            Map.entry("scheduled verification", "cluster\\.[^.]+\\.verify\\.schedule"));

    /** @param all the installation that takes everything that is offered */
    void plan(AdoptedInstallation all) {
        line.accept(
                "configuration",
                from.file()
                        + (from.keepsFile() || !Files.exists(from.file())
                                ? ""
                                : " is written anew, with its present settings")
                        + ", for cluster " + from.cluster());
        all.repositoryKey()
                .ifPresent(key -> line.accept(
                        "repository key",
                        key.described()
                                + (key instanceof RepositoryKeyPlace.InFile inFile && !Files.exists(inFile.file())
                                        ? " is new, and takes the place of the lost host's key"
                                        : "")));
        all.credentialFiles().forEach(file -> line.accept("credentials", file + ", from the environment"));
        newest.passedOver().forEach(sentence -> line.accept("WARNING", sentence));
        if (newest.hasSettings()) {
            line.accept(
                    "saved settings",
                    "of backup " + newest.backup().label() + ", taken by "
                            + newest.backup().node());
            list(all.harmless());
        } else {
            line.accept("saved settings", "none: an older Tidemark has taken the backups");
        }
        if (needsTrust(all)) {
            line.accept(
                    "to confirm",
                    "programs, SQL, addresses and files. Any node of the cluster could have forged them:");
            list(all.sensitive());
            from.otherRecoveryKeys().forEach(key -> line.accept("", "recovery key " + key.id() + " stays a recipient"));
        }
        missing(all);
    }

    boolean needsTrust(AdoptedInstallation all) {
        return !all.sensitive().isEmpty() || !from.otherRecoveryKeys().isEmpty();
    }

    private void list(Map<String, String> settings) {
        settings.forEach((key, value) -> (key + ": " + value.replace('\t', ' ').replace("\n", "\n  | "))
                .lines()
                .forEach(text -> line.accept("", text)));
    }

    private void missing(AdoptedInstallation installation) {
        installation.missing().forEach((key, name) -> line.accept("missing", name + ", for " + key));
    }

    /**
     * Names what the lost host had, or may have had, and this one lacks.
     *
     * @param all the installation that takes everything that is offered
     */
    void lacks(AdoptedInstallation taken, AdoptedInstallation all, EffectiveConfiguration result) {
        missing(taken);
        List<String> declined = new ArrayList<>(all.harmless().keySet());
        declined.addAll(all.sensitive().keySet());
        declined.removeIf(
                key -> taken.harmless().containsKey(key) || taken.sensitive().containsKey(key));
        notAdopted("as you have chosen", declined);
        notAdopted("because this version cannot use them", taken.unusable());
        notAdopted(
                "because they may have had a secret or were too long, and were not saved",
                newest.settings().withheld().stream()
                        .filter(key -> !isSet(result, Pattern.quote(key)))
                        .toList());
        if (!newest.hasSettings()) {
            line.accept(
                    "WARNING",
                    "the lost host's settings are not known, and it may have had more repositories. This host has no");
            PROTECTION.stream()
                    .filter(kind -> !isSet(result, kind.getValue()))
                    .forEach(kind -> line.accept("", "- " + kind.getKey()));
            line.accept("", "To add a setting, run this command again with --set KEY=VALUE");
        }
    }

    private boolean isSet(EffectiveConfiguration result, String keys) {
        return result.lines().stream()
                .filter(one ->
                        !one.key().startsWith("cluster.") || one.key().startsWith("cluster." + from.cluster() + "."))
                .anyMatch(one -> one.origin().isGiven() && one.key().matches(keys));
    }

    private void notAdopted(String why, List<String> keys) {
        if (!keys.isEmpty()) {
            line.accept("not adopted", why + ": " + String.join(", ", keys));
        }
    }
}
