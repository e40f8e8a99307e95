package io.tidemark.pipeline.restore.config;

import io.tidemark.pipeline.repository.catalog.server.Includes;
import io.tidemark.pipeline.repository.catalog.server.Includes.Include;
import io.tidemark.pipeline.repository.catalog.server.StoredConfiguration;
import io.tidemark.pipeline.repository.catalog.server.StoredConfiguration.Member;
import io.tidemark.pipeline.repository.catalog.server.StoredConfiguration.Role;
import io.tidemark.pipeline.restore.request.ServerSetting;
import io.tidemark.pipeline.restore.settings.AutoConf;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Changes the paths in a configuration file to those of the restored server. All other bytes stay. Texts are in Latin-1.
 *
 * @param isCopy whether the origin may run on the same host
 * @param debianCopy null unless the server is a copy among Debian's clusters
 */
record AdaptedText(
        ConfigPlaces places, boolean isCopy, @Nullable DebianCopy debianCopy) {
    private static final String OFF = "# by tidemark restore, not for this server: ";

    /** @param isMissing says which includes are switched off */
    String of(Member file, Predicate<Include> isMissing) {
        if (file.role() != Role.SETTINGS && file.role() != Role.RULES) {
            return file.text();
        }
        Includes.Syntax syntax = file.role() == Role.SETTINGS ? Includes.Syntax.SETTINGS : Includes.Syntax.RULES;
        StringBuilder text = new StringBuilder(file.text());
        List<Include> includes = Includes.in(file.path(), file.text(), syntax);
        List<Include> fromNewPlace = Includes.in(places.of(file.path()), file.text(), syntax);
        for (int i = includes.size() - 1; i >= 0; i--) {
            Include include = includes.get(i);
            Path now = places.of(include.path());
            if (syntax == Includes.Syntax.SETTINGS && isMissing.test(include)) {
                text.insert(text.lastIndexOf("\n", include.start()) + 1, OFF);
            } else if (!now.equals(fromNewPlace.get(i).path())) {
                text.replace(
                        include.start(), include.end(), Includes.written(named(now, places.of(file.path())), syntax));
            }
        }
        return syntax == Includes.Syntax.RULES
                ? text.toString()
                : Stream.of(text.toString().split("\n", -1)).map(this::setting).collect(Collectors.joining("\n"));
    }

    /** A relative name stays right when the data directory is restored again elsewhere. */
    private Path named(Path included, Path file) {
        return included.startsWith(places.root()) && file.startsWith(places.root())
                ? file.resolveSibling(".").normalize().relativize(included)
                : included;
    }

    private String setting(String line) {
        String name = AutoConf.name(line);
        String value = new String(AutoConf.value(line).getBytes(StandardCharsets.ISO_8859_1), StandardCharsets.UTF_8);
        boolean isInData = places.of(places.settingsFile()).startsWith(places.root());
        boolean isNewOnDebian = places.isDebian() && places.hasMoved();
        return switch (name) {
            case "data_directory" ->
                isInData ? OFF + line : changed(line, name, value, places.root().toString());
            case "external_pid_file" ->
                isNewOnDebian
                        ? changed(
                                line,
                                name,
                                value,
                                "/var/run/postgresql/" + DebianClusters.nameOf(places.base(), "-") + ".pid")
                        : places.hasMoved() ? OFF + line : line;
            case "stats_temp_directory" -> places.hasMoved() ? OFF + line : line;
            case "cluster_name" ->
                isNewOnDebian && isCopy ? changed(line, name, value, DebianClusters.nameOf(places.base(), "/")) : line;
            case "port" -> debianCopy == null ? line : changed(line, name, value, Integer.toString(debianCopy.port()));
            default ->
                name.endsWith("_file") || name.endsWith("_dir") || name.endsWith("keyfile")
                        ? withPath(line, name, value)
                        : line;
        };
    }

    private String withPath(String line, String name, String value) {
        if (name.startsWith("include") || !value.startsWith("/") || value.indexOf('\0') >= 0) {
            return line;
        }
        Path now = places.of(Path.of(value).normalize());
        // These are the default, which stays right when the data directory moves.
        boolean isUsual = places.of(places.settingsFile()).equals(places.root().resolve(StoredConfiguration.SETTINGS))
                && now.equals(places.root()
                        .resolve(name.equals("hba_file") ? StoredConfiguration.HBA : StoredConfiguration.IDENT));
        return isUsual && places.hasMoved() ? OFF + line : changed(line, name, value, now.toString());
    }

    private static String changed(String line, String name, String value, String now) {
        return value.equals(now)
                ? line
                : new String(
                        new ServerSetting(name, now).line().getBytes(StandardCharsets.UTF_8),
                        StandardCharsets.ISO_8859_1);
    }
}
