package io.tidemark.pipeline.setup;

import io.tidemark.pipeline.base.config.EffectiveConfiguration;
import io.tidemark.pipeline.base.failure.RefusedForSafety;
import io.tidemark.pipeline.base.failure.UsageError;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The place of a repository as a person types it: a directory, or the URL of a bucket or an SFTP server.
 *
 * @param settings by their names below {@code repository.<name>}
 */
public record RepositoryAddress(String name, Map<String, String> settings) {
    private static final Pattern URL = Pattern.compile("(?i)([a-z][a-z0-9+.-]*)://([^/]*)/*(.*?)/*");

    /** Relative paths that were meant as something else: a mistyped URL, another host, or a home directory that no shell has expanded. */
    private static final Pattern MISTYPED = Pattern.compile("~|[^/]*:|[^/.]+//");

    /** The groups are the user, the host in brackets, the host without them, and the port. */
    private static final Pattern LOGIN = Pattern.compile("([^:]+)@(?:\\[([^\\]]+)]|([^:@\\[\\]]+))(?::([0-9]+))?");

    public RepositoryAddress {
        settings = Collections.unmodifiableMap(new TreeMap<>(settings));
    }

    /** @throws UsageError for a mistyped URL, or one that names no known kind of store */
    public static RepositoryAddress parse(String text, Path workingDirectory) {
        Matcher url = URL.matcher(text.strip());
        if (!url.matches()) {
            if (text.isBlank() || MISTYPED.matcher(text.strip()).lookingAt()) {
                throw unknown();
            }
            return new RepositoryAddress(
                    "local",
                    Map.of(
                            "directory",
                            workingDirectory.resolve(text).normalize().toString()));
        }
        String prefix = url.group(3).isEmpty() ? "" : url.group(3) + "/";
        return switch (url.group(1).toLowerCase(Locale.ROOT)) {
            case "s3" -> bucket("s3", "bucket", url.group(2), prefix);
            case "gs" -> bucket("gcs", "bucket", url.group(2), prefix);
            case "azure" -> bucket("azure", "container", url.group(2), prefix);
            case "sftp" -> sftp(url.group(2), url.group(3));
            default -> throw unknown();
        };
    }

    /** The text is not repeated, because a URL may hold a password. */
    private static UsageError unknown() {
        return new UsageError(
                "--repository is neither a directory nor the URL of a bucket",
                "write /backup/tidemark, s3://BUCKET/PREFIX, gs://BUCKET/PREFIX, azure://CONTAINER/PREFIX or sftp://USER@HOST/PATH;"
                        + " --endpoint names a store of your own");
    }

    private static RepositoryAddress sftp(String server, String path) {
        Matcher login = LOGIN.matcher(server);
        if (!login.matches() || path.isEmpty() || path.startsWith("~")) {
            throw new UsageError(
                    "--repository: expected sftp://USER@HOST/PATH or sftp://USER@HOST:PORT/PATH",
                    "the path begins at the top of the server's file system, and there is no password: Tidemark logs in with a key");
        }
        Map<String, String> settings = new TreeMap<>(Map.of(
                "sftp.user", login.group(1),
                "sftp.host", Objects.requireNonNullElse(login.group(2), login.group(3)),
                "sftp.path", "/" + path));
        if (login.group(4) != null) {
            settings.put("sftp.port", login.group(4));
        }
        return new RepositoryAddress("sftp", settings);
    }

    private static RepositoryAddress bucket(String kind, String word, String bucket, String prefix) {
        Map<String, String> settings = new TreeMap<>(Map.of(kind + "." + word, bucket));
        if (!prefix.isEmpty()) {
            settings.put(kind + ".prefix", prefix);
        }
        return new RepositoryAddress(kind, settings);
    }

    /** Returns the same place with one more setting of its store. */
    public RepositoryAddress with(String setting, String value) {
        if (settings.containsKey("directory")) {
            throw new UsageError("--" + setting + " is for a bucket, and --repository names a directory");
        }
        if (name.equals("sftp")) {
            throw new UsageError("--" + setting + " is for a bucket, and --repository names an SFTP server");
        }
        Map<String, String> more = new TreeMap<>(settings);
        more.put(name + "." + setting, value);
        return new RepositoryAddress(name, more);
    }

    /** Refuses to go on with a configuration file that names only other repositories. */
    public void requireIn(EffectiveConfiguration configuration, Path file) {
        if (!isIn(configuration)) {
            throw new RefusedForSafety(
                    file + " exists and has another repository, which all its clusters use",
                    "leave --repository out to continue with that one. To add a repository: docs/operate/repositories.md");
        }
    }

    /** Whether a configuration has a repository with all these settings, under any name. */
    private boolean isIn(EffectiveConfiguration configuration) {
        return configuration.configuration().repositories(List.of()).stream()
                .anyMatch(repository -> settings.entrySet().stream()
                        .allMatch(setting -> configuration.lines().stream()
                                .anyMatch(line ->
                                        line.key().equals("repository." + repository.name() + "." + setting.getKey())
                                                && line.value().equals(setting.getValue()))));
    }
}
