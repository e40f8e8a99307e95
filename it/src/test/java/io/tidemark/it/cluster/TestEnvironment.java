package io.tidemark.it.cluster;

import io.tidemark.pipeline.demo.Product;
import io.tidemark.pipeline.demo.scratch.Programs;
import io.tidemark.pipeline.demo.scratch.ScratchDirectory;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.ParameterContext;
import org.junit.jupiter.api.extension.ParameterResolver;
import org.junit.jupiter.api.extension.TestExecutionExceptionHandler;

/**
 * What all scenarios of a test process share: a scratch directory, the installed Tidemark, and PostgreSQL's programs. Tests get
 * it as a parameter. If root runs the tests, everything in the scratch directory runs as an unprivileged user. It is removed at
 * the end.
 */
public final class TestEnvironment {
    private static final int LOG_CHARACTERS = 6_000;

    private final ScratchDirectory scratch = ScratchDirectory.create("tidemark-it-");
    private final SharedInstallation shared = SharedInstallation.join();
    private final Path warmJava = WarmJava.installIn(scratch);
    private final ClusterTemplates templates = new ClusterTemplates(scratch);
    private final Programs programs;
    private final Product product;
    private @Nullable TestClock clock;
    private int clusters;

    TestEnvironment() {
        // Scenarios read the times that commands print.
        programs = Programs.in(scratch, Clock.systemUTC())
                .with(Map.of("TZ", "UTC"))
                .with(Shipped.installation().isPresent() ? realJava() : Map.of());
        product =
                Product.at(shared.tidemark(), scratch, programs, scratch.root().resolve("tidemark.yaml"));
        Runtime.getRuntime().addShutdownHook(new Thread(this::cleanUp, "scenarios-clean-up"));
    }

    /** Installs another copy of Tidemark, for a test that damages it. */
    Product anotherInstallation() {
        Product installed = Product.install(
                SharedInstallation.built(),
                scratch,
                "tidemark-" + nextName(),
                programs,
                scratch.root().resolve("tidemark.yaml"));
        SharedInstallation.makeClassData(installed);
        return installed;
    }

    /** Returns the variable with which the launcher of {@link #product} runs commands in a {@link WarmJava}. */
    public Map<String, String> warmJava() {
        return Map.of("TIDEMARK_JAVA", warmJava.toString());
    }

    /** Returns the variable with which the launcher starts Java for each command. */
    public Map<String, String> realJava() {
        return Map.of("TIDEMARK_JAVA", Shipped.java().toString());
    }

    public synchronized TestClock clock() throws IOException {
        if (clock == null) {
            clock = new TestClock(scratch);
        }
        return clock;
    }

    ClusterTemplates templates() {
        return templates;
    }

    public ScratchDirectory scratch() {
        return scratch;
    }

    public Programs programs() {
        return programs;
    }

    public Product product() {
        return product;
    }

    /** Returns the programs of a major version. */
    public Path postgres(int major) {
        return shared.postgres(major);
    }

    /** Returns a name for a cluster's directory that no other test of this process uses. */
    public synchronized String nextName() {
        clusters++;
        return "c" + clusters;
    }

    private void cleanUp() {
        programs.killAll();
        scratch.close();
        shared.close();
    }

    /** Returns the ends of the servers' logs, for clusters that have not been removed. */
    private String lastLogs() {
        StringBuilder logs = new StringBuilder();
        try (Stream<Path> files = Files.walk(scratch.root(), 3)) {
            for (Path log :
                    files.filter(file -> file.toString().endsWith(".log")).toList()) {
                String all = Files.readString(log, StandardCharsets.UTF_8);
                logs.append(log.getFileName())
                        .append(" of ")
                        .append(Files.getLastModifiedTime(log))
                        .append(":\n")
                        .append(all.substring(Math.max(0, all.length() - LOG_CHARACTERS)))
                        .append('\n');
            }
        } catch (IOException | UncheckedIOException e) {
            logs.append("(and no more of the logs: ").append(e.getMessage()).append(')');
        }
        return logs.toString();
    }

    /**
     * Passes the environment to tests, and prints the servers' logs if a test fails. All test classes of this process share one
     * environment, because it takes long to make.
     */
    public static final class Provided implements ParameterResolver, TestExecutionExceptionHandler {
        /** Makes the environment when the first test needs it. */
        private static final class One {
            static final TestEnvironment LAB = new TestEnvironment();
        }

        @Override
        public void handleTestExecutionException(ExtensionContext context, Throwable failure) throws Throwable {
            System.out.println(
                    "logs of the servers when " + context.getDisplayName() + " failed\n" + One.LAB.lastLogs());
            throw failure;
        }

        @Override
        public boolean supportsParameter(ParameterContext parameter, ExtensionContext context) {
            return parameter.getParameter().getType() == TestEnvironment.class;
        }

        @Override
        public Object resolveParameter(ParameterContext parameter, ExtensionContext context) {
            return One.LAB;
        }
    }
}
