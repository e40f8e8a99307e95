package io.tidemark.pipeline.restore.config;

import static java.util.Objects.requireNonNull;

import io.tidemark.pipeline.base.event.Plural;
import io.tidemark.pipeline.base.failure.RefusedForSafety;
import io.tidemark.pipeline.base.failure.UsageError;
import io.tidemark.pipeline.postgres.startup.ServerConfiguration;
import io.tidemark.pipeline.repository.catalog.manifest.FileMode;
import io.tidemark.pipeline.repository.catalog.server.Includes;
import io.tidemark.pipeline.repository.catalog.server.Includes.Include;
import io.tidemark.pipeline.repository.catalog.server.StoredConfiguration;
import io.tidemark.pipeline.repository.catalog.server.StoredConfiguration.Member;
import io.tidemark.pipeline.repository.catalog.server.StoredConfiguration.Role;
import io.tidemark.pipeline.restore.files.ManifestSurvey;
import io.tidemark.pipeline.restore.request.Destination;
import io.tidemark.pipeline.restore.request.ServerSetting;
import io.tidemark.pipeline.restore.settings.AutoConf;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Decides which configuration files a restore writes, and finds out what the restored server will read. One use. Blocks. */
public final class ConfigurationPlanner {
    private static final int DEEPEST = 10;
    private static final Map<String, String> TLS_FILES =
            Map.of("ssl_cert_file", "server.crt", "ssl_key_file", "server.key", "ssl_ca_file", "", "ssl_crl_file", "");

    private final Destination destination;
    private final Path root;
    private final ManifestSurvey survey;
    private final List<String> notes = new ArrayList<>();

    /** @param root the data directory */
    public ConfigurationPlanner(Destination destination, Path root, ManifestSurvey survey) {
        this.destination = destination;
        this.root = root;
        this.survey = survey;
    }

    /**
     * @param stored null if the backup has no such file
     * @param inBackup the text of {@code postgresql.conf} in the backup's data directory; null if there is none
     * @param autoConf the same for {@code postgresql.auto.conf}
     */
    public ConfigurationPlan plan(@Nullable StoredConfiguration stored, @Nullable String inBackup, String autoConf)
            throws IOException {
        boolean isWanted = destination.config().isWanted();
        StoredConfiguration known = stored != null || inBackup == null ? stored : ofDataDirectory(inBackup);
        if (known == null
                || known.file(requireNonNull(known.main().get(StoredConfiguration.SETTINGS)))
                        .isEmpty()) {
            if (isWanted && !destination.isScratch() && inBackup == null) {
                throw new RefusedForSafety(
                        "--with-config: backup " + survey.header().label() + " has no postgresql.conf",
                        "it is of an earlier Tidemark, or could not read the file. Name a later one with --backup, or leave --with-config out");
            }
            return ConfigurationPlan.none(root);
        }
        return isWanted ? writing(known, autoConf) : withoutWriting(known);
    }

