package io.tidemark.pipeline.tools.migration;

import io.tidemark.kmip.text.SavedText;
import io.tidemark.pipeline.base.failure.SystemWords;
import io.tidemark.pipeline.base.failure.UsageError;
import io.tidemark.pipeline.base.host.ShellLine;
import io.tidemark.pipeline.postgres.startup.ServerConfiguration;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Reads the settings from all files that the user named, and sorts them by the tool to which they belong. Recognises each file
 * by its content, and also reads the files that it includes. Blocks.
 */
final class FoundSettings {
    private static final int MOST_BYTES = 1 << 20;
    private static final Pattern VARIABLE = Pattern.compile("[A-Z][A-Z0-9_]*");

    private static final Pattern OF_PGBACKREST = Pattern.compile(
            "((pg|db|repo|backup|retention)[0-9]*|archive|log|process|compress|spool|start|stop)-[a-z0-9-]+");
    private static final Pattern FILE_OF_WAL_G = Pattern.compile(".*(\\.json|wal-?g[^/]*\\.ya?ml)");
    private static final String PGBACKREST = "PGBACKREST_";

    /** A configuration of PostgreSQL contains at least one of these. */
    private static final Set<String> OF_POSTGRESQL = Set.of(
            "archive_command",
            "archive_mode",
            "data_directory",
            "listen_addresses",
            "max_connections",
            "max_wal_size",
            "port",
            "restore_command",
            "shared_buffers",
            "unix_socket_directories",
            "wal_level");

    private static final String AUTO_CONF = "postgresql.auto.conf";

    private final Map<Tool, List<ToolSetting>> settings = new EnumMap<>(Tool.class);
    private final Set<Path> known = new HashSet<>();
    private final Set<SettingPlace> inCommands = new HashSet<>();

    /** The files of ALTER SYSTEM that belong to a named configuration, but cannot be read here. */
    private final Set<Path> unread = new LinkedHashSet<>();

    private FoundSettings() {}

    /**
     * @param environment variables of this process, because the tools read their settings from there too
     * @throws UsageError if a file cannot be read, or belongs to none of the tools
     */
    static FoundSettings read(List<Path> files, Map<String, String> environment) {
        FoundSettings found = new FoundSettings();
        files.forEach(found::add);
        found.addAlterSystem();
        List<ToolSetting> variables = new ArrayList<>();
        new TreeMap<>(environment)
                .forEach((name, value) -> variables.add(new ToolSetting(SettingPlace.ENVIRONMENT, "", name, value)));
        // WAL-G shares variables such as PGUSER and AWS_REGION with other programs. They count only if there are also
        // variables of WAL-G itself, or if Barman writes to a cloud.
        boolean areRead = variables.stream().anyMatch(WalGSigns::isOwn)
                || found.settings.containsKey(Tool.BARMAN_CLOUD)
                || found.of(Tool.BARMAN).stream().anyMatch(BarmanTranslation::isInACloud);
        variables.stream()
                .filter(one -> areRead || one.name().startsWith(PGBACKREST))
                .forEach(found::variable);
        return found;
    }

    /**
     * Returns the settings with the weakest first: those of WAL-G's own file, of other files, of the environment, and of
     * archive_command.
     */
    List<ToolSetting> of(Tool tool) {
        List<ToolSetting> all = new ArrayList<>(settings.getOrDefault(tool, List.of()));
        if (tool == Tool.WAL_G || tool == Tool.PGBACKREST) {
            all.sort(Comparator.comparingInt(this::strength));
        } else if (tool == Tool.POSTGRESQL) {
            all.sort(Comparator.comparing(one -> one.section().endsWith(AUTO_CONF)));
        }
        return all;
    }

    /** Reads {@code postgresql.auto.conf} unasked, because its settings win over those of {@code postgresql.conf}. */
    private void addAlterSystem() {
        List<ToolSetting> server = of(Tool.POSTGRESQL);
        if (server.isEmpty() || server.get(server.size() - 1).section().endsWith(AUTO_CONF)) {
            return;
        }
        Optional<Path> elsewhere =
                new SettingList(server).take("data_directory").map(one -> Path.of(one.value(), AUTO_CONF));
        Path file = elsewhere.orElse(Path.of(server.get(0).section()).resolveSibling(AUTO_CONF));
        if (Files.isReadable(file)) {
            var unused = isKnown(file);
        } else if (!Files.notExists(file)
                || (elsewhere.isPresent()
                        && server.stream().noneMatch(one -> one.name().equals("archive_command")))) {
            unread.add(file);
        }
    }

    Set<Path> unread() {
        return unread;
    }

    private int strength(ToolSetting setting) {
        if (inCommands.contains(setting.place())) {
            return 2;
        }
        return FILE_OF_WAL_G.matcher(setting.place().file()).matches() ? 0 : 1;
    }

    private void add(Path file) {
        if (!isKnown(file)) {
            throw new UsageError(
                    file + " is not a configuration of pgBackRest, WAL-G, Barman, PostgreSQL or Patroni",
                    "name a pgbackrest.conf, a file with WALG_… variables, a barman.conf, a postgresql.conf or a patroni.yml");
        }
    }

