package io.tidemark.pipeline.cli;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import com.google.gson.JsonPrimitive;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Every repository that a released version has written still verifies and restores. On two of them, each command gives the recorded exit code, and
 * JSON with the recorded fields and values. See {@code src/test/resources/released/README.md}.
 */
final class ReleasedRepositoriesTest {
    /** These fields depend on the machine or on its clock, so only their types are compared. */
    private static final Set<String> VOLATILE = Set.of("seconds", "requests");

    private static final String RECORDING = "commands.jsonl";

    @TempDir
    Path directory;

    /** The WAL of {@code 65ff78c-branches} has a break, which {@code verify} reports. */
    @ParameterizedTest
    @CsvSource({
        "d375eec, 0, 216/dcb4d57a",
        "1568e9f, 0, 215/931a0f84",
        "63d54a3, 0, 215/ac845bb3",
        "0eb3f72, 0, 215/ac845bb3",
        "65ff78c, 0, 269/2997bfa8",
        "65ff78c-branches, 4, 297/3a0ecdc8",
        "65ff78c-extra, 4, 298/d40918ab",
        "6263415, 0, 228/3bff6684"
    })
    void repository_verifiesAsItDid_andRestoresTheSameFiles(String release, int verified, String relations)
            throws IOException {
        ReleasedRepository released = new ReleasedRepository(directory, release);

        released.run(verified, "verify");
        released.run(0, "restore --to restored --despite-notice");

        assertThat(ReleasedRepository.digest(directory.resolve("restored/base")))
                .isEqualTo(relations);
    }

    /** The digests are those of the files in the server's own pg_wal. */
    @ParameterizedTest
    @CsvSource({
        "000000010000000000000010, 96bb156133c5a883ab964722cdd600732f7dc210e087c6e2a1508ac6c37253f0",
        "000000010000000000000011, 78c8965506527ca29b4361e19159541e9e0244375fd0d04bc61555822ac66644"
    })
    void streamedWal_isDeliveredAsTheServerHasWrittenIt(String segment, String sha256) throws IOException {
        ReleasedRepository released = new ReleasedRepository(directory, "6263415");
        released.run(0, "restore --to data");

        assertThat(released.fetch("tidemark.yaml", segment)).isZero();

        assertThat(directory.resolve("data/pg_wal/RECOVERYXLOG")).hasDigest("SHA-256", sha256);
    }

    @Test
    void commands_answerAsRecorded() throws IOException {
        ReleasedRepository released = null;
        List<String> differences = new ArrayList<>();
        List<String> answers = new ArrayList<>();

        for (String line : Files.readAllLines(ReleasedRepository.RELEASED.resolve(RECORDING))) {
            JsonObject recorded = JsonParser.parseString(line).getAsJsonObject();
            if (recorded.has("repository")) {
                String release = recorded.get("repository").getAsString();
                released = new ReleasedRepository(directory.resolve(release), release);
            }
            JsonObject answer = answer(requireNonNull(released), recorded);
            answers.add(answer.toString());
            compare(recorded.get("command").toString(), recorded, answer, differences);
        }

        Files.write(Files.createDirectories(Path.of("target/released")).resolve(RECORDING), answers);
        assertThat(answers).hasSizeGreaterThan(20);
        assertThat(differences).isEmpty();
    }

    /** Runs the command of a recorded line, after removing the object that the line names. */
    private static JsonObject answer(ReleasedRepository released, JsonObject recorded) throws IOException {
        Path directory = released.directory;
        JsonObject answer = new JsonObject();
        if (recorded.has("repository")) {
            answer.add("repository", recorded.get("repository"));
        }
        if (recorded.has("remove")) {
            Files.delete(
                    directory.resolve("main").resolve(recorded.get("remove").getAsString()));
            answer.add("remove", recorded.get("remove"));
        }
        answer.add("command", recorded.get("command"));
        List<String> words = new ArrayList<>(List.of("--config", "tidemark.yaml"));
        recorded.getAsJsonArray("command")
                .forEach(word -> words.add(word.getAsString().replace("$DIR", directory.toString())));
        TestCommands.Ended ended = released.commands.run(words.toArray(String[]::new));
        answer.addProperty("exit", ended.code().number());
        JsonArray lines = new JsonArray();
        ended.out()
                .lines()
                .filter(line -> line.startsWith("{"))

                // The plan names pg_ctl with its path if the machine has the server's version.
                .map(line -> line.replaceAll("/[\\w./-]+/pg_ctl", "pg_ctl"))
                .forEach(line -> lines.add(JsonParser.parseString(line.replace(directory.toString(), "$DIR"))));
        answer.add("json", lines);
        if (words.contains(directory.resolve("restored").toString()) && !words.contains("--dry-run")) {
            answer.addProperty("relations", ReleasedRepository.digest(directory.resolve("restored/base")));
        }
        return answer;
    }

    /** New fields are allowed, and so are other words in a text for people. */
    private static void compare(
            String where, JsonElement recorded, @Nullable JsonElement now, List<String> differences) {
        if (recorded instanceof JsonObject fields && now instanceof JsonObject present) {
            fields.asMap().forEach((name, value) -> {
                JsonElement found = present.get(name);
                if (!VOLATILE.contains(name) || found == null || !kind(value).equals(kind(found))) {
                    compare(
                            where + "." + name,
                            value,
                            name.equals("findings") ? withoutNewKinds(value, found) : found,
                            differences);
                }
            });
        } else if (recorded instanceof JsonArray items
                && now instanceof JsonArray present
                && items.size() == present.size()) {
            for (int i = 0; i < items.size(); i++) {
                compare(where + "[" + i + "]", items.get(i), present.get(i), differences);
            }
        } else if (!recorded.equals(now)
                && !(isSentence(recorded) && now != null && kind(now).equals("text"))) {
            differences.add(where + ": recorded " + recorded + ", now " + (now == null ? "missing" : now));
        }
    }

    /** A new kind of finding is an addition, as long as it has no complaint about these repositories. */
    private static @Nullable JsonElement withoutNewKinds(JsonElement recorded, @Nullable JsonElement now) {
        if (!(now instanceof JsonArray findings)) {
            return now;
        }
        JsonArray known = findings.deepCopy();
        known.asList()
                .removeIf(one -> one instanceof JsonObject finding
                        && finding.has("name")
                        && !recorded.toString().contains("\"name\":" + finding.get("name"))
                        && Set.of("ok", "skipped")
                                .contains(finding.get("status").getAsString()));
        return known;
    }

    private static boolean isSentence(JsonElement value) {
        return kind(value).equals("text") && value.getAsString().matches("(?s).*[a-z]+ [a-z]+ [a-z]+.*");
    }

    private static String kind(JsonElement value) {
        if (value instanceof JsonPrimitive plain) {
            return plain.isString() ? "text" : plain.isNumber() ? "number" : "boolean";
        }
        return value.getClass().getSimpleName();
    }
}
