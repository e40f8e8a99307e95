package io.tidemark.pipeline.repository.catalog.server;

import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import io.tidemark.pipeline.base.failure.IntegrityFailed;
import io.tidemark.pipeline.base.failure.NotInThisVersion;
import io.tidemark.pipeline.repository.catalog.manifest.FileMode;
import io.tidemark.pipeline.repository.catalog.manifest.FilePath;
import io.tidemark.pipeline.repository.catalog.text.JsonFields;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Base64;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * The configuration files of a server. A backup has them as JSON in one file, {@value #NAME}, which no restore writes as it is. So
 * they are verified, copied and expired like all other files. Secret. All paths are those of the origin: a restore may use them to
 * name files, and never to choose a place.
 *
 * @param main the files that the server reads first, by their usual names
 * @param directories those that are included as a whole, even if they are empty
 */
public record StoredConfiguration(
        Path dataDirectory, Map<String, Path> main, List<Member> files, List<Path> directories) {
    public static final String NAME = "tidemark.server-config";
    public static final FilePath PATH = FilePath.of(NAME);

    public static final String SETTINGS = "postgresql.conf";
    public static final String HBA = "pg_hba.conf";
    public static final String IDENT = "pg_ident.conf";

    /** The content of all files together. A restore reads them into memory. */
    public static final int MOST_BYTES = 2 << 20;

    private static final int FORMAT = 1;

    public StoredConfiguration {
        main = Map.copyOf(main);
        files = List.copyOf(files);
        directories = List.copyOf(directories);
    }

    /** What a file is for. */
    public enum Role {
        SETTINGS,
        RULES,
        /** One of Debian's files beside {@code postgresql.conf}. */
        DEBIAN,
        /** The user has listed it. */
        LISTED;

        @Override
        public String toString() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    /**
     * @param text the content in Latin-1, which keeps every byte
     * @param isInBackup whether it is also an ordinary file of the backup
     */
    public record Member(Path path, Role role, FileMode mode, String text, boolean isInBackup) {
        @Override
        public String toString() {
            return path.toString();
        }
    }

    public Optional<Member> file(Path path) {
        return files.stream().filter(file -> file.path().equals(path)).findFirst();
    }

    /** Returns the stored files that {@code include_dir} reads in a directory, in its order. */
    public List<Member> filesIn(Path directory) {
        return files.stream()
                .filter(file -> directory.equals(file.path().getParent())
                        && Includes.isReadInDirectory(String.valueOf(file.path().getFileName())))
                .sorted(Comparator.comparing(Member::path))
                .toList();
    }

    public byte[] content() {
        JsonObject first = new JsonObject();
        new TreeMap<>(main).forEach((name, path) -> first.addProperty(name, path.toString()));
        JsonArray all = new JsonArray();
        for (Member file : files) {
            JsonObject one = new JsonObject();
            one.addProperty("path", file.path().toString());
            one.addProperty("role", file.role().toString());
            one.addProperty("mode", file.mode().bits());
            one.addProperty("inBackup", file.isInBackup() ? 1 : 0);
            one.addProperty(
                    "base64", Base64.getEncoder().encodeToString(file.text().getBytes(StandardCharsets.ISO_8859_1)));
            all.add(one);
        }
        JsonArray whole = new JsonArray();
        directories.forEach(directory -> whole.add(directory.toString()));
        JsonObject json = new JsonObject();
        json.addProperty("format", FORMAT);
        json.addProperty("dataDirectory", dataDirectory.toString());
        json.add("main", first);
        json.add("files", all);
        json.add("directories", whole);
        return (json + "\n").getBytes(StandardCharsets.UTF_8);
    }

    /**
     * @throws IntegrityFailed for anything that {@link #content} does not write
     * @throws NotInThisVersion for another format
     */
    public static StoredConfiguration parse(byte[] content) {
        try {
            JsonFields fields = JsonFields.parse(NAME, ByteBuffer.wrap(content));
            long format = fields.whole("format", 0, Integer.MAX_VALUE);
            if (format != FORMAT) {
                throw new NotInThisVersion(NAME + " has format " + format + ", this version knows " + FORMAT);
            }
            JsonFields first = fields.object("main");
            Map<String, Path> main = new HashMap<>();
            for (String name : List.of(SETTINGS, HBA, IDENT)) {
                main.put(name, first.parsed(name, StoredConfiguration::path));
            }
            return new StoredConfiguration(
                    fields.parsed("dataDirectory", StoredConfiguration::path),
                    main,
                    fields.objects("files").stream()
                            .map(StoredConfiguration::member)
                            .toList(),
                    fields.texts("directories", StoredConfiguration::path));
        } catch (IllegalArgumentException refused) {
            throw new IntegrityFailed(String.valueOf(refused.getMessage()), refused);
        }
    }

    private static Member member(JsonFields fields) {
        return new Member(
                fields.parsed("path", StoredConfiguration::path),
                fields.word("role", Role.class),
                new FileMode(fields.integer("mode", 0, 0777)),
                new String(fields.parsed("base64", Base64.getDecoder()::decode), StandardCharsets.ISO_8859_1),
                fields.integer("inBackup", 0, 1) == 1);
    }

    /** A path with {@code ..} could lead out of the directory below which a restore puts it. */
    private static Path path(String text) {
        Path path = Path.of(text);
        if (!path.isAbsolute() || path.getNameCount() == 0 || !path.equals(path.normalize())) {
            throw new IllegalArgumentException("'" + text + "' is not an absolute path without . and ..");
        }
        return path;
    }
}
