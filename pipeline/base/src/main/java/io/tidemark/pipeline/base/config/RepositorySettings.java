package io.tidemark.pipeline.base.config;

import io.tidemark.pipeline.base.config.declaration.Choice;
import io.tidemark.pipeline.base.config.declaration.Setting;
import io.tidemark.pipeline.base.config.declaration.Setting.Disclosure;
import io.tidemark.pipeline.base.config.declaration.SettingType;
import io.tidemark.pipeline.base.config.declaration.SettingValues;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * One repository: {@code repository.<name>}.
 *
 * @param retention replaces the rules of each cluster in this repository, if it has a rule. Its grace period does not count
 */
public record RepositorySettings(
        String name, RepositoryPlace place, Requirement requirement, RetentionRules retention) {
    static final Setting<Path> DIRECTORY = new Setting<>(
            "repository.*.directory",
            new SettingType.AbsolutePath(),
            Disclosure.OPEN,
            "A local directory as the repository. Its file system must have hard links, or a rename that replaces nothing;"
                    + " `init` creates the cluster's own"
                    + " directory in it.",
            "/var/lib/tidemark");

    static final Setting<Requirement> REQUIRED = new Setting<>(
            "repository.*.required",
            Choice.trueOrFalse(Requirement.REQUIRED, Requirement.OPTIONAL),
            "true",
            Disclosure.OPEN,
            "Whether archiving succeeds only after the file is stored durably in this repository too. A repository that is not required may"
                    + " lag behind; `info` shows this.",
            "true");

    static final List<Setting<?>> ALL = Setting.all(
            List.of(DIRECTORY, REQUIRED),
            RetentionRules.OF_REPOSITORIES,
            BucketSettings.ALL,
            AzureAndGoogleSettings.ALL,
            SftpServerSettings.ALL);

    /** Makes a repository without rules of its own. */
    public RepositorySettings(String name, RepositoryPlace place, Requirement requirement) {
        this(name, place, requirement, RetentionRules.NONE);
    }

    /** Returns whether archiving succeeds only after this repository has the file. */
    public boolean required() {
        return requirement == Requirement.REQUIRED;
    }

    static Optional<RepositorySettings> read(SettingValues values, String name) {
        Optional<Path> directory = values.value(DIRECTORY, name);
        Requirement requirement = values.required(REQUIRED, name);
        RetentionRules retention = RetentionRules.readOfRepository(values, name);
        String group = "repository." + name;
        List<String> kinds = new ArrayList<>();
        for (String kind : List.of("s3", "azure", "gcs", "sftp")) {
            if (!values.keysFrom(group + "." + kind).isEmpty()) {
                kinds.add(kind);
            }
        }
        if (kinds.isEmpty()) {
            if (directory.isEmpty()) {
                values.missing(DIRECTORY.key(name), group);
            }
            return directory.map(
                    path -> new RepositorySettings(name, new RepositoryPlace.Directory(path), requirement, retention));
        }
        if (directory.isPresent() || kinds.size() > 1) {
            values.fault(
                    group,
                    group + ": expected either " + (directory.isPresent() ? "directory or " : "")
                            + String.join(" or ", kinds));
            return Optional.empty();
        }
        Optional<RepositoryPlace> found = switch (kinds.get(0)) {
            case "azure" -> new AzureAndGoogleSettings(values, name).azure();
            case "gcs" -> new AzureAndGoogleSettings(values, name).google();
            case "sftp" -> SftpServerSettings.read(values, name);
            default -> BucketSettings.read(values, name);
        };
        return found.map(place -> new RepositorySettings(name, place, requirement, retention));
    }
}
