package io.tidemark.pipeline.setup.units;

import io.tidemark.pipeline.base.config.HostFiles;
import io.tidemark.pipeline.base.host.ShellLine;
import io.tidemark.pipeline.postgres.ShortProgram;
import java.nio.file.Files;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Asks systemd about its units. Blocks. Source: systemctl(1).
 *
 * @param program runs {@code systemctl} with these arguments; empty if it fails
 */
public record Systemctl(Function<List<String>, Optional<String>> program) {
    /** On a host without systemd, no program is started and no unit exists. */
    public static Systemctl onThisHost() {
        return new Systemctl(words -> runs()
                ? ShortProgram.answer(
                        Stream.concat(Stream.of("systemctl"), words.stream()).toList(), Map.of())
                : Optional.empty());
    }

    /** Source: sd_booted(3). */
    private static boolean runs() {
        return Files.isDirectory(HostFiles.at("/run/systemd/system"));
    }

    /** Returns the command that starts Tidemark's service here; empty without systemd, as in a container. */
    public static Optional<String> serviceCommand() {
        return runs() ? Optional.of("sudo systemctl enable --now tidemark") : Optional.empty();
    }

    /** Returns the beginning of a hint that says how to start the service here. */
    public static String serviceAdvice() {
        return serviceCommand()
                .map(command -> "start the service (" + command + ")")
                .orElse("start the service (keep `tidemark daemon` running, for example in a container of its own)");
    }

    /** Some properties of a unit. */
    record Unit(Map<String, String> properties) {
        String name() {
            return text("Id");
        }

        String text(String property) {
            return properties.getOrDefault(property, "");
        }

        /** Names with a backslash are printed in quotes, as for a shell. */
        List<String> words(String property) {
            return ShellLine.parse(text(property)).words();
        }
    }

    /**
     * Returns empty if there is no such unit.
     *
     * @param name a path stands for the mount at that place
     */
    Optional<Unit> unit(String name, String... properties) {
        return program.apply(List.of("show", "--property=Id,LoadState," + String.join(",", properties), "--", name))
                .map(answer -> new Unit(answer.lines()
                        .map(line -> line.split("=", 2))
                        .filter(parts -> parts.length == 2)
                        .collect(Collectors.toMap(parts -> parts[0], parts -> parts[1], (first, next) -> first))))
                .filter(unit -> unit.text("LoadState").equals("loaded"));
    }

    /** Returns the installed services and the loaded instances whose names match a pattern of the shell. */
    List<String> services(String pattern) {
        return Stream.of("list-unit-files", "list-units")
                .flatMap(verb -> program.apply(List.of(verb, "--all", "--plain", "--no-legend", pattern)).stream())
                .flatMap(String::lines)
                .map(line -> line.strip().split(" ", 2)[0])
                .filter(name -> name.endsWith(".service") && !name.endsWith("@.service"))
                .distinct()
                .toList();
    }
}
