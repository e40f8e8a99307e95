package io.tidemark.pipeline.version;

import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.net.URL;
import java.nio.charset.StandardCharsets;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;

/** Reads a resource from the jar of a class. A class loader would open all jars before that one, which takes as long as Java's start. */
public final class OwnResource {
    private OwnResource() {}

    /** Returns the text of a file in the package of a class. Blocks. */
    public static String text(Class<?> beside, String name) throws IOException {
        URL location = beside.getProtectionDomain().getCodeSource().getLocation();
        // A class from the class data has no location if the installation was moved, as each package is.
        if (location == null || !location.getPath().endsWith(".jar")) {
            return fromClassLoader(beside, name);
        }
        String entry = beside.getPackageName().replace('.', '/') + "/" + name;
        Path home = Path.of(URI.create(location.toString()));
        try (ZipFile jar = new ZipFile(home.toFile())) {
            ZipEntry found = jar.getEntry(entry);
            if (found == null) {
                throw new NoSuchFileException(home + "!/" + entry);
            }
            return new String(jar.getInputStream(found).readAllBytes(), StandardCharsets.UTF_8);
        }
    }

    private static String fromClassLoader(Class<?> beside, String name) throws IOException {
        try (InputStream in = beside.getResourceAsStream(name)) {
            if (in == null) {
                throw new NoSuchFileException(name);
            }
            return new String(in.readAllBytes(), StandardCharsets.UTF_8);
        }
    }
}
