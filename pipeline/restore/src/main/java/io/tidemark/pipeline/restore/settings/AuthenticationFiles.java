package io.tidemark.pipeline.restore.settings;

import io.tidemark.pipeline.restore.request.ServerSetting;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Lets {@code hba_file} and {@code ident_file} move with the data directory. Patroni writes both as absolute paths into the origin's
 * directory. The lines are changed where they are: in {@code postgresql.auto.conf} they would win over Patroni's on every node that
 * is made from this one. Blocks.
 *
 * @param restored tells whether the backup has a file of this name at its top
 * @param remarks is told each change, and each file that is missing
 */
public record AuthenticationFiles(Path root, Predicate<String> restored, Consumer<String> remarks) {
    private static final Set<String> SETTINGS = Set.of("hba_file", "ident_file");
    private static final String OF_PATRONI = "overwritten by Patroni";

    /** Returns a configuration file with these lines changed. All other bytes stay. */
    public byte[] in(byte[] file) {
        String text = new String(file, StandardCharsets.ISO_8859_1);
        String[] lines = text.split("\n", -1);
        for (int i = 0; i < lines.length; i++) {
            String name = AutoConf.name(lines[i]);
            String value = SETTINGS.contains(name)
                    ? new String(AutoConf.value(lines[i]).getBytes(StandardCharsets.ISO_8859_1), StandardCharsets.UTF_8)
                    : "";
            Path own = value.startsWith("/") ? own(name, value, text) : null;
            if (own != null) {
                lines[i] = new String(
                        new ServerSetting(name, own.toString()).line().getBytes(StandardCharsets.UTF_8),
                        StandardCharsets.ISO_8859_1);
                remarks.accept(name + " was '" + value + "', in the origin's data directory, and is '" + own + "' now");
            }
        }
        return String.join("\n", lines).getBytes(StandardCharsets.ISO_8859_1);
    }

    /**
     * Returns the restored file that replaces the named one; null if the line stays. A file elsewhere, as in {@code /etc}, is never
     * replaced: the one in the data directory may then still be initdb's, which lets everybody in.
     */
    private @Nullable Path own(String setting, String value, String configuration) {
        Path named;
        try {
            named = Path.of(value).normalize();
        } catch (InvalidPathException e) {
            return null;
        }
        Path directory = named.getParent();
        if (directory == null || named.startsWith(root)) {
            return null;
        }
        boolean wasData = Files.exists(directory.resolve("PG_VERSION"))
                || (configuration.contains(OF_PATRONI) && !named.startsWith("/etc") && !Files.isReadable(named));
        if (wasData && restored.test(named.getFileName().toString())) {
            return root.resolve(named.getFileName());
        }
        if (!Files.isReadable(named)) {
            remarks.accept(setting + " is '" + value
                    + "', which cannot be read here: put the file there before the server starts");
        }
        return null;
    }
}