    private ConfigurationPlan writing(StoredConfiguration known, String autoConf) throws IOException {
        ConfigPlaces places = ConfigPlaces.choose(
                known, destination, root, survey.header().cluster().postgres(), survey::isAtTop);
        Predicate<Include> isMissing = include -> isMissing(known, include);
        boolean isCopy = destination.lineage() == Destination.Lineage.COPY;
        String origins = flat(known, places.settingsFile(), Member::text, 0);
        DebianCopy copy = isCopy && places.makesDebianCluster()
                ? DebianCopy.of(places, new DebianClusters(destination.config().debian()), port(origins, autoConf))
                : null;
        AdaptedText adapted = new AdaptedText(places, isCopy, copy);
        SortedMap<Path, Member> files = new TreeMap<>();
        for (Member file : known.files()) {
            String text = adapted.of(file, isMissing.and(any -> destination.isScratch()));
            if ((!file.isInBackup() || !text.equals(file.text()))
                    && (file.role() == Role.SETTINGS || !destination.isScratch())) {
                files.put(
                        places.of(file.path()),
                        new Member(places.of(file.path()), file.role(), file.mode(), text, file.isInBackup()));
            }
        }
        SortedSet<Path> directories = known.directories().stream()
                .filter(directory -> !directory.startsWith(known.dataDirectory()))
                .map(places::of)
                .collect(Collectors.toCollection(TreeSet::new));
        String settings = flat(known, places.settingsFile(), file -> adapted.of(file, isMissing), 0);
        if (copy != null) {
            notes.add(copy.complete(files, settings));
        }
        requirePossible(files.values(), places.base());
        noteMissing(known, isMissing, "");
        noteTls(List.of(settings, autoConf), files.keySet());
        if (!files.isEmpty()) {
            notes.add(
                    0,
                    "the configuration comes back as " + places.of(places.settingsFile()) + ", with "
                            + Plural.of(files.size(), "file")
                            + (places.hasMoved() ? " in which paths are changed for this server" : ""));
        }
        known.files().stream()
                .filter(file ->
                        file.role() == Role.LISTED && !places.of(file.path()).equals(file.path()) && !file.isInBackup())
                .forEach(file -> notes.add(file.path() + " comes back as " + places.of(file.path())));
        boolean isNew =
                known.file(places.settingsFile()).filter(Member::isInBackup).isEmpty();
        return new ConfigurationPlan(
                places.base(),
                files,
                directories,
                settings,
                isNew ? places.of(places.settingsFile()) : null,
                notes,
                places.makesDebianCluster() ? debian(copy, settings, autoConf) : null,
                PresentConfiguration.NONE);
    }

    /** Returns null if {@code pg_ctlcluster} cannot find the data directory. */
    private static ConfigurationPlan.@Nullable Debian debian(
            @Nullable DebianCopy copy, String settings, String autoConf) {
        if (AutoConf.line("data_directory", List.of(settings)).isEmpty()) {
            return null;
        }
        if (copy == null) {
            return new ConfigurationPlan.Debian(port(settings, autoConf), List.of());
        }
        return new ConfigurationPlan.Debian(
                copy.port(),
                AutoConf.line("port", List.of(autoConf)).isPresent()
                        ? List.of(new ServerSetting("port", Integer.toString(copy.port())))
                        : List.of());
    }

    private static int port(String settings, String autoConf) {
        return AutoConf.line("port", List.of(settings, autoConf))
                .map(AutoConf::value)
                .flatMap(DebianClusters::port)
                .orElse(DebianClusters.USUAL_PORT);
    }

    /** Returns the origin's {@code postgresql.conf} with all that it includes, whether or not the restored server gets these files. */
    public static String ofOrigin(StoredConfiguration stored) {
        return flat(stored, requireNonNull(stored.main().get(StoredConfiguration.SETTINGS)), Member::text, 0);
    }

    /** Stands in for the stored configuration, in a backup that has only the files in its data directory. */
    private StoredConfiguration ofDataDirectory(String text) {
        Path file = root.resolve(StoredConfiguration.SETTINGS);
        return new StoredConfiguration(
                root,
                Map.of(StoredConfiguration.SETTINGS, file),
                List.of(new Member(file, Role.SETTINGS, new FileMode(0600), text, /* isInBackup= */ true)),
                List.of());
    }

    /** The server reads the files in its data directory, and what these include on this host. */
    private ConfigurationPlan withoutWriting(StoredConfiguration known) {
        Path first = requireNonNull(known.main().get(StoredConfiguration.SETTINGS));
        if (known.file(first).filter(Member::isInBackup).isEmpty()) {
            return ConfigurationPlan.none(root);
        }
        StoredConfiguration restored = new StoredConfiguration(
                known.dataDirectory(),
                known.main(),
                known.files().stream()
                        .filter(file -> file.isInBackup() || Files.exists(file.path()))
                        .toList(),
                List.of());
        noteMissing(
                restored,
                include -> isMissing(restored, include),
                known.files().size() > restored.files().size() ? ", or restore with --with-config" : "");
        return new ConfigurationPlan(
                root,
                new TreeMap<>(),
                new TreeSet<>(),
                flat(restored, first, Member::text, 0),
                null,
                notes,
                null,
                PresentConfiguration.NONE);
    }

