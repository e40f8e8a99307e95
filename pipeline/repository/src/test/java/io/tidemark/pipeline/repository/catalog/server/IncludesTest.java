package io.tidemark.pipeline.repository.catalog.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.tidemark.pipeline.base.failure.IntegrityFailed;
import io.tidemark.pipeline.base.failure.TidemarkException;
import io.tidemark.pipeline.repository.catalog.manifest.FileMode;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Reads the names of further files as PostgreSQL does, and the stored form of a configuration. */
final class IncludesTest {
    private static final Path FILE = Path.of("/etc/pg/postgresql.conf");
    private static final String SETTINGS =
            "INCLUDE='a''s.conf' # why\r\n#include 'off'\n include_dir conf.d\ninclude_if_exists = '../b'\ninclude.other = 'no'\n";
    private static final String RULES =
            "include \"a b\"\nhost @dbs,x \"@no\" all ldap user@example # @none\ninclude_dir /hba.d\n";

    @Test
    void settings_andRules_nameTheirFiles() {
        assertThat(named(SETTINGS, Includes.Syntax.SETTINGS))
                .containsExactly("FILE /etc/pg/a's.conf", "DIRECTORY /etc/pg/conf.d", "FILE_IF_EXISTS /etc/b");
        assertThat(named(RULES, Includes.Syntax.RULES))
                .containsExactly("FILE /etc/pg/a b", "FILE /etc/pg/dbs", "DIRECTORY /hba.d");
    }

    private static Stream<String> named(String text, Includes.Syntax syntax) {
        return Includes.in(FILE, text, syntax).stream().map(include -> include.kind() + " " + include.path());
    }

    @Test
    void storedPath_thatLeadsUpwards_isRefused() {
        String json = new String(stored().content(), StandardCharsets.UTF_8);

        assertThat(StoredConfiguration.parse(stored().content())).isEqualTo(stored());
        assertThatThrownBy(() -> StoredConfiguration.parse(
                        json.replace("/etc/pg/", "/etc/../../").getBytes(StandardCharsets.UTF_8)))
                .isInstanceOf(IntegrityFailed.class);
    }

    @Test
    void changedBytes_giveAResultOrAClearRefusal() {
        Random random = new Random(20_261_229);
        for (int i = 0; i < 2000; i++) {
            String text = new String(
                    changed((SETTINGS + RULES).getBytes(StandardCharsets.ISO_8859_1), random),
                    StandardCharsets.ISO_8859_1);
            for (Includes.Syntax syntax : Includes.Syntax.values()) {
                assertThat(Includes.in(FILE, text, syntax))
                        .allMatch(include -> include.path().isAbsolute() && include.end() <= text.length());
            }
            byte[] json = changed(stored().content(), random);
            assertThat(catchThrowable(() -> StoredConfiguration.parse(json)))
                    .satisfiesAnyOf(
                            failure -> assertThat(failure).isNull(),
                            failure -> assertThat(failure).isInstanceOf(TidemarkException.class));
        }
    }

    private static byte[] changed(byte[] bytes, Random random) {
        for (int i = random.nextInt(3); i >= 0; i--) {
            bytes[random.nextInt(bytes.length)] =
                    random.nextBoolean() ? bytes[random.nextInt(bytes.length)] : (byte) random.nextInt(128);
        }
        return bytes;
    }

    private static StoredConfiguration stored() {
        return new StoredConfiguration(
                Path.of("/data"),
                Map.of(
                        StoredConfiguration.SETTINGS,
                        FILE,
                        StoredConfiguration.HBA,
                        Path.of("/h"),
                        StoredConfiguration.IDENT,
                        Path.of("/i")),
                List.of(new StoredConfiguration.Member(
                        FILE,
                        StoredConfiguration.Role.SETTINGS,
                        new FileMode(0644),
                        SETTINGS,
                        /* isInBackup= */ false)),
                List.of(Path.of("/etc/pg/conf.d")));
    }
}
