package io.tidemark.pipeline.cli.restore;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.pipeline.postgres.wal.encoding.ServerEncoding;
import io.tidemark.pipeline.rescue.dump.DatabaseExport;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

final class LoadCommandsTest {
    @Test
    void word_givesTheShellEveryByte_andTheTerminalNoControlCharacter() throws IOException {
        byte[] bytes = new byte[255];
        for (int i = 0; i < bytes.length; i++) {
            bytes[i] = (byte) (i + 1);
        }
        String word = LoadCommands.word(ServerEncoding.SQL_ASCII.decode(bytes));

        Process shell = new ProcessBuilder("/bin/sh").start();
        try (OutputStream script = shell.getOutputStream()) {
            script.write(("printf %s " + word).getBytes(StandardCharsets.UTF_8));
        }
        assertThat(shell.getInputStream().readAllBytes()).isEqualTo(bytes);
        assertThat(word).matches("[ -~\n]+");
    }

    @Test
    void configuredRoleThatIsNoSuperuser_isReplaced_andALargeDatabaseTakesManyTransactions() {
        DatabaseExport.Load load = new DatabaseExport.Load(
                "shop",
                "UTF8",
                List.of(),
                List.of("A"),
                List.of(),
                List.of(),
                /* fitsOneTransaction= */ false,
                List.of("B"),
                List.of("boss"),
                null);

        assertThat(new LoadCommands(load, Map.of("user", "backup", "passfile", "/p"), Path.of("/nowhere/pg_dump"))
                        .text(Path.of("/shop.dump"), null))
                .contains("pg_restore -d 'dbname=shop user=boss' --exit-on-error /shop.dump &&")
                .doesNotContain("backup", "passfile");
    }
}
