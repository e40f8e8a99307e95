package io.tidemark.packages;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.spi.ToolProvider;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Compares what a release says about itself with its files. Installs nothing. */
final class ReleaseFilesTest {
    private static final String NAME = "tidemark-" + System.getProperty("tidemark.version");
    private static final Path INSTALLATION = CleanSystem.TARGET.resolve(NAME);

    /** Libraries name these modules in code that Tidemark does not use. */
    private static final Set<String> UNUSED_MODULES = Set.of("java.compiler", "java.desktop", "jdk.jfr");

    @Test
    void checksums_coverEveryFileOfTheRelease() throws IOException, GeneralSecurityException {
        List<String> expected = new ArrayList<>();
        for (Path file : files(CleanSystem.PACKAGES, "tidemark.*")) {
            expected.add(sha256(file) + "  " + file.getFileName());
        }

        assertThat(Files.readAllLines(CleanSystem.PACKAGES.resolve("SHA256SUMS")))
                .containsExactlyInAnyOrderElementsOf(expected)
                .hasSize(files(CleanSystem.PACKAGES, ".*").size() - 1)
                .hasSize(CleanSystem.isPackaged(".rpm") ? 5 : 4);
    }

    @Test
    void billOfMaterials_hasTheRuntime_andEachJarWithItsDigest() throws IOException, GeneralSecurityException {
        JsonObject bill = JsonParser.parseString(Files.readString(CleanSystem.PACKAGES.resolve(NAME + ".cdx.json")))
                .getAsJsonObject();
        List<String> components = bill.getAsJsonArray("components").asList().stream()
                .map(JsonElement::toString)
                .toList();

        assertThat(bill.get("bomFormat").getAsString()).isEqualTo("CycloneDX");
        assertThat(components).anyMatch(component -> component.contains("\"name\":\"OpenJDK\""));
        // The program's own jar is the subject of the bill, and jrt-fs.jar is a part of the runtime.
        List<Path> jars = files(INSTALLATION, "(?!pipeline-|jrt-fs).*\\.jar");
        assertThat(jars).isNotEmpty();
        for (Path jar : jars) {
            String digest = sha256(jar);
            assertThat(components.stream().anyMatch(component -> component.contains(digest)))
                    .as(jar.toString())
                    .isTrue();
        }
    }

    @Test
    void statedCLibrary_hasEverySymbolVersionThatALibraryNames() throws IOException, InterruptedException {
        String deb = files(CleanSystem.PACKAGES, ".*\\.deb").get(0).toString();
        Process dpkg = new ProcessBuilder("dpkg-deb", "--field", deb, "Depends").start();
        String depends = new String(dpkg.getInputStream().readAllBytes(), UTF_8);
        assertThat(dpkg.waitFor()).isZero();
        int stated = Integer.parseInt(depends.replaceAll("(?s).*libc6 \\(>= 2\\.([0-9]+).*", "$1"));

        List<Path> libraries = files(INSTALLATION, ".*\\.so|java");
        assertThat(libraries).isNotEmpty();
        for (Path library : libraries) {
            assertThat(Pattern.compile("GLIBC_2\\.([0-9]+)")
                            .matcher(Files.readString(library, ISO_8859_1))
                            .results())
                    .as(library.toString())
                    .allMatch(version -> Integer.parseInt(version.group(1)) <= stated);
        }
    }

    /** A missing module shows only when the code that needs it runs, which can be a rare path of one kind of store. */
    @Test
    void runtime_hasEachModuleThatAJarNames() throws IOException {
        List<String> arguments = new ArrayList<>(List.of("-summary", "--multi-release", "base"));
        files(INSTALLATION, "(?!jrt-fs).*\\.jar").forEach(jar -> arguments.add(jar.toString()));
        StringWriter said = new StringWriter();
        PrintWriter out = new PrintWriter(said, true);
        int code = ToolProvider.findFirst("jdeps").orElseThrow().run(out, out, arguments.toArray(String[]::new));
        assertThat(code).as(said.toString()).isZero();

        Set<String> named = new TreeSet<>();
        Pattern.compile("(?m)-> ((?:java|jdk)\\.[a-z.]+)$")
                .matcher(said.toString())
                .results()
                .forEach(module -> named.add(module.group(1)));
        named.removeAll(UNUSED_MODULES);
        String release = Files.readString(INSTALLATION.resolve("runtime/release"));
        assertThat(named).contains("java.base").isSubsetOf(release.split("[\\s\"]"));
    }

    private static List<Path> files(Path directory, String name) throws IOException {
        try (Stream<Path> all = Files.walk(directory)) {
            return all.filter(Files::isRegularFile)
                    .filter(file -> file.getFileName().toString().matches(name))
                    .toList();
        }
    }

    private static String sha256(Path file) throws IOException, GeneralSecurityException {
        return HexFormat.of().formatHex(MessageDigest.getInstance("SHA-256").digest(Files.readAllBytes(file)));
    }
}
