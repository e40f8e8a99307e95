package io.tidemark.pipeline.backup.source;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The order in which a directory is read. */
final class OpenDirectoryTest {
    @ParameterizedTest
    @ValueSource(ints = {1, 7, 50, 100, 1000})
    void entries_comeOnceAndSorted_howeverManyListingsItTakes(int atOnce, @TempDir Path directory) throws IOException {
        List<String> names =
                IntStream.range(0, 100).mapToObj(Integer::toString).sorted().toList();
        for (String name : names) {
            Files.createFile(directory.resolve(name));
        }
        OpenDirectory open = OpenDirectory.open(null, directory, atOnce);
        List<String> found = new ArrayList<>();

        for (Path entry = open.next(); entry != null; entry = open.next()) {
            found.add(open.pathOf(entry).toString());
        }

        assertThat(found).isEqualTo(names);
    }
}
