package io.tidemark.pipeline.base.config.reading;

import io.tidemark.kmip.text.SavedText;
import io.tidemark.pipeline.base.config.Configuration;
import io.tidemark.pipeline.base.config.EffectiveConfiguration;
import io.tidemark.pipeline.base.config.HostFiles;
import io.tidemark.pipeline.base.config.SettingOrigin;
import io.tidemark.pipeline.base.config.Settings;
import io.tidemark.pipeline.base.config.declaration.Setting;
import io.tidemark.pipeline.base.config.declaration.SettingType;
import io.tidemark.pipeline.base.failure.UsageError;
import io.tidemark.pipeline.base.file.WholeFile;
import io.tidemark.pipeline.base.host.OwnFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Reads the configuration: first the file, then the environment, then the options. A later value replaces an earlier one of the
 * same setting. All faults are reported at once.
 */
public final class ConfigurationReader {
    private static final Path DEFAULT_FILE = HostFiles.at("/etc/tidemark/tidemark.yaml");
    /** Names no file at all, also on a host that has the default one. */
    private static final Path NO_FILE = Path.of("/dev/null");

    private static final int MOST_BYTES = 1 << 20;
    private static final String PREFIX = "TIDEMARK_";
    /** Environment variables of Tidemark that are not settings. */
    private static final List<String> OWN = List.of("TIDEMARK_CONFIG", "TIDEMARK_JAVA", "TIDEMARK_JAVA_OPTS");

    private static final String TDE_PROVIDERS = "cluster.*.tde.providers.*";

    private final Path workingDirectory;
    private final Faults faults = new Faults();
    private final List<Given> given = new ArrayList<>();
    private final List<String> remarks = new ArrayList<>();

    private ConfigurationReader(Path workingDirectory) {
        this.workingDirectory = workingDirectory;
    }

    /**
     * @param config the value of {@code --config}, or null
     * @param set the values of {@code --set}, in order
     * @param workingDirectory relative paths in these two options begin here
     * @throws UsageError with all faults
     */
    public static EffectiveConfiguration read(
            @Nullable String config, List<String> set, Map<String, String> environment, Path workingDirectory) {
        return readAgain(readFile(config, environment, workingDirectory), set, environment, workingDirectory);
    }

    /** Does the same with a file that has been read before, perhaps by another process. */
    public static EffectiveConfiguration readAgain(
            EffectiveConfiguration.Text file,
            List<String> set,
            Map<String, String> environment,
            Path workingDirectory) {
        ConfigurationReader reader = new ConfigurationReader(workingDirectory);
        if (!file.content().isEmpty()) {
            reader.given.addAll(YamlSettings.read(file.content(), file.name(), reader.faults));
        }
        reader.readEnvironment(environment);
        reader.readOptions(set);
        GivenValues values = new GivenValues(reader.given, reader.faults);
        if (reader.faults.areTooMany()) {
            throw reader.faults.exception();
        }
        Configuration configuration = Configuration.read(values);
        if (!reader.faults.isEmpty()) {
            throw reader.faults.exception();
        }
        return new EffectiveConfiguration(configuration, values.lines(), reader.remarks, file);
    }

    /** Returns the file that would be read, whether it exists or not. */
    public static Path file(@Nullable String config, Map<String, String> environment, Path workingDirectory) {
        String named = named(config, environment);
        return named.isEmpty() ? DEFAULT_FILE : workingDirectory.resolve(named);
    }

    /** Whether no file is named, and the default one exists but this user cannot read it or must not trust it. Blocks. */
    public static boolean isDefaultUnusable(@Nullable String config, Map<String, String> environment) {
        try {
            if (named(config, environment).isEmpty()) {
                var unused = readFile(null, Map.of(), DEFAULT_FILE);
            }
            return false;
        } catch (UsageError unusable) {
            return true;
        }
    }

    private static String named(@Nullable String config, Map<String, String> environment) {
        return config != null ? config : environment.getOrDefault("TIDEMARK_CONFIG", "");
    }

