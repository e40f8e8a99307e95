package io.tidemark.pipeline.archive.standby;

import io.tidemark.pipeline.base.config.Configuration;
import java.util.List;
import java.util.regex.Pattern;

/**
 * The repositories that a standby's {@code restore_command} names with {@code --repository}. It asks no others, whatever the configuration says.
 *
 * @param command the setting's value
 */
public record PinnedRepositories(String command) {
    private static final Pattern OPTION = Pattern.compile(" +--repository[ =]+['\"]?([A-Za-z0-9._-]+)['\"]?");

    public List<String> names() {
        return command.contains("archive-get")
                ? OPTION.matcher(command).results().map(found -> found.group(1)).toList()
                : List.of();
    }

    /** Returns those that neither the configuration nor the command itself describes. With one of them, archive-get fetches nothing. */
    public List<String> unknownIn(Configuration configuration) {
        return names().stream()
                .filter(name -> !configuration.repositories().containsKey(name)
                        && !command.contains("repository." + name + "."))
                .toList();
    }

    public String problem(List<String> unknown) {
        return "the standby's restore_command names repository \"" + unknown.get(0)
                + "\", which the configuration does not have, so a promotion would wait for ever";
    }

    public String remedy() {
        return "on the standby: ALTER SYSTEM SET restore_command = '"
                + OPTION.matcher(command).replaceAll("").replace("'", "''") + "'; SELECT pg_catalog.pg_reload_conf();";
    }
}
