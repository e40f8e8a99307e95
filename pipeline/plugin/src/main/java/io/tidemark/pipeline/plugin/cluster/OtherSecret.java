package io.tidemark.pipeline.plugin.cluster;

import io.tidemark.pipeline.base.failure.SystemWords;
import io.tidemark.pipeline.base.failure.UsageError;
import io.tidemark.pipeline.base.file.WholeFile;
import io.tidemark.pipeline.repository.stage.SmallFile;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Arrays;
import java.util.Map;
import java.util.TreeMap;

/** The configuration of an archive whose Secret is mounted beside the pod's own. */
public record OtherSecret(ArchiveChoice archive) {
    public String mountPath() {
        return PodPaths.OTHER_SECRETS + "/" + archive.secret();
    }

    /**
     * Returns the variables with which Tidemark works for that archive, with a daemon of its own. They name a copy of its {@code tidemark.yaml}, whose
     * paths lead to the files of that Secret. Blocks.
     */
    public Map<String, String> environment(Map<String, String> own) {
        Path state = Path.of(PodPaths.STATE, "other");
        Path copy = state.resolve("tidemark.yaml");
        try {
            byte[] text = new String(
                            WholeFile.SMALL.bytes(Path.of(mountPath(), "tidemark.yaml")), StandardCharsets.ISO_8859_1)
                    .replace(PodPaths.CONFIGURATION + "/", mountPath() + "/")
                    .getBytes(StandardCharsets.ISO_8859_1);
            Files.createDirectories(
                    state, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
            if (Files.notExists(copy)) {
                SmallFile.createWhole(copy, text, "rw-------");
            } else if (!Arrays.equals(text, WholeFile.SMALL.bytes(copy))) {
                SmallFile.replace(copy, text);
            }
        } catch (IOException e) {
            throw new UsageError(
                    "cannot use the Secret " + archive.secret() + ": " + SystemWords.of(e),
                    "it must exist, and have tidemark.yaml and the files that it names",
                    e);
        }
        Map<String, String> environment = new TreeMap<>(own);
        environment.keySet().removeIf(name -> name.startsWith("TIDEMARK_CLUSTER__"));
        environment.putAll(archive.variables());
        environment.put("TIDEMARK_DEFAULT_CLUSTER", archive.cluster());
        environment.put("TIDEMARK_CONFIG", copy.toString());
        environment.put("XDG_STATE_HOME", state.toString());
        return environment;
    }
}