    /** Reads a file or directory, and returns whether it belongs to one of the tools. */
    private boolean isKnown(Path file) {
        try {
            if (!known.add(file.toRealPath())) {
                return true;
            }
            return Files.isDirectory(file) ? directory(file) : file(file, bytes(file));
        } catch (IOException e) {
            throw new UsageError(file + " cannot be read: " + SystemWords.of(e), e);
        }
    }

    private static byte[] bytes(Path file) throws IOException {
        try (InputStream in = Files.newInputStream(file)) {
            byte[] bytes = in.readNBytes(MOST_BYTES + 1);
            if (bytes.length > MOST_BYTES) {
                throw new UsageError(file + " is longer than " + MOST_BYTES + " bytes, so it is not a configuration");
            }
            return bytes;
        }
    }

    /**
     * Reads a directory. It has either one file for each variable, as for {@code envdir} or in a Kubernetes secret, or
     * configuration files.
     */
    private boolean directory(Path directory) throws IOException {
        List<Path> files = filesIn(directory);
        List<Path> variables = files.stream()
                .filter(file -> VARIABLE.matcher(file.getFileName().toString()).matches())
                .toList();
        for (Path file : variables) {
            String value =
                    SavedText.of(bytes(file)).lines().findFirst().orElse("").stripTrailing();
            SettingPlace place = new SettingPlace(file.toString(), 0, SettingPlace.Form.WHOLE_FILE);
            variable(new ToolSetting(place, "", file.getFileName().toString(), value));
        }
        return !variables.isEmpty() || include(directory);
    }

    private static List<Path> filesIn(Path directory) throws IOException {
        try (Stream<Path> files = Files.list(directory)) {
            return files.filter(Files::isRegularFile).sorted().toList();
        }
    }

    private boolean file(Path file, byte[] bytes) throws IOException {
        String text = SavedText.of(bytes);
        SettingPlace.Form form = !SavedText.charset(bytes).equals(StandardCharsets.UTF_8)
                ? SettingPlace.Form.HIDDEN
                : text.contains("\r\n") ? SettingPlace.Form.WORD_IN_LINE : SettingPlace.Form.REST_OF_LINE;
        if (text.lines().map(String::strip).allMatch(IniText::isNothing)) {
            return true;
        }
        WalGSigns.deletions(text, file).forEach(line -> put(Tool.WAL_G, line));
        return !text.stripLeading().startsWith("{") && IniText.is(text)
                ? ini(file, IniText.read(text, file, form))
                : variables(VariableText.read(text, file, form))
                        || server(file)
                        || yaml(YamlText.read(text, file, form))
                        || script(text, file, form);
    }

    /** Reads a script or crontab that calls barman-cloud, or a file with the variables for its credentials. */
    private boolean script(String text, Path file, SettingPlace.Form form) {
        List<ToolSetting> variables = VariableText.read(text, file, form);
        List<ToolSetting> calls = BarmanCloudCall.lines(text, file, form);
        if (calls.isEmpty() && variables.stream().noneMatch(one -> one.name().matches("(AWS|AZURE|GOOGLE)_.*"))) {
            return false;
        }
        variables.forEach(this::variable);
        calls.forEach(call -> inCommand(call.place(), call.value()));
        return true;
    }

    private boolean variables(List<ToolSetting> variables) {
        boolean ours = variables.stream().anyMatch(one -> one.name().startsWith(PGBACKREST) || WalGSigns.isOwn(one));
        if (ours) {
            variables.forEach(this::variable);
        }
        return ours;
    }

    private void variable(ToolSetting variable) {
        if (variable.name().startsWith(PGBACKREST)) {
            String option = variable.name().substring(PGBACKREST.length()).toLowerCase(Locale.ROOT);
            put(Tool.PGBACKREST, variable.named(option.replace('_', '-')));
        } else if (WalGSigns.mayMatter(variable)
                || VARIABLE.matcher(variable.name()).matches()
                        && FILE_OF_WAL_G.matcher(variable.place().file()).matches()) {
            put(Tool.WAL_G, variable);
        }
    }

    private void put(Tool tool, ToolSetting setting) {
        if (setting.value().indexOf(SavedText.REPLACED) >= 0) {
            throw new UsageError(
                    setting.place() + ": " + setting.name() + " has bytes that are not UTF-8",
                    "import a copy that is saved as UTF-8, for example with iconv");
        }
        settings.computeIfAbsent(tool, none -> new ArrayList<>()).add(setting);
    }

    private boolean server(Path file) throws IOException {
        List<ServerConfiguration.Entry> entries = ServerConfiguration.read(file).entries();
        if (entries.stream().noneMatch(entry -> OF_POSTGRESQL.contains(entry.name()))) {
            return false;
        }
        for (ServerConfiguration.Entry entry : entries) {
            int colon = entry.where().lastIndexOf(':');
            SettingPlace place = new SettingPlace(
                    entry.where().substring(0, colon),
                    Integer.parseInt(entry.where().substring(colon + 1)),
                    SettingPlace.Form.WORD_IN_LINE);
            put(Tool.POSTGRESQL, new ToolSetting(place, file.toString(), entry.name(), entry.value()));
            if (entry.name().equals("archive_command")) {
                inCommand(place, entry.value());
            }
        }
        return true;
    }

