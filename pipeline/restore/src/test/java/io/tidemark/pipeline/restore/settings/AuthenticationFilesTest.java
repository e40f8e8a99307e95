package io.tidemark.pipeline.restore.settings;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class AuthenticationFilesTest {
    private static final String PATRONI = "# It will be overwritten by Patroni!\n";
    private final List<String> remarks = new ArrayList<>();

    @TempDir
    Path directory;

    private String moved(String configuration) {
        return new String(
                new AuthenticationFiles(Path.of("/srv/größer's"), name -> name.startsWith("pg_"), remarks::add)
                        .in(configuration.getBytes(StandardCharsets.UTF_8)),
                StandardCharsets.UTF_8);
    }

    @Test
    void filesInTheOriginsDirectory_moveWithIt_whetherThatIsOnThisHostOrNot() throws IOException {
        Files.createFile(directory.resolve("PG_VERSION"));
        assertThat(moved("# ä\nhba_file = '" + directory + "/pg_hba.conf'"))
                .isEqualTo("# ä\nhba_file = '/srv/größer''s/pg_hba.conf'");
        assertThat(moved(PATRONI + "ident_file = '/gone/pg_ident.conf'\n"))
                .isEqualTo(PATRONI + "ident_file = '/srv/größer''s/pg_ident.conf'\n");
    }

    @Test
    void filesElsewhere_stay_andAMissingOneIsNamed() throws IOException {
        String all = PATRONI + "hba_file = '" + Files.createFile(directory.resolve("pg_hba.conf"))
                + "'\n#hba_file = '/gone/pg_hba.conf'\nhba_file = 'pg_hba.conf'\nident_file = '/etc/gone/pg_ident.conf'\n";
        assertThat(moved(all)).isEqualTo(all);
        assertThat(remarks).singleElement().asString().contains("/etc/gone/pg_ident.conf", "cannot be read");
    }
}
