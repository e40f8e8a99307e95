package io.tidemark.pipeline.restore.settings;

import io.tidemark.pipeline.restore.request.Destination;
import io.tidemark.pipeline.restore.request.Standby;
import java.util.List;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Fits the {@code postgresql.auto.conf} of a replaced cluster to the role of the restored one. The old server may have been production, a standby, a copy,
 * or a restore that was never started. Texts are in Latin-1. Pure.
 *
 * @param today the other files of the old cluster; null if they are not known
 * @param origin the configuration in the backup; later texts override earlier ones, and the last one is {@code postgresql.auto.conf}
 */
public record RoleSettings(
        Destination destination, @Nullable String today, List<String> origin) {
    private static final List<String> ARCHIVING = List.of("archive_mode", "archive_command", "archive_library");
    private static final List<String> FOLLOWING =
            List.of("primary_conninfo", "primary_slot_name", InheritedSettings.DELAY);

    /** What the old server was. */
    public enum Was {
        STANDBY,
        OTHER
    }

    public String fit(String autoConf, Was was) {
        String text = TemporaryUntil.PROMOTION.without(TemporaryUntil.FILLED.without(autoConf));
        if (destination.lineage() == Destination.Lineage.COPY) {
            return text;
        }
        if (RecoverySettings.ofCopies().stream()
                .allMatch(name -> AutoConf.line(name, List.of(autoConf)).isPresent())) {
            List<String> ofCopy = Stream.concat(RecoverySettings.ofCopies().stream(), CopyConfiguration.NAMES.stream())
                    .toList();
            text = replaced(text, ofCopy, origin.subList(origin.size() - 1, origin.size()));
        }
        Standby standby = destination.standby();
        if (standby == null || was != Was.STANDBY) {
            text = replaced(text, FOLLOWING, List.of());
        } else if (!standby.primary().isBlank()) {
            text = replaced(text, List.of("primary_slot_name"), List.of());
        }
        return today != null && !archives(List.of(today, text)) && archives(origin)
                ? replaced(text, ARCHIVING, origin)
                : text;
    }

    private static boolean archives(List<String> files) {
        Function<String, String> value =
                name -> AutoConf.line(name, files).map(AutoConf::value).orElse("");
        return !value.apply("archive_mode").matches("(?i)|off?|f(alse)?|no?|0")
                && !(value.apply("archive_command") + value.apply("archive_library")).isBlank();
    }

    private static String replaced(String text, List<String> names, List<String> from) {
        return without(text, line -> names.contains(AutoConf.name(line)))
                + names.stream()
                        .flatMap(name -> AutoConf.line(name, from).stream())
                        .map(line -> line + "\n")
                        .collect(Collectors.joining());
    }

    private static String without(String text, Predicate<String> isUnwanted) {
        return text.lines().filter(isUnwanted.negate()).map(line -> line + "\n").collect(Collectors.joining());
    }
}