    private void inCommand(SettingPlace place, String command) {
        inCommands.add(place);
        ToolSetting line = new ToolSetting(place, "", "", command);
        if (!BarmanCloudCall.in(line).isEmpty()) {
            put(Tool.BARMAN_CLOUD, line);
        }
        for (String assignment : CallingCommand.of(command).assignments()) {
            int equals = assignment.indexOf('=');
            String name = assignment.substring(0, equals);
            ToolSetting setting = new ToolSetting(place, "", name, assignment.substring(equals + 1));
            if (name.startsWith("--")) {
                put(Tool.PGBACKREST, setting.named(name.substring(2)));
            } else {
                variable(setting);
            }
        }
    }

    private boolean yaml(YamlText text) {
        boolean ours = yaml(text.settings());
        text.end().filter(end -> ours).ifPresent(end -> {
            throw new UsageError(
                    end + ": the file is not valid YAML from here on", "check this line and the one before it");
        });
        return ours;
    }

    private boolean yaml(List<ToolSetting> values) {
        List<ToolSetting> variables = new ArrayList<>();
        for (ToolSetting value : values) {
            int equals = value.value().indexOf('=');
            boolean item = value.name().isEmpty() && equals > 0;
            variables.add(
                    item
                            ? new ToolSetting(
                                    value.place(),
                                    "",
                                    value.value().substring(0, equals),
                                    value.value().substring(equals + 1))
                            : value);
        }
        if (variables(variables)) {
            return true;
        }
        boolean patroni = values.stream()
                .anyMatch(value -> value.section().startsWith("postgresql")
                        || value.section().startsWith("bootstrap.dcs"));
        if (patroni) {
            for (ToolSetting value : values) {
                put(Tool.PATRONI, value);
                if (value.name().equals("archive_command")) {
                    inCommand(value.place(), value.value());
                }
            }
        }
        return patroni;
    }

    private boolean ini(Path file, List<ToolSetting> values) throws IOException {
        Tool tool = values.stream().anyMatch(value -> value.section().equals("Service"))
                ? Tool.WAL_G
                : values.stream()
                                .anyMatch(value ->
                                        OF_PGBACKREST.matcher(value.name()).matches())
                        ? Tool.PGBACKREST
                        : values.stream().anyMatch(FoundSettings::isOfBarman) ? Tool.BARMAN : null;
        if (tool == null) {
            return false;
        }
        if (tool == Tool.WAL_G) {
            unit(values);
            return true;
        }
        values.forEach(value -> put(tool, value));
        if (tool == Tool.PGBACKREST) {
            includedByPgBackRest(file);
        } else {
            for (ToolSetting value : values) {
                if (value.name().equals("configuration_files_directory")) {
                    include(path(value.value()).map(file::resolveSibling).orElse(file));
                }
            }
        }
        return true;
    }

    private static boolean isOfBarman(ToolSetting value) {
        return value.section().equals("barman")
                || Set.of("conninfo", "backup_method", "ssh_command", "streaming_conninfo", "retention_policy")
                        .contains(value.name().toLowerCase(Locale.ROOT));
    }

    /** Reads a systemd unit, which sets variables or names files that do. */
    private void unit(List<ToolSetting> values) {
        for (ToolSetting value : values) {
            if (value.name().equals("Environment")) {
                for (String word : ShellLine.parse(value.value()).words()) {
                    int equals = word.indexOf('=');
                    if (equals > 0) {
                        variable(new ToolSetting(
                                value.place(), "", word.substring(0, equals), word.substring(equals + 1)));
                    }
                }
            } else if (value.name().equals("EnvironmentFile")) {
                // A hyphen before the name means that the file may be missing.
                path(value.value().replaceFirst("^-", "")).filter(Files::exists).ifPresent(this::add);
            }
        }
    }

    /**
     * Reads the files in {@code conf.d} beside the main file. For {@code /etc/pgbackrest.conf}, that directory is {@code
     * /etc/pgbackrest/conf.d}.
     */
    private void includedByPgBackRest(Path file) throws IOException {
        Path directory = file.toAbsolutePath().getParent();
        if (directory != null) {
            include(directory.endsWith("etc") ? directory.resolve("pgbackrest/conf.d") : directory.resolve("conf.d"));
        }
    }

    /** Reads the {@code .conf} files in a directory, and returns whether any belongs to one of the tools. */
    private boolean include(Path directory) throws IOException {
        boolean found = false;
        for (Path file : Files.isDirectory(directory) ? filesIn(directory) : List.<Path>of()) {
            found |= file.toString().endsWith(".conf") && isKnown(file);
        }
        return found;
    }

    private static Optional<Path> path(String text) {
        try {
            return Optional.of(Path.of(text));
        } catch (InvalidPathException refused) {
            return Optional.empty();
        }
    }
}
