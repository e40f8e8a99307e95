package io.tidemark.pipeline.restore.plan;

import io.tidemark.pipeline.catalog.layout.BackupLabel;
import io.tidemark.pipeline.catalog.text.TargetTime;
import io.tidemark.pipeline.hint.ShownCommand;
import io.tidemark.pipeline.restore.request.ConfigChoice;
import io.tidemark.pipeline.restore.request.Destination;
import io.tidemark.pipeline.restore.request.KeyChoice;
import io.tidemark.pipeline.restore.request.RecoveryGoal;
import io.tidemark.pipeline.restore.request.RecoveryTarget;
import io.tidemark.pipeline.restore.request.RestoreRequest;
import io.tidemark.pipeline.restore.request.Standby;
import io.tidemark.pipeline.restore.server.RestoreCommandLine;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;

/** Returns the command for the same restore from another backup, or with other keys. The user can type it. */
final class SameCommand {
    private SameCommand() {}

    /**
     * @param configuration the options that lead to the configuration. The values of {@code --set} are not shown, because they
     *     may hold a secret
     */
    static String from(BackupLabel backup, RestoreRequest request, List<String> configuration) {
        List<String> shown = new ArrayList<>();
        for (int i = 0; i + 1 < configuration.size(); i += 2) {
            if (!configuration.get(i).equals("--set")) {
                shown.addAll(configuration.subList(i, i + 2));
            }
        }
        return of(request.withBackup(backup), shown);
    }

    /** @param configuration the options that lead to the configuration, each with its value */
    static String of(RestoreRequest request, List<String> configuration) {
        List<String> words = new ArrayList<>();
        for (int i = 0; i + 1 < configuration.size(); i += 2) {
            if (!configuration.get(i).equals(RestoreCommandLine.AS_OF)) {
                words.addAll(configuration.subList(i, i + 2));
            }
        }
        words.addAll(
                List.of("restore", "--to", request.destination().directory().toString()));
        if (request.goal().backup() != null) {
            words.addAll(List.of("--backup", request.goal().backup().toString()));
        }
        int asOf = configuration.indexOf(RestoreCommandLine.AS_OF);
        if (asOf >= 0) {
            words.addAll(configuration.subList(asOf, asOf + 2));
        }
        words.addAll(target(request));
        words.addAll(timeline(request));
        if (request.goal().system() != null) {
            words.addAll(List.of("--system-identifier", request.goal().system().toString()));
        }
        RecoveryTarget atLeast = request.goal().atLeast();
        if (atLeast != null) {
            words.addAll(List.of("--at-least", value(atLeast)));
        }
        if (request.destination().standby() != null) {
            words.addAll(standby(request.destination().standby()));
        } else if (request.destination().lineage() == Destination.Lineage.SAME_CLUSTER) {
            words.add("--same-cluster");
        }
        switch (request.destination().onto()) {
            case NOTHING -> {}
            case STOPPED_CLUSTER -> words.add("--delta");
            case RENAMED_CLUSTER -> words.add("--in-place");
        }
        request.destination()
                .locations()
                .forEach((old, now) -> words.addAll(List.of("--tablespace-map", old + "=" + now)));
        request.goal().databases().forEach(name -> words.addAll(List.of("--database", name)));
        request.goal().branches().forEach(branch -> words.addAll(List.of("--branch", branch.toString())));
        words.addAll(keys(request.destination().keys()));
        ConfigChoice config = request.destination().config();
        if (config.isWanted()) {
            words.add("--with-config");
        }
        if (config.directory() != null) {
            words.addAll(List.of("--config-dir", config.directory().toString()));
        }
        if (request.destination().old().walFrom() != null) {
            words.addAll(
                    List.of("--wal-from", request.destination().old().walFrom().toString()));
        }
        request.destination().old().consents().stream().sorted().forEach(consent -> words.add(consent.toString()));
        return new ShownCommand(words).line();
    }

    private static List<String> standby(Standby standby) {
        List<String> words = new ArrayList<>(List.of("--standby"));
        if (!standby.primary().isEmpty()) {
            words.addAll(List.of("--primary", standby.primary()));
        }
        if (!standby.slot().isEmpty()) {
            words.addAll(List.of("--slot", standby.slot()));
        }
        return words;
    }

    private static List<String> target(RestoreRequest request) {
        List<String> words = new ArrayList<>();
        RecoveryTarget target = request.goal().target();
        if (target.kind() == RecoveryTarget.Kind.LATEST) {
            return words;
        }
        words.add("--" + target.kind());
        if (target.kind() != RecoveryTarget.Kind.IMMEDIATE) {
            words.add(value(target));
        }
        if (request.goal().inclusion() == RecoveryGoal.Inclusion.EXCLUSIVE) {
            words.add("--exclusive");
        }
        if (request.destination().action() != Destination.Action.PROMOTE) {
            words.addAll(List.of("--action", request.destination().action().toString()));
        }
        return words;
    }

    private static String value(RecoveryTarget target) {
        return target instanceof RecoveryTarget.Time time
                ? TargetTime.setting(time.time()).replace("\"", "")
                : target.settings().get(0).value();
    }

    private static List<String> timeline(RestoreRequest request) {
        if (request.goal().timeline() != null) {
            return List.of("--timeline", Long.toString(request.goal().timeline().number()));
        }
        return switch (request.goal().follow()) {
            case TARGET, CHOSEN -> List.of();
            case LATEST -> List.of("--timeline", "latest");
            case CURRENT -> List.of("--timeline", "current");
        };
    }

    private static List<String> keys(KeyChoice keys) {
        List<String> words = new ArrayList<>();
        if (keys.principalKey() != null) {
            words.addAll(List.of("--principal-key", keys.principalKey().toString()));
        }
        new TreeMap<>(keys.ofDatabases())
                .forEach((database, key) -> words.addAll(List.of("--principal-key", database + "=" + key)));
        if (keys.internalKeys() != null) {
            words.add("--new-internal-keys");
        }
        if (keys.cipher() != null) {
            words.addAll(List.of("--cipher", keys.cipher().toString()));
        }
        if (keys.origins().contains(KeyChoice.Origins.AT_STAND_INS)) {
            words.add("--change-providers");
        }
        if (keys.origins().contains(KeyChoice.Origins.MAY_BE_MISSING)) {
            words.add("--allow-missing-keys");
        }
        if (keys.wal() == KeyChoice.Wal.PLAIN) {
            words.add("--plain-wal");
        }
        return words;
    }
}
