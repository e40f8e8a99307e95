package io.tidemark.it.cluster;

import com.sun.jna.Native;
import io.tidemark.pipeline.CommandHost;
import io.tidemark.pipeline.demo.scratch.ScratchDirectory;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.URISyntaxException;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;

/**
 * Installs the script {@code warm/java} as if it were a Java. With it, the launcher runs commands in processes that stay, as
 * {@link CommandHost} describes. Most of a short command's processor time goes into the start of Java.
 */
final class WarmJava {
    private static final String HOME = "warm-java";

    private WarmJava() {}

    /** Returns the value for {@code TIDEMARK_JAVA}. */
    static Path installIn(ScratchDirectory scratch) {
        Path real = Shipped.javaHome();
        scratch.readable(HOME);
        scratch.given(HOME + "/idle");
        Path program = scratch.readable(HOME + "/bin").resolve("java");
        try (InputStream script = WarmJava.class.getResourceAsStream("/warm/java")) {
            Files.write(program, script.readAllBytes());
            Files.setPosixFilePermissions(program, PosixFilePermissions.fromString("rwxr-xr-x"));
            scratch.readableFile(HOME + "/release", Files.readAllBytes(real.resolve("release")));
            scratch.readableFile(HOME + "/program", (real.resolve("bin/java") + "\n").getBytes(StandardCharsets.UTF_8));
            copyClasses(scratch);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } catch (URISyntaxException e) {
            throw new IllegalStateException(e);
        }
        return program;
    }

    /** The servers' user may not be able to read the source tree. */
    private static void copyClasses(ScratchDirectory scratch) throws IOException, URISyntaxException {
        scratch.readableFile(
                HOME + "/jna.jar",
                Files.readAllBytes(Path.of(Native.class
                        .getProtectionDomain()
                        .getCodeSource()
                        .getLocation()
                        .toURI())));
        String place = HOME;
        for (String part : ("classes." + CommandHost.class.getPackageName()).split("\\.", -1)) {
            place += "/" + part;
            scratch.readable(place);
        }
        Path compiled =
                Path.of(CommandHost.class.getResource("CommandHost.class").toURI());
        try (DirectoryStream<Path> classes = Files.newDirectoryStream(compiled.getParent(), "*.class")) {
            for (Path file : classes) {
                scratch.readableFile(place + "/" + file.getFileName(), Files.readAllBytes(file));
            }
        }
    }
}
