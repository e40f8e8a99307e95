package io.tidemark.pipeline.rescue.scratch;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.pipeline.base.failure.RefusedForSafety;
import io.tidemark.pipeline.base.failure.UsageError;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class ScratchPartsTest {
    @TempDir
    Path directory;

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            value = {
                "shop: SELECT true | shop | SELECT true",
                "\"a: \"\"b\": SELECT true | a: \"b | SELECT true",
                "SELECT 'a: b'::text > '' | postgres | SELECT 'a: b'::text > ''",
                "--note: x | postgres | --note: x"
            })
    void check_mayBeginWithItsDatabase(String text, String database, String query) {
        assertThat(SqlCheck.parse("n", text, "postgres")).isEqualTo(new SqlCheck("n", database, query));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "archive_mode=on",
                "Listen_Addresses=*",
                "data_directory=/srv",
                "recovery_target_time=",
                "restore_command=true",
                "max_logical_replication_workers=4",
                "archive-mode=on",
                "work_mem"
            })
    void settingThatReachesProduction_orChangesTheTarget_isRefused(String setting) {
        assertThatThrownBy(() -> ScratchSettings.of(directory, directory, List.of(setting)))
                .isInstanceOf(UsageError.class);
    }

    @Test
    void settingOfTheUser_winsOverTheModestOne() {
        assertThat(ScratchSettings.of(directory, directory, List.of("shared_buffers=4GB")))
                .containsSubsequence("shared_buffers=256MB", "shared_buffers=4GB", "listen_addresses=");
    }

    @Test
    void rows_areCounted_whateverTheyContain_butNotInAScriptThatWasCut() throws IOException {
        String whole =
                "-- COPY x FROM stdin;\nCOPY a (b) FROM stdin;\nCOPY c FROM stdin;\n\n\\\\.\n\\.\n\nCOPY \"d\"  FROM stdin;\n1\n";
        assertThat(WrittenRows.inScript(new ByteArrayInputStream(whole.getBytes(StandardCharsets.UTF_8))))
                .isEqualTo(3);
        assertThat(WrittenRows.inScript(new ByteArrayInputStream((whole + "\\.\n").getBytes(StandardCharsets.UTF_8))))
                .isEqualTo(4);
    }

    @Test
    void place_goesWithItsUnfinishedFile_followsNoLink_andLeavesOtherDirectoriesAlone() throws IOException {
        Path outside = Files.writeString(
                Files.createDirectory(directory.resolve("outside")).resolve("file"), "stays");
        Files.createSymbolicLink(directory.resolve("tidemark-scratch-1"), outside.getParent());
        Path begun = Files.createDirectory(directory.resolve("tidemark-scratch-2"));
        Path left = Files.createFile(
                Files.createDirectory(directory.resolve("tidemark-scratch-3")).resolve("lock"));
        List<String> remarks = new ArrayList<>();
        Path root;
        try (ScratchPlace place =
                ScratchPlace.create(directory, Files.getLastModifiedTime(begun).toInstant(), remarks::add)) {
            root = place.root();
            Files.createSymbolicLink(place.data(), outside.getParent());
            place.alsoRemove(Files.createFile(directory.resolve("unfinished")));
            assertThatThrownBy(() -> place.requireRoom(1L << 60)).isInstanceOf(RefusedForSafety.class);
        }
        assertThat(List.of(root, left, directory.resolve("unfinished"))).noneMatch(Files::exists);
        assertThat(List.of(outside, begun)).allMatch(Files::exists);
        assertThat(remarks).hasSize(1);
    }
}