    private static boolean isMissing(StoredConfiguration known, Include include) {
        return include.kind() != Includes.Kind.FILE_IF_EXISTS
                && !include.path().startsWith(known.dataDirectory())
                && known.file(include.path()).isEmpty()
                && !known.directories().contains(include.path())
                && !Files.exists(include.path());
    }

    private void noteMissing(StoredConfiguration known, Predicate<Include> isMissing, String wayOut) {
        known.files().stream()
                .filter(file -> file.role() == Role.SETTINGS || file.role() == Role.RULES)
                .flatMap(file -> Includes.in(
                        file.path(),
                        file.text(),
                        file.role() == Role.SETTINGS ? Includes.Syntax.SETTINGS : Includes.Syntax.RULES)
                        .stream())
                .filter(isMissing)
                .map(Include::path)
                .distinct()
                .forEach(path -> notes.add("the configuration includes '" + path
                        + "', which is not on this host, and the server does not start without it:" + " put it there"
                        + wayOut));
    }

    /** Returns the text of a file with that of each include in its place. */
    private static String flat(StoredConfiguration known, Path path, Function<Member, String> textOf, int depth) {
        Member file = known.file(path).orElse(null);
        if (file == null || depth > DEEPEST) {
            return "";
        }
        String[] lines = textOf.apply(file).split("\n", -1);
        String[] original = file.text().split("\n", -1);
        StringBuilder text = new StringBuilder();
        for (int i = 0; i < lines.length; i++) {
            text.append(lines[i]).append('\n');
            for (Include include : i < original.length
                    ? Includes.in(path, original[i], Includes.Syntax.SETTINGS)
                    : List.<Include>of()) {
                (include.kind() == Includes.Kind.DIRECTORY
                                ? known.filesIn(include.path()).stream().map(Member::path)
                                : Stream.of(include.path()))
                        .filter(included -> !included.equals(path))
                        .forEach(included -> text.append(flat(known, included, textOf, depth + 1)));
            }
        }
        return text.toString();
    }

    private void requirePossible(Collection<Member> files, Path base) throws IOException {
        if (base.startsWith(root) && !base.equals(root)) {
            throw new UsageError(
                    "--config-dir '" + base + "' is inside the data directory",
                    "leave --config-dir out, and the files go into the data directory");
        }
        for (Member file : files) {
            if (!file.path().startsWith(root)) {
                new ConfigWriter(root, base).requirePossible(file);
            }
        }
    }

    private void noteTls(List<String> configuration, Set<Path> written) {
        if (!AutoConf.line("ssl", configuration).map(AutoConf::value).orElse("").matches("(?i)on|true|yes|1")) {
            return;
        }
        new TreeMap<>(TLS_FILES).forEach((setting, usual) -> {
            String name =
                    AutoConf.line(setting, configuration).map(AutoConf::value).orElse(usual);
            Path file = root.resolve(name).normalize();
            boolean isThere = file.startsWith(root)
                    ? file.equals(root)
                            || survey.isAtTop(root.relativize(file).getName(0).toString())
                    : Files.isReadable(file);
            if (!isThere && !written.contains(file)) {
                notes.add("ssl is on, and its " + setting + " '" + file
                        + "' is not on this host, or this user cannot read it: the server does not start"
                        + " without it. Backups store such a file only if backup.config-files lists it");
            }
        });
    }

    /**
     * Returns the settings that a server in its origin's place has on this host, if its configuration lies outside of the data
     * directory and stays as it is. Empty if there is no such configuration.
     */
    public static Optional<String> onThisHost(Destination destination, Path root) throws IOException {
        Path cluster =
                new DebianClusters(destination.config().debian()).of(root).orElse(null);
        return cluster == null ? Optional.empty() : Optional.of(textOf(cluster.resolve(StoredConfiguration.SETTINGS)));
    }

    /** Returns the settings of a file on this host and of all that it includes, one in each line. */
    public static String textOf(Path file) throws IOException {
        return ServerConfiguration.read(file).entries().stream()
                .map(entry -> entry.name() + " = '" + entry.value().replace("'", "''") + "'\n")
                .collect(Collectors.joining());
    }
}
