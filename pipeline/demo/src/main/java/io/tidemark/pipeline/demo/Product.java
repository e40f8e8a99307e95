package io.tidemark.pipeline.demo;

import io.tidemark.pipeline.base.failure.PostgresFailed;
import io.tidemark.pipeline.base.host.Installation;
import io.tidemark.pipeline.demo.scratch.Programs;
import io.tidemark.pipeline.demo.scratch.ScratchDirectory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * Runs commands of an installed Tidemark. If root starts the demo, its servers run as another user, who may not be able to read
 * a source tree below {@code /root}. Then the launcher and the jars are copied into a scratch directory, which everybody can
 * read and only the caller can change.
 */
public final class Product {
    private static final Duration LIMIT = Duration.ofMinutes(10);

    private final Programs programs;
    private final Path launcher;
    private final Path configuration;
    private final Path workingDirectory;

    private Product(Programs programs, Path launcher, Path configuration, Path workingDirectory) {
        this.programs = programs;
        this.launcher = launcher;
        this.configuration = configuration;
        this.workingDirectory = workingDirectory;
    }

    /**
     * Returns the original installation if the servers' account can read it, and a copy otherwise. The class-data archives,
     * which make starts faster, fit the original place.
     */
    static Product forAccountOf(
            Installation original, ScratchDirectory scratch, Programs programs, Path configuration) {
        Programs.Outcome unreadable = programs.run(
                List.of(
                        "find",
                        "-L",
                        original.launcher().toString(),
                        original.libraries().toString(),
                        "-maxdepth",
                        "1",
                        "!",
                        "-readable"),
                scratch.root(),
                LIMIT);
        return unreadable.succeeded() && unreadable.output().isBlank()
                ? at(original, scratch, programs, configuration)
                : install(original, scratch, "tidemark", programs, configuration);
    }

    /** Returns the original installation, which the servers' account must be able to read. */
    public static Product at(Installation original, ScratchDirectory scratch, Programs programs, Path configuration) {
        return new Product(programs, original.launcher(), configuration, scratch.root());
    }

    /**
     * Copies the installation to {@code <scratch>/<place>}.
     *
     * @param configuration the configuration file for its commands
     */
    public static Product install(
            Installation original, ScratchDirectory scratch, String place, Programs programs, Path configuration) {
        scratch.readable(place);
        Path bin = scratch.readable(place + "/bin");
        Path lib = scratch.readable(place + "/lib");
        try {
            Path launcher = copy(original.launcher(), bin, "rwxr-xr-x");
            copy(original.launcher().resolveSibling("java.sh"), bin, "rw-r--r--");
            for (Path file : original.files()) {
                copy(file, lib, Files.isExecutable(file) ? "rwxr-xr-x" : "rw-r--r--");
            }
            copyTree(original.libraries().resolve("cloud"), scratch, place + "/lib/cloud");
            copyTree(original.libraries().resolve("plugin"), scratch, place + "/lib/plugin");
            copyTree(original.launcher().resolveSibling("../runtime").normalize(), scratch, place + "/runtime");
            return new Product(programs, launcher, configuration, scratch.root());
        } catch (IOException e) {
            throw new PostgresFailed("cannot copy Tidemark to " + scratch.root(), e);
        }
    }

    /**
     * Copies a directory if it exists. Symbolic links are left out: in a Java runtime they lead only to licence texts.
     */
    private static void copyTree(Path tree, ScratchDirectory scratch, String place) throws IOException {
        if (!Files.isDirectory(tree)) {
            return;
        }
        try (Stream<Path> files = Files.walk(tree)) {
            for (Path file : files.filter(one -> !Files.isSymbolicLink(one)).toList()) {
                Path name = tree.relativize(file);
                if (Files.isDirectory(file)) {
                    scratch.readable(name.toString().isEmpty() ? place : place + "/" + name);
                } else {
                    Path directory = scratch.root().resolve(place).resolve(name).resolveSibling(".");
                    copy(file, directory.normalize(), Files.isExecutable(file) ? "rwxr-xr-x" : "rw-r--r--");
                }
            }
        }
    }

    private static Path copy(Path file, Path directory, String permissions) throws IOException {
        Path target = directory.resolve(file.getFileName().toString());
        Files.copy(file, target);
        // A class-data archive is only valid for jars with the same modification time.
        Files.setLastModifiedTime(target, Files.getLastModifiedTime(file));
        Files.setPosixFilePermissions(target, PosixFilePermissions.fromString(permissions));
        return target;
    }

    /** Returns the same installation with another configuration file. */
    public Product withConfiguration(Path other) {
        return new Product(programs, launcher, other, workingDirectory);
    }

    /** Returns the same installation, with commands that start in another directory. */
    public Product in(Path directory) {
        return new Product(programs, launcher, configuration, directory);
    }

    /** Returns the same installation, with commands that get another environment. */
    public Product with(Programs others) {
        return new Product(others, launcher, configuration, workingDirectory);
    }

    public Path launcher() {
        return launcher;
    }

    public Path configuration() {
        return configuration;
    }

    /** Returns the {@code archive_command} for a server in this scratch directory. */
    public String archiveCommand() {
        return launcher + " archive-push --config " + configuration + " %p";
    }

    /** Runs a command to its end. */
    public Programs.Outcome run(String verb, String... arguments) {
        return programs.run(commandLine(verb, arguments), workingDirectory, LIMIT);
    }

    /** Starts a command. */
    public Programs.Running start(String verb, String... arguments) {
        return programs.start(commandLine(verb, arguments), workingDirectory);
    }

    private List<String> commandLine(String verb, String... arguments) {
        List<String> command =
                new ArrayList<>(List.of(launcher.toString(), verb, "--config", configuration.toString()));
        command.addAll(List.of(arguments));
        return command;
    }
}
