package io.tidemark.pipeline.setup.units;

import io.tidemark.pipeline.base.host.ShellWord;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The unit that mounts the files of an instant recovery at boot. Its instance is named after the data directory. Blocks. */
public final class FillingUnit {
    private FillingUnit() {}

    /** Returns the commands that let it start before the server, and stop after it; none if the unit is not installed. */
    public static List<String> commands(Path data) {
        return commands(Systemctl.onThisHost(), data, ServerService.of(data).unit());
    }

    static List<String> commands(Systemctl systemd, Path data, Optional<String> serverUnit) {
        String name = "tidemark-filling@" + escaped(data) + ".service";
        Optional<Systemctl.Unit> filling = systemd.unit(name, "Before");
        if (filling.isEmpty()) {
            return List.of();
        }
        List<String> later = filling.get().words("Before");
        List<String> commands = new ArrayList<>();
        serverUnit
                .flatMap(server -> systemd.unit(server, "Slice"))
                .filter(server -> !later.contains(server.name()) && !later.contains(server.text("Slice")))
                .ifPresent(server -> commands.addAll(
                        new UnitOrder(Map.of(server.name(), List.of("After=" + name)), null).commands()));
        commands.add("sudo systemctl enable " + ShellWord.of(name));
        return commands;
    }

    /** Returns what {@code systemd-escape --path} prints. */
    private static String escaped(Path directory) {
        StringBuilder name = new StringBuilder();
        for (byte one : directory.toString().substring(1).getBytes(StandardCharsets.UTF_8)) {
            char character = (char) (one & 0xff);
            if (character == '/') {
                name.append('-');
            } else if (String.valueOf(character).matches(name.isEmpty() ? "[A-Za-z0-9_:]" : "[A-Za-z0-9_:.]")) {
                name.append(character);
            } else {
                name.append("\\x").append(HexFormat.of().toHexDigits(one));
            }
        }
        return name.toString();
    }
}
