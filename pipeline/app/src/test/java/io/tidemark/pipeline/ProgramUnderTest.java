package io.tidemark.pipeline;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/** Runs Tidemark as a process of its own. Its output goes to files in a directory. */
record ProgramUnderTest(Path directory, Map<String, String> environment) {
    private static final Path JAVA = Path.of(System.getProperty("java.home"), "bin", "java");

    record Ended(int code, String out, String err) {}

    /** A command that is running. */
    record Started(Process process, Path out, Path err) {
        Ended end() throws IOException, InterruptedException {
            assertThat(process.waitFor(120, TimeUnit.SECONDS)).as("has ended").isTrue();
            return new Ended(process.exitValue(), Files.readString(out), Files.readString(err));
        }
    }

    Ended run(String... args) throws IOException, InterruptedException {
        return start(args).end();
    }

    Started start(String... args) throws IOException {
        List<String> command = new ArrayList<>(List.of(JAVA.toString(), "-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC"));
        // A restore writes this path into the restore_command of the copy.
        command.add("-Dtidemark.launcher=" + directory.resolve("bin/tidemark"));
        command.addAll(List.of("-cp", System.getProperty("java.class.path"), "io.tidemark.pipeline.Main"));
        command.addAll(List.of(args));
        ProcessBuilder builder = new ProcessBuilder(command);
        builder.environment().keySet().removeIf(name -> name.startsWith("TIDEMARK_"));
        builder.environment().putAll(environment);
        Path out = Files.createTempFile(directory, "said", ".out");
        Path err = Files.createTempFile(directory, "said", ".err");
        Process process = builder.directory(directory.toFile())
                .redirectOutput(out.toFile())
                .redirectError(err.toFile())
                .start();
        return new Started(process, out, err);
    }
}
