package io.tidemark.pipeline.restore.settings;

import io.tidemark.pipeline.restore.request.ServerSetting;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * Keeps a restored server from encrypting less than its origin. The configuration comes back as old as the backup, and the WAL
 * does not record a change of pg_tde's settings. Pure.
 *
 * @param settings for {@code postgresql.auto.conf}
 * @param notes what the user should know
 */
public record EncryptionSettings(List<ServerSetting> settings, List<String> notes) {
    public static final String WAL_ENCRYPT = "pg_tde.wal_encrypt";
    public static final String CIPHER = "pg_tde.cipher";

    private static final Set<String> ON = Set.of("on", "true", "tru", "tr", "t", "yes", "ye", "y", "1");

    /** The values that encrypt more than the default. Only a configuration shows them. */
    private static final List<ServerSetting> STRICTER = List.of(
            new ServerSetting(CIPHER, "aes_256"),
            new ServerSetting("pg_tde.enforce_encryption", "on"),
            new ServerSetting("default_table_access_method", "tde_heap"));

    /**
     * @param needed the values that the keys show, or that the user has asked for
     * @param origin the configuration files of the origin, wherever they were; later ones override earlier ones
     * @param restored those that the restored server will read
     * @param replaced those of the cluster that the restore replaces; empty if they do not count
     */
    public static EncryptionSettings of(
            Map<String, String> needed, List<String> origin, List<String> restored, List<String> replaced) {
        Map<String, String> wanted = new TreeMap<>(needed);
        STRICTER.stream()
                .filter(setting -> has(origin, setting) || has(replaced, setting))
                .forEach(setting -> wanted.putIfAbsent(setting.name(), setting.value()));
        List<ServerSetting> settings = wanted.entrySet().stream()
                .map(one -> new ServerSetting(one.getKey(), one.getValue()))
                .filter(setting -> !has(restored, setting))
                .toList();
        return new EncryptionSettings(
                settings,
                settings.isEmpty()
                        ? List.of()
                        : List.of("the restored configuration does not have these settings for encryption, and"
                                + " postgresql.auto.conf gets them: "
                                + settings.stream().map(ServerSetting::line).collect(Collectors.joining(", "))));
    }

    /**
     * Does the same for a node that Patroni will start. Patroni writes {@code postgresql.conf} anew, and a new cluster gets only what
     * its {@code patroni.yml} says. So all that encrypts goes into {@code postgresql.auto.conf}, even if the backup has it.
     */
    public static EncryptionSettings underPatroni(
            Map<String, String> needed, List<String> origin, List<String> replaced) {
        Map<String, String> wanted = new TreeMap<>(needed);
        if (has(origin, new ServerSetting(WAL_ENCRYPT, "on"))) {
            wanted.putIfAbsent(WAL_ENCRYPT, "on");
        }
        List<ServerSetting> settings = of(wanted, origin, List.of(), replaced).settings();
        return new EncryptionSettings(
                settings,
                settings.isEmpty()
                        ? List.of()
                        : List.of(
                                "Patroni would drop these settings for encryption unless its own configuration has them, so postgresql.auto.conf gets them: "
                                        + settings.stream()
                                                .map(ServerSetting::line)
                                                .collect(Collectors.joining(", "))));
    }

    /** Returns the settings for encryption among these that a configuration does not have. */
    public static List<ServerSetting> lacking(List<ServerSetting> settings, String configuration) {
        return settings.stream()
                .filter(one -> STRICTER.contains(one) || one.equals(new ServerSetting(WAL_ENCRYPT, "on")))
                .filter(one -> !has(List.of(configuration), one))
                .toList();
    }

    private static boolean has(List<String> files, ServerSetting setting) {
        return AutoConf.line(setting.name(), files)
                .map(line -> AutoConf.value(line).toLowerCase(Locale.ROOT))
                .filter(value -> setting.value().equals("on")
                        ? ON.contains(value)
                        : setting.value().equals(value))
                .isPresent();
    }
}
