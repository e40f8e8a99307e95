package io.tidemark.pipeline.postgres.startup;

import io.tidemark.pipeline.base.config.StrayCharacter;
import io.tidemark.pipeline.base.file.WholeFile;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Reads {@code postgresql.conf} or {@code postgresql.auto.conf} with all included files, exactly as the server will read them
 * at its next start. The server reads bytes: a line feed ends a line, a carriage return counts as a blank, and every byte above
 * 127 counts as a letter. Sources: PostgreSQL 17, guc-file.l, and the answers of {@code postgres -C port} for such files.
 */
public final class ServerConfiguration {
    /** A setting in {@code postmaster.opts}, which has each argument in double quotes. */
    private static final Pattern OPTION = Pattern.compile("\"(?:--|-c)?([a-z][a-z_.-]*)=([^\"]*)\"");

    /** The settings that name certificates and similar files. Source: PostgreSQL 18, Connection Settings. */
    public static final List<String> CERTIFICATES = List.of(
            "ssl_cert_file",
            "ssl_key_file",
            "ssl_ca_file",
            "ssl_crl_file",
            "ssl_crl_dir",
            "ssl_dh_params_file",
            "hosts_file");

    private static final int MOST_BYTES = 1 << 20;
    private static final String BYTE_ORDER_MARK = "\u00ef\u00bb\u00bf";

    private static final String ID = "[A-Za-z_\\x80-\\xff][A-Za-z0-9_\\x80-\\xff]*+";
    private static final String TEXT = "'[^'\\\\]*+(?:(?:\\\\.|'')[^'\\\\]*+)*+'";
    private static final String WORD =
            "(?!" + ID + "\\." + ID + "[ \\t\\r]*(?:#|$))[A-Za-z_\\x80-\\xff][-A-Za-z0-9_\\x80-\\xff._:/]*+";
    private static final String NUMBER =
            "[-+]?(?:0x[0-9a-fA-F]++[a-zA-Z]*+|[0-9]*\\.[0-9]*(?:[Ee][-+]?[0-9]+)?|[0-9]+[a-zA-Z]*)";
    private static final Pattern LINE = Pattern.compile(
            "[ \\t\\r]*(?:(" + ID + "(?:\\." + ID + ")?+)(?![-.:/])[ \\t\\r]*=?[ \\t\\r]*(" + TEXT + "|" + WORD + "|"
                    + NUMBER + ")[ \\t\\r]*)?(?:#.*)?",
            Pattern.DOTALL);

    private final List<Entry> entries = new ArrayList<>();
    private final List<Fault> faults = new ArrayList<>();
    /** The file that is being read, and the files whose includes led to it. */
    private final Set<Path> open = new HashSet<>();
    /** All files that were read, so that each one is read and reported once. */
    private final Set<Path> known = new HashSet<>();

    /**
     * One setting.
     *
     * @param where file and line, for people
     * @param name in lower case
     * @param value without quotes
     */
    public record Entry(String where, String name, String value) {}

    /**
     * A mistake that prevents the server from starting.
     *
     * @param where file and line, for people
     */
    public record Fault(String where, String what, String hint) {}

    private ServerConfiguration() {}

    /** Reads the file. A file that does not exist, or that this user may not read, counts as empty. Blocks. */
    public static ServerConfiguration read(Path file) throws IOException {
        ServerConfiguration configuration = new ServerConfiguration();
        configuration.add(file.normalize());
        return configuration;
    }

    /** Returns the settings in the files with which a server was started last, and those of its command line, which win. Blocks. */
    public static Map<String, String> ofLastStart(Path dataDirectory) throws IOException {
        Map<String, String> given = ofCommandLine(dataDirectory);
        Map<String, String> all = new HashMap<>();
        for (String file : List.of(given.getOrDefault("config_file", "postgresql.conf"), "postgresql.auto.conf")) {
            read(dataDirectory.resolve(file)).entries().forEach(entry -> all.put(entry.name(), entry.value()));
        }
        all.putAll(given);
        return all;
    }

