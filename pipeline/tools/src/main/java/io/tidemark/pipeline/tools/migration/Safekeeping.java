package io.tidemark.pipeline.tools.migration;

import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;

/** Recognises the settings that say where backups are, or how long they stay. None of them may vanish, or be called unneeded. */
final class Safekeeping {
    private static final Pattern RETENTION =
            Pattern.compile("(?i)retention|retain|redundancy|(^|[_-])keep([_-]|$)| delete$");

    private static final Pattern PLACE = Pattern.compile(
            "(?i:bucket|-container$)|^(?:[A-Z]+_)*(?:S3|GS|GCS|AZ|FILE|SSH|SWIFT|OSS)_PREFIX$|^(?:basebackups|wals|backup)_directory$|^repo[0-9]*-path$");

    /** These settings of Barman have only one possible value. */
    private static final Set<String> WITHOUT_EFFECT = Set.of("retention_policy_mode", "wal_retention_policy");

    private Safekeeping() {}

    /** Returns what to tell the user if such a setting has not been translated; empty for all other settings. */
    static Optional<String> advice(ToolSetting setting) {
        String name = setting.name();
        if (WITHOUT_EFFECT.contains(name)) {
            return Optional.empty();
        }
        if (RETENTION.matcher(name).find()) {
            return Optional.of(
                    "is a rule for retention that was left out: only the new configuration's retention decides what stays, and without one nothing is deleted");
        }
        return PLACE.matcher(name).find()
                ? Optional.of("names a place that was left out: if backups belong there, configure it under repository")
                : Optional.empty();
    }
}
