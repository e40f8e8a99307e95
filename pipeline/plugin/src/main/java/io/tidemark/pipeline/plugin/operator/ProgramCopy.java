package io.tidemark.pipeline.plugin.operator;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;

import io.tidemark.pipeline.base.failure.SystemWords;
import io.tidemark.pipeline.base.failure.UsageError;
import io.tidemark.pipeline.plugin.cluster.PodPaths;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.stream.Stream;

/** Copies Tidemark's installation into the volume of a pod, because its image has no {@code cp}. Blocks. */
public final class ProgramCopy {
    private ProgramCopy() {}

    /** Completes what an earlier call has left. The files keep their times, without which Java would not use its class data. */
    public static void make(Path installation, Path target) {
        try {
            for (String part : List.of("bin", "lib", "runtime")) {
                try (Stream<Path> files = Files.walk(installation.resolve(part))) {
                    for (Path file : files.filter(Files::isRegularFile).toList()) {
                        Path copy = target.resolve(installation.relativize(file));
                        Files.createDirectories(requireNonNull(copy.getParent()));
                        Files.copy(file, copy, StandardCopyOption.COPY_ATTRIBUTES, StandardCopyOption.REPLACE_EXISTING);
                    }
                }
            }
            for (String name : resource("scripts.txt").lines().toList()) {
                Path script = target.resolve(PodPaths.SCRIPTS).resolve(name);
                Files.createDirectories(requireNonNull(script.getParent()));
                Files.writeString(script, resource(name));
                Files.setPosixFilePermissions(script, PosixFilePermissions.fromString("rwxr-xr-x"));
            }
        } catch (IOException | UncheckedIOException e) {
            throw new UsageError(
                    "cannot copy " + installation + " to " + target + ": " + SystemWords.of(e),
                    "the image must be Tidemark's own, and the node's disk must have room",
                    e);
        }
    }

    private static String resource(String name) throws IOException {
        try (InputStream text = requireNonNull(ProgramCopy.class.getResourceAsStream(name))) {
            return new String(text.readAllBytes(), UTF_8);
        }
    }
}