    /** Returns the text of the configuration file, without checking its settings. Blocks. */
    public static EffectiveConfiguration.Text readFile(
            @Nullable String config, Map<String, String> environment, Path workingDirectory) {
        String named = named(config, environment);
        try {
            Path file = file(config, environment, workingDirectory);
            if (file.equals(NO_FILE)) {
                return new EffectiveConfiguration.Text("", "");
            }
            OwnFile.of(file).requireTrusted("configuration file");
            if (Files.size(file) > MOST_BYTES) {
                throw new UsageError("configuration file " + file + " is longer than " + MOST_BYTES + " bytes");
            }
            return new EffectiveConfiguration.Text(file.toString(), SavedText.of(WholeFile.SMALL.bytes(file)));
        } catch (NoSuchFileException e) {
            if (!named.isEmpty()) {
                throw new UsageError(
                        "configuration file " + named + " does not exist",
                        "named by " + (config != null ? "--config" : "TIDEMARK_CONFIG")
                                + ". If this host has none yet, `tidemark setup` writes it",
                        e);
            }
            return new EffectiveConfiguration.Text("", "");
        } catch (InvalidPathException e) {
            throw new UsageError("the configuration file's name is not a valid path: " + e.getReason(), e);
        } catch (IOException e) {
            throw new UsageError("the configuration file cannot be read: " + e, e);
        }
    }

    /**
     * Reads variables such as {@code TIDEMARK_CLUSTER__PROD__DATA_DIRECTORY}. A variable without {@code __} sets nothing, except
     * for {@code TIDEMARK_DEFAULT_CLUSTER}; if it was probably meant for a setting, a warning says so.
     */
    private void readEnvironment(Map<String, String> environment) {
        Map<String, String> seen = new HashMap<>();
        for (String variable : new TreeSet<>(environment.keySet())) {
            if (!variable.regionMatches(/* ignoreCase= */ true, 0, PREFIX, 0, PREFIX.length())) {
                continue;
            }
            if (!variable.startsWith(PREFIX)
                    || (variable.indexOf("__") < 0 && !variable.equals(PREFIX + "DEFAULT_CLUSTER"))) {
                if (!OWN.contains(variable)) {
                    StrayVariable.remark(variable, OWN).ifPresent(remarks::add);
                }
                continue;
            }
            String words =
                    variable.substring(PREFIX.length()).toLowerCase(Locale.ROOT).replace("__", ".");
            String key = words.replace('_', '-');
            String twin = seen.put(key, variable);
            if (twin != null) {
                faults.add(SettingOrigin.environment(variable), "says the same as " + twin + ": " + key);
            }
            String value = unquoted(String.valueOf(environment.get(variable)));
            add(key, value, SettingOrigin.environment(variable));
            if (words.indexOf('_') >= 0 && Setting.fits(Setting.split(TDE_PROVIDERS), Setting.split(key))) {
                // The names of pg_tde's providers may contain underscores and hyphens, and the variable cannot tell
                // them apart. So both names are set.
                String name = words.substring(words.lastIndexOf('.') + 1);
                add(key.substring(0, key.lastIndexOf('.') + 1) + name, value, SettingOrigin.environment(variable));
            }
        }
    }

    /** Removes quotes and a carriage return around the value. Docker passes them on from a file of variables. */
    private static String unquoted(String value) {
        String line = value.endsWith("\r") ? value.substring(0, value.length() - 1) : value;
        int last = line.length() - 1;
        boolean quoted =
                last > 0 && line.charAt(0) == line.charAt(last) && (line.charAt(0) == '"' || line.charAt(0) == '\'');
        return quoted ? line.substring(1, last) : line;
    }

    private void readOptions(List<String> set) {
        for (String assignment : set) {
            int equals = assignment.indexOf('=');
            if (equals <= 0) {
                // The text is not repeated, because it may be a secret whose key was forgotten.
                faults.add(SettingOrigin.option(), "expected KEY=VALUE");
                continue;
            }
            String key = assignment.substring(0, equals);
            add(key, fromHere(key, assignment.substring(equals + 1)), SettingOrigin.option());
        }
    }

    /**
     * Makes relative paths absolute. Only options may have them: in a file or a variable, a relative path would mean another
     * place for each working directory.
     */
    private String fromHere(String key, String value) {
        boolean path = Settings.of(Setting.split(key))
                .filter(setting -> setting.type() instanceof SettingType.AbsolutePath)
                .isPresent();
        try {
            return path && !value.isEmpty() ? workingDirectory.resolve(value).toString() : value;
        } catch (InvalidPathException e) {
            return value;
        }
    }

    private void add(String key, String value, SettingOrigin origin) {
        given.add(new Given(key, value, Given.Form.VALUE, origin));
    }
}
