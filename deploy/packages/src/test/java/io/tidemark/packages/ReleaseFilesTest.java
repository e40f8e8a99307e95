package io.tidemark.packages;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import java.io.BufferedInputStream;
import java.io.IOException;
import java.lang.module.ModuleFinder;
import java.lang.module.ModuleReference;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;
import org.junit.jupiter.api.Test;

/** Compares what a release says about itself with its files. Installs nothing. */
final class ReleaseFilesTest {
    private static final String NAME = "tidemark-" + Release.VERSION;
    private static final Path INSTALLATION = Release.TARGET.resolve(NAME);

    private static final Pattern PACKAGE = Pattern.compile("((?:javax?|jdk|sun|com/sun|org)/[a-z0-9/]+)/[A-Z]");
    private static final Pattern LINK = Pattern.compile("]\\((?![a-z]+:|#)([^)#\\s]+)[^)\\s]*\\)");

    /** Libraries name these modules in code that Tidemark does not use. */
    private static final Set<String> UNUSED_MODULES =
            Set.of("java.compiler", "java.desktop", "jdk.httpserver", "jdk.jfr");

    @Test
    void checksums_coverEveryFileOfTheRelease() throws IOException, GeneralSecurityException {
        List<String> expected = new ArrayList<>();
        for (Path file : files(Release.PACKAGES, "tidemark.*")) {
            expected.add(sha256(file) + "  " + file.getFileName());
        }

        assertThat(Files.readAllLines(Release.PACKAGES.resolve("SHA256SUMS")))
                .containsExactlyInAnyOrderElementsOf(expected)
                .hasSize(files(Release.PACKAGES, ".*").size() - 1)
                .hasSize(Release.isPackaged(".rpm") ? 5 : 4);
    }

    @Test
    void billOfMaterials_hasTheRuntime_andEachJarWithItsDigest() throws IOException, GeneralSecurityException {
        JsonObject bill = JsonParser.parseString(Files.readString(Release.PACKAGES.resolve(NAME + ".cdx.json")))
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
        String deb = files(Release.PACKAGES, ".*\\.deb").get(0).toString();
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
        Set<String> packages = new HashSet<>();
        for (Path jar : files(INSTALLATION, "(?!jrt-fs).*\\.jar")) {
            addNamedPackages(jar, packages);
        }

        Set<String> named = new TreeSet<>();
        for (ModuleReference module : ModuleFinder.ofSystem().findAll()) {
            if (!Collections.disjoint(packages, module.descriptor().packages())) {
                named.add(module.descriptor().name());
            }
        }
        named.removeAll(UNUSED_MODULES);
        String release = Files.readString(INSTALLATION.resolve("runtime/release"));
        assertThat(named).contains("java.base").isSubsetOf(release.split("[\\s\"]"));
    }

    @Test
    void pages_linkOnlyToFilesOfTheirPackage() throws IOException {
        for (Path share : List.of(INSTALLATION.resolve("share"), Release.TARGET.resolve("system/usr/share"))) {
            assertThat(files(share, ".*\\.md")).isNotEmpty();
            for (Path page : files(share, ".*\\.md")) {
                for (Matcher link = LINK.matcher(Files.readString(page)); link.find(); ) {
                    assertThat(page.resolveSibling(link.group(1)))
                            .as(page.toString())
                            .exists()
                            .startsWith(share);
                }
            }
        }
    }

    /** Reads the names from the bytes of the classes. jdeps refuses jars that name missing modules, and takes minutes without that check. */
    private static void addNamedPackages(Path jar, Set<String> packages) throws IOException {
        try (ZipInputStream zip = new ZipInputStream(new BufferedInputStream(Files.newInputStream(jar)))) {
            for (ZipEntry entry = zip.getNextEntry(); entry != null; entry = zip.getNextEntry()) {
                if (entry.getName().matches("(?!META-INF|module-info).*\\.class")) {
                    PACKAGE.matcher(new String(zip.readAllBytes(), ISO_8859_1))
                            .results()
                            .forEach(name -> packages.add(name.group(1).replace('/', '.')));
                }
            }
        }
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