    /** Returns only the settings of that command line. Blocks. */
    public static Map<String, String> ofCommandLine(Path dataDirectory) throws IOException {
        Path options = dataDirectory.resolve("postmaster.opts");
        Map<String, String> given = new HashMap<>();
        OPTION.matcher(Files.isReadable(options) ? WholeFile.SMALL.text(options) : "")
                .results()
                .forEach(option -> given.put(option.group(1).replace('-', '_'), option.group(2)));
        return given;
    }

    /** Returns the paths that these settings give to the {@link #CERTIFICATES}, with the name of the setting. They may be relative to the data directory. */
    public static Map<Path, String> certificates(Map<String, String> settings) {
        Map<String, String> defaults = Map.of("ssl_cert_file", "server.crt", "ssl_key_file", "server.key");
        Map<Path, String> files = new HashMap<>();
        for (String name : CERTIFICATES) {
            String value = settings.getOrDefault(name, defaults.getOrDefault(name, ""));
            if (!value.isEmpty()) {
                files.put(Path.of(value), name);
            }
        }
        return files;
    }

    public List<Entry> entries() {
        return entries;
    }

    public List<Fault> faults() {
        return faults;
    }

    private void add(Path file) throws IOException {
        if (!Files.isReadable(file) || Files.size(file) >= MOST_BYTES) {
            return;
        }
        String text = WholeFile.SMALL.text(file);
        if (text.startsWith(BYTE_ORDER_MARK)) {
            text = text.substring(BYTE_ORDER_MARK.length());
            faults.add(new Fault(
                    file + ":1", "the file begins with a byte order mark", "sed -i '1s/^\\xEF\\xBB\\xBF//' " + file));
        }
        open.add(file);
        known.add(file);
        int number = 0;
        for (String line : text.split("\n", -1)) {
            number++;
            line(file, line, file + ":" + number);
        }
        open.remove(file);
    }

    private void line(Path file, String line, String where) throws IOException {
        Matcher matcher = LINE.matcher(line);
        if (!matcher.matches()) {
            faults.add(new Fault(
                    where,
                    "syntax error" + copied(line),
                    "write name = 'value', with plain quotes around all but words and numbers"));
            return;
        }
        if (matcher.group(1) == null) {
            return;
        }
        String name = matcher.group(1).toLowerCase(Locale.ROOT);
        String value = plain(matcher.group(2));
        if (!copied(matcher.group(1)).isEmpty()) {
            faults.add(new Fault(where, "the name of the setting" + copied(matcher.group(1)), "retype the line"));
        } else if (name.equals("include") || name.equals("include_if_exists") || name.equals("include_dir")) {
            String named = new String(value.getBytes(StandardCharsets.ISO_8859_1), StandardCharsets.UTF_8);
            include(file.resolveSibling(named).normalize(), name, where);
        } else {
            entries.add(new Entry(where, name, value));
        }
    }

    private void include(Path named, String how, String where) throws IOException {
        if (how.equals("include_dir") && Files.isDirectory(named)) {
            try (Stream<Path> files = Files.list(named)) {
                for (Path file :
                        files.filter(ServerConfiguration::isIncluded).sorted().toList()) {
                    include(file, where);
                }
            }
        } else if (!how.equals("include_if_exists") && Files.notExists(named)) {
            faults.add(new Fault(where, named + " does not exist", "create it, or remove the line"));
        } else {
            include(named, where);
        }
    }

    private void include(Path file, String where) throws IOException {
        if (open.contains(file)) {
            faults.add(new Fault(where, file + " includes itself", "remove the line"));
        } else if (!known.contains(file)) {
            add(file);
        }
    }

    private static boolean isIncluded(Path file) {
        String name = file.getFileName().toString();
        return name.endsWith(".conf") && !name.startsWith(".") && Files.isRegularFile(file);
    }

    private static String plain(String written) {
        return written.startsWith("'")
                ? written.substring(1, written.length() - 1).replace("''", "'").replaceAll("(?s)\\\\(.)", "$1")
                : written;
    }

    /** Describes a character that people cannot see in the line, for example {@code : it has a no-break space (U+00A0), …}. */
    private static String copied(String latin1) {
        String text = new String(latin1.getBytes(StandardCharsets.ISO_8859_1), StandardCharsets.UTF_8);
        Optional<String> stray = StrayCharacter.in(text);
        return stray.map(found -> ": it has " + found + ", as is common in text copied from a web page")
                .orElse("");
    }
}
