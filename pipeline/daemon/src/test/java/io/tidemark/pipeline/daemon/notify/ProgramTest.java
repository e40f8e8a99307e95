package io.tidemark.pipeline.daemon.notify;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Instant;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class ProgramTest {
    @Test
    void program_getsTheTextsAsTheyAre(@TempDir Path directory) throws IOException {
        Path program = Files.writeString(
                directory.resolve("notify me"), "#!/bin/sh\n{ printf '%s|%s|' \"$1\" \"$2\"; cat; } >\"$0.got\"\n");
        Files.setPosixFilePermissions(program, PosixFilePermissions.fromString("rwx------"));
        String text = "$(echo a) `echo b`; 'c' \"d\"";

        new Program(program)
                .send(new Notice(
                        Notice.State.PROBLEM,
                        "db1",
                        new Problem("key", text, text, Instant.EPOCH, Instant.EPOCH, null, null)));

        String subject = "Tidemark on db1: PROBLEM: " + text;
        assertThat(directory.resolve("notify me.got")).hasContent("problem|" + subject + "|" + subject + "\n" + text);
    }
}
