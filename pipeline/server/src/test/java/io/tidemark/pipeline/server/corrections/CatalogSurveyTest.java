package io.tidemark.pipeline.server.corrections;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.pipeline.postgres.wal.log.LogFacts;
import io.tidemark.pipeline.postgres.wal.log.LogInspector;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class CatalogSurveyTest {
    private static final int PAGE_BYTES = 8192;
    private static final int COLLATION = 12_345;

    @TempDir
    Path directory;

    /** Returns a page with one frozen row. */
    private static byte[] page(ByteBuffer columns) {
        ByteBuffer page = ByteBuffer.allocate(PAGE_BYTES).order(ByteOrder.LITTLE_ENDIAN);
        int at = 4096;
        page.putShort(12, (short) 28).putInt(24, at | 1 << 15 | (24 + columns.position()) << 17);
        page.putInt(at, 2).put(at + 22, (byte) 24).put(at + 24, columns, 0, columns.position());
        return page.array();
    }

    /** @param texts separated by spaces */
    private static byte[] named(int oid, char provider, int textsAt, String texts) {
        ByteBuffer row = ByteBuffer.allocate(512).order(ByteOrder.LITTLE_ENDIAN);
        row.putInt(0, oid).put(4, (byte) 'x').put(76, (byte) provider).position(textsAt);
        for (String text : texts.split(" ", -1)) {
            row.put((byte) (2 * text.length() + 3)).put(text.getBytes(StandardCharsets.US_ASCII));
        }
        return page(row);
    }

    private CatalogSurvey surveyed(String database, String collation, String use) throws IOException {
        ByteBuffer map = ByteBuffer.allocate(8).order(ByteOrder.LITTLE_ENDIAN).putInt(0x592717);
        Files.write(directory.resolve("pg_filenode.map"), map.array());
        for (String empty : List.of("2328", "6100", "2608", "2610", "3350")) {
            Files.write(directory.resolve(empty), new byte[0]);
        }
        Files.write(directory.resolve("1262"), named(5, database.charAt(0), 96, database.substring(2)));
        Files.write(directory.resolve("3456"), named(COLLATION, collation.charAt(0), 84, collation.substring(2)));
        if (use.matches("[0-9]+")) {
            Files.write(
                    directory.resolve(use),
                    page(ByteBuffer.allocate(8)
                            .order(ByteOrder.LITTLE_ENDIAN)
                            .putInt(7)
                            .putInt(COLLATION)));
        }
        CatalogSurvey survey = new CatalogSurvey(
                EnumSet.allOf(Corrections.Kind.class),
                library -> library == StoredCollation.Library.C
                        ? Set.of("2.36")
                        : use.equals("no programs") ? Set.of() : Set.of("153.120", "153.120.42"));
        LocalCatalogs catalogs = new LocalCatalogs(directory, PAGE_BYTES, 17);
        survey.readShared(catalogs, Set.of());
        survey.readDatabase(catalogs);
        return survey;
    }

    private static String words(NeededCorrections needed) {
        return "found " + new TreeSet<>(needed.found().keySet()) + " doubted "
                + needed.all().keySet().stream()
                        .filter(kind -> !needed.found().containsKey(kind))
                        .toList();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        c C C                    | i de 153.120.42    | 2610        | found [] doubted []
        c en_US en_US 2.36       | i de 153.14        | unused      | found [] doubted []
        c C.UTF-8 C.UTF-8        | c POSIX POSIX      | 2608        | found [] doubted []
        b C C C.UTF-8 1          | i de 153.120       | 3350        | found [] doubted []
        c en_US en_US 2.28       | i de 153.120       | unused      | found [COLLATIONS] doubted []
        c en_US.utf8 en_US.utf8  | i de 153.120       | unused      | found [COLLATIONS] doubted []
        i C C de 153.14          | i de 153.120       | unused      | found [COLLATIONS] doubted []
        c C C                    | i de 153.14        | 2608        | found [COLLATIONS] doubted []
        c C C                    | i de               | 2610        | found [COLLATIONS] doubted []
        c C C                    | c de_DE de_DE 2.31 | 3350        | found [COLLATIONS] doubted []
        i C C de 153.120         | i de 153.120       | no programs | found [] doubted [COLLATIONS]
        c C C                    | i de 153.120       | 2328        | found [DISCONNECT] doubted []
        c C C                    | i de 153.120       | 6100        | found [DISCONNECT] doubted []
        """)
    void catalogs_decide(String database, String collation, String use, String expected) throws IOException {
        assertThat(words(surveyed(database, collation, use).result())).isEqualTo(expected);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        153.14  | 16400 | false | found [] doubted []
        153.120 | 16400 | true  | found [] doubted []
        153.14  | 16400 | true  | found [] doubted [COLLATIONS]
        153.120 | 2328  | false | found [] doubted [DISCONNECT]
        153.120 | 6100  | false | found [] doubted [DISCONNECT]
        153.120 | 1417  | false | found [] doubted [DISCONNECT]
        """)
    void wal_addsDoubt(String unusedVersion, int grownFile, boolean mayMakeIndex, String expected) throws IOException {
        CatalogSurvey survey = surveyed("c C C", "i de " + unusedVersion, "unused");
        LogInspector inspector = new LogInspector();
        inspector.addsPage(5, grownFile, 0);
        LogFacts facts = inspector.facts(List.of());

        survey.readWal(mayMakeIndex ? facts.with(LogFacts.Part.NAMES) : facts);

        assertThat(words(survey.result())).isEqualTo(expected);
    }
}
