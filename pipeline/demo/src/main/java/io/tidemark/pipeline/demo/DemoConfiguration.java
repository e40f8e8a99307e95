package io.tidemark.pipeline.demo;

import static io.tidemark.pipeline.demo.DemoOutput.fill;

import io.tidemark.pipeline.base.failure.PostgresFailed;
import io.tidemark.pipeline.demo.scratch.ScratchDirectory;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The file {@code tidemark.yaml} of a demo. Each change is written at once. */
final class DemoConfiguration {
    static final String FILE = "tidemark.yaml";

    /** Finds the line of the recovery sheet that must be copied into the configuration. */
    private static final Pattern ROOT = Pattern.compile("\\bcluster\\.harbour\\.root=([0-9a-f]{32})\\b");

    private final ScratchDirectory scratch;
    private final Map<String, String> cluster = new LinkedHashMap<>();
    private final Map<String, String> providers = new LinkedHashMap<>();
    private final Map<String, String> keys = new LinkedHashMap<>();
    private String repository = "";

    DemoConfiguration(ScratchDirectory scratch) {
        this.scratch = scratch;
    }

    /** Sets a setting of the cluster. All values of this class are YAML. */
    void cluster(String name, String value) {
        cluster.put(name, value);
        write();
    }

    /** Takes the keyset's root from what {@code init} has printed. */
    void root(String sheet) {
        Matcher root = ROOT.matcher(sheet);
        if (!root.find()) {
            throw new PostgresFailed("init printed no root, but\n" + sheet);
        }
        cluster("root", '"' + root.group(1) + '"');
    }

    void repository(String name, String value) {
        repository = name + ": " + value;
        write();
    }

    void provider(String name, String value) {
        providers.put(name, value);
        write();
    }

    /** Names the repository key. The recovery key is the other recipient. */
    void repositoryKey(String recipient) {
        keys.put("recipients", fill("[ %s, { recovery: %s.pub } ]", recipient, recoveryKey()));
        write();
    }

    Path recoveryKey() {
        return scratch.root().resolve("safe/recovery");
    }

    /** Keeps only what the recovery sheet says, and adds the recovery key. */
    void startFromTheSheet() {
        cluster.keySet().retainAll(Set.of("root", "rehearse"));
        providers.clear();
        keys.clear();
        keys.put("recovery-key", recoveryKey().toString());
        write();
    }

    /** The demo starts its daemon itself, because one in the background would outlive it. What Tidemark remembers stays out of the user's home. */
    private void write() {
        String yaml = fill(
                """
                cluster:
                  harbour:
                %srepository:
                  %s
                daemon: { start: never, metrics: "off" }
                keys:
                  memory: %s/state
                %s%s""",
                lines("    ", cluster),
                repository,
                scratch.root(),
                lines("  ", keys),
                providers.isEmpty() ? "" : "  provider:\n" + lines("    ", providers));
        try {
            // The daemon and the server's commands may read the file at any moment.
            Path written = scratch.readableFile(FILE + ".new", yaml.getBytes(StandardCharsets.UTF_8));
            Files.move(written, written.resolveSibling(FILE), StandardCopyOption.ATOMIC_MOVE);
        } catch (IOException e) {
            throw new PostgresFailed("cannot write " + FILE + " in " + scratch.root(), e);
        }
    }

    private static String lines(String indentation, Map<String, String> settings) {
        StringBuilder all = new StringBuilder();
        settings.forEach((name, value) -> all.append(fill("%s%s: %s\n", indentation, name, value)));
        return all.toString();
    }
}
