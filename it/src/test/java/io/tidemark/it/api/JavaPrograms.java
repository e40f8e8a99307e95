package io.tidemark.it.api;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.it.cluster.Cluster;
import io.tidemark.pipeline.demo.scratch.PostgresServer;
import io.tidemark.pipeline.demo.scratch.Programs;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** Runs programs that use the Java API, each in a JVM of its own, with the installed jars and as the servers' user. */
public record JavaPrograms(Cluster cluster) {
    /** Runs {@link ApiCalls}. Fails if it fails, or if anything is printed on standard error. */
    public String call(String... arguments) throws IOException {
        return run(
                Files.readString(Path.of(
                        System.getProperty("tidemark.root"), "it/src/test/java/io/tidemark/it/api/ApiCalls.java")),
                arguments);
    }

    /** Returns a configuration file of the cluster that also names this server. */
    public String configuration(PostgresServer server) throws IOException {
        return cluster.productWith(
                        "api.yaml",
                        Files.readString(cluster.product().configuration())
                                .replace("  prod:\n", "  prod:\n    connection: " + cluster.connection(server) + "\n"))
                .configuration()
                .toString();
    }

    /** Compiles and runs a program, and returns its output. */
    String run(String source, String... arguments) throws IOException {
        Path bin = cluster.product().launcher().getParent();
        Path program = Files.writeString(cluster.directory().resolve("Program.java"), source);
        Path logging = Files.writeString(cluster.directory().resolve("logback.xml"), """
                <configuration>
                  <appender name="own" class="ch.qos.logback.core.ConsoleAppender">
                    <target>System.err</target><encoder><pattern>%logger %msg%n</pattern></encoder>
                  </appender>
                  <logger name="io.netty.util.internal.MacAddressUtil" level="off"/>
                  <logger name="host" level="trace"/>
                  <root level="warn"><appender-ref ref="own"/></root>
                </configuration>
                """);
        List<String> command = new ArrayList<>(List.of(
                Path.of(System.getProperty("java.home"), "bin/java").toString(),
                "-XX:TieredStopAtLevel=1",
                "-XX:ActiveProcessorCount=16",
                "-XX:+IgnoreUnrecognizedVMOptions",
                "--enable-native-access=ALL-UNNAMED",
                "--sun-misc-unsafe-memory-access=allow",
                "-Dio.netty.leakDetection.level=paranoid",
                "-cp",
                logging.getParent() + ":" + bin.resolveSibling("lib") + "/*",
                program.toString()));
        command.addAll(List.of(arguments));
        Programs.Outcome outcome = cluster.programs()
                .with(Map.of("PATH", bin + ":" + System.getenv("PATH")))
                .run(command, cluster.directory(), Duration.ofMinutes(5));
        assertThat(outcome.errors()).as(outcome.output()).isEmpty();
        assertThat(outcome.exit()).isZero();
        return outcome.output();
    }
}
