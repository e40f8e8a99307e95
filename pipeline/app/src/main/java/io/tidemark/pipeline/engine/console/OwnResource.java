package io.tidemark.pipeline.engine.console;

import java.io.IOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;

/** Reads a resource from the jar of a class. A class loader would open all jars before that one, which takes as long as Java's start. */
public final class OwnResource {
    private OwnResource() {}

    /** Returns the text of a file in the package of a class. Blocks. */
    public static String text(Class<?> beside, String name) throws IOException {
        String entry = beside.getPackageName().replace('.', '/') + "/" + name;
        Path home = Path.of(URI.create(
                beside.getProtectionDomain().getCodeSource().getLocation().toString()));
        if (Files.isDirectory(home)) {
            return Files.readString(home.resolve(entry));
        }
        try (ZipFile jar = new ZipFile(home.toFile())) {
            ZipEntry found = jar.getEntry(entry);
            if (found == null) {
                throw new NoSuchFileException(home + "!/" + entry);
            }
            return new String(jar.getInputStream(found).readAllBytes(), StandardCharsets.UTF_8);
        }
    }
}
