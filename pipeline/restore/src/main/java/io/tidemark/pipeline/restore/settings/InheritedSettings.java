package io.tidemark.pipeline.restore.settings;

import io.tidemark.pipeline.restore.request.Destination;
import io.tidemark.pipeline.restore.request.ServerSetting;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Decides where a standby or production needs a line that only switches something off. Such a line in {@code postgresql.auto.conf} hides
 * what the user writes into {@code postgresql.conf} later, so it is written only against a value that is there. Pure.
 *
 * @param settings those that are needed
 * @param overrides the lines among them that switch something off, and are useless after the promotion
 * @param notes what the user should know
 */
public record InheritedSettings(List<ServerSetting> settings, List<ServerSetting> overrides, List<String> notes) {
    static final String DELAY = "recovery_min_apply_delay";

    private static final String CLEANUP = "archive_cleanup_command";

    /** A backup of a standby has that standby's own values. */
    private static final List<String> OF_STANDBY = List.of(DELAY, "primary_conninfo", "primary_slot_name");

    /** How much the plan knows of the files that the server will read. */
    public enum Known {
        ALL,
        /** The backup has no {@code postgresql.conf}, and the user will provide one. */
        BACKUP,
        /** A file of the backup could not be read. */
        PARTS
    }

    /**
     * The configuration files without {@code postgresql.auto.conf}, from which the restore removes such lines. Later ones override earlier ones.
     *
     * @param ofHost those that are on this host already, and stay
     */
    public record Sources(List<String> ofBackup, List<String> ofHost, Known known) {}

    /** Returns the settings whose lines in the backup's {@code postgresql.auto.conf} are removed, also if no new line replaces them. */
    public static Set<String> unwantedIn(Destination destination) {
        return destination.standby() == null
                ? Set.of(DELAY)
                : Stream.concat(OF_STANDBY.stream(), Stream.of(CLEANUP)).collect(Collectors.toUnmodifiableSet());
    }

    /** @param planned the settings of the recovery, with all lines that switch something off */
    public static InheritedSettings of(Destination destination, List<ServerSetting> planned, Sources sources) {
        if (destination.lineage() == Destination.Lineage.COPY) {
            return new InheritedSettings(planned, List.of(), List.of());
        }
        boolean isStandby = destination.standby() != null;
        List<String> all = Stream.concat(sources.ofHost().stream(), sources.ofBackup().stream())
                .toList();
        List<ServerSetting> settings = new ArrayList<>();
        List<ServerSetting> overrides = new ArrayList<>();
        List<String> named = new ArrayList<>();
        for (ServerSetting one : planned) {
            String name = one.name();
            boolean isOfStandby = OF_STANDBY.contains(name);
            boolean isTarget = RecoverySettings.TARGETS.contains(name);
            if (!isOff(one.value()) || !(isOfStandby || name.equals(CLEANUP) || (isTarget && isStandby))) {
                settings.add(one);
                continue;
            }
            // A standby keeps what its own host says. But production must not wait for the delay of a standby that ran
            // there.
            boolean isSet = isSet(name, isStandby && isOfStandby ? sources.ofBackup() : all);
            if (isSet || (isOfStandby ? sources.known() == Known.PARTS : !isStandby || sources.known() != Known.ALL)) {
                settings.add(one);
                if (!isTarget) {
                    overrides.add(one);
                }
                if (isSet || isOfStandby) {
                    named.add(name);
                }
            }
        }
        return new InheritedSettings(
                settings, overrides, named.isEmpty() ? List.of() : List.of(note(named, isStandby, sources.known())));
    }

    /** The note has no values, because {@code primary_conninfo} may contain a password. */
    private static String note(List<String> names, boolean isStandby, Known known) {
        return (known == Known.PARTS
                        ? "a configuration file that could not be read may set "
                        : "the configuration sets ")
                + String.join(", ", names) + ": postgresql.auto.conf switches that off for the recovery"
                + (isStandby
                        ? ", and hides what you write into other files. To give the standby a value of its own, use ALTER SYSTEM SET"
                        : "");
    }

    private static boolean isSet(String name, List<String> files) {
        return AutoConf.line(name, files)
                .map(AutoConf::value)
                .filter(value -> !isOff(value))
                .isPresent();
    }

    private static boolean isOff(String value) {
        return value.matches("|0+ *(us|ms|s|min|h|d)?");
    }
}
