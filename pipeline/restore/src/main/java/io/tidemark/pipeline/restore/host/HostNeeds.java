package io.tidemark.pipeline.restore.host;

import io.tidemark.pipeline.postgres.PreloadedLibraries;
import io.tidemark.pipeline.postgres.ShortProgram;
import io.tidemark.pipeline.restore.plan.BackupFacts;
import io.tidemark.pipeline.restore.plan.LostState;
import io.tidemark.pipeline.restore.plan.RestorePlan;
import io.tidemark.pipeline.restore.request.Destination;
import io.tidemark.pipeline.restore.settings.AutoConf;
import io.tidemark.pipeline.restore.settings.CopyConfiguration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import reactor.core.scheduler.Scheduler;

/**
 * Compares what the restored server needs with what this host has: locales and preloaded libraries. The results are notes and no
 * refusal, because the server may be started on another host, or after they are installed. Blocks.
 */
public final class HostNeeds {
    private static final String PRELOADED = "shared_preload_libraries";
    private static final List<String> LOCALE_SETTINGS = List.of("lc_messages", "lc_monetary", "lc_numeric", "lc_time");
    private static final Set<String> BUILT_IN = Set.of("C", "POSIX");

    private HostNeeds() {}

    /** Returns the plan with notes on what this host lacks, and on what the server will have lost. */
    public static RestorePlan noted(RestorePlan plan, ServerPrograms programs, Scheduler cpu) {
        BackupFacts backup = new BackupFacts(plan, cpu);
        Optional<List<String>> configuration = backup.configuration();
        List<String> notes = new ArrayList<>();
        backup.locales(HostNeeds::lacksLocale)
                .forEach((locale, databases) -> notes.add("this host lacks the locale " + locale + ", which "
                        + (databases.size() == 1
                                ? "database " + databases.first() + " needs"
                                : "the databases " + LostState.named(databases) + " need")
                        + " for every login: install it before the server starts"));
        LOCALE_SETTINGS.stream()
                .flatMap(setting -> value(setting, configuration.orElse(List.of())).stream())
                .distinct()
                .filter(HostNeeds::lacksLocale)
                .forEach(locale -> notes.add("this host lacks the locale " + locale
                        + ", which the lc_ settings name: the server does not start without it"));
        notes.addAll(aboutLibraries(plan, programs, configuration.orElse(null)));
        notes.addAll(LostState.notes(plan, backup));
        return plan.withNotes(notes);
    }

    /** The GNU C library's program complains if it cannot set a locale. Other libraries accept every name. */
    private static boolean lacksLocale(String locale) {
        return !BUILT_IN.contains(locale)
                && locale.matches("[A-Za-z0-9][A-Za-z0-9_.@-]{0,63}")
                && ShortProgram.answer(List.of("locale", "charmap"), Map.of("LC_ALL", locale))
                        .filter(answer -> answer.contains("Cannot set LC_"))
                        .isPresent();
    }

    /** Returns the libraries that the origin preloaded, without those that a copy must not load. */
    public static List<String> ofOrigin(RestorePlan plan) {
        boolean isCopy = plan.request().destination().lineage() == Destination.Lineage.COPY;
        return new PreloadedLibraries(Objects.toString(plan.draft().backup().libraries(), ""))
                .all().stream()
                        .filter(library -> !isCopy || !CopyConfiguration.isActing(library))
                        .toList();
    }

    /** @param configuration null if it is not known */
    private static List<String> aboutLibraries(
            RestorePlan plan, ServerPrograms programs, @Nullable List<String> configuration) {
        List<String> texts = configuration == null ? List.of() : configuration;
        List<String> configured = new PreloadedLibraries(value(PRELOADED, texts).orElse("")).all();
        List<String> names =
                configured.stream().map(PreloadedLibraries::plainName).toList();
        List<String> others = ofOrigin(plan).stream()
                .filter(library -> !names.contains(PreloadedLibraries.plainName(library)))
                .toList();
        List<String> notes = new ArrayList<>();
        if (configured.isEmpty() && others.isEmpty()) {
            return notes;
        }
        HostLibraries host = HostLibraries.of(
                programs.likely(plan.draft().backup().cluster().postgres()).orElse(null),
                value("dynamic_library_path", texts).orElse(""));
        configured.stream()
                .filter(host::lacks)
                .forEach(library -> notes.add("this host lacks the library " + library + ", which " + PRELOADED
                        + " names: the server does not start without it"));
        others.stream()
                .filter(host::lacks)
                .forEach(library -> notes.add("this host lacks the library " + library
                        + ", which the origin preloaded: install it, and add it to " + PRELOADED));
        List<String> present =
                others.stream().filter(library -> !host.lacks(library)).toList();
        if (configuration != null && !present.isEmpty()) {
            notes.add("the origin preloaded " + String.join(", ", present)
                    + ", and the restored configuration does not: if the databases need that, add it to " + PRELOADED
                    + ", in a file or on the server's command line");
        }
        return notes;
    }

    private static Optional<String> value(String setting, List<String> configuration) {
        return AutoConf.line(setting, configuration).map(AutoConf::value);
    }
}
