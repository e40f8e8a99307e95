package io.tidemark.it.tampering;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.it.inprocess.InProcessCommand;
import io.tidemark.it.tampering.Tampering.Result;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.sql.SQLException;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.TestInstance;

/**
 * Changes repositories without their keys. Each change must lead to a named error or have no effect. It must never bring wrong
 * data into a data directory, cause a wrong "absent", or cause an internal error.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class TamperingTest {
    private static final int LEAST_ACTS = 30;

    private ArchivedCluster cluster;
    private List<Tampering> cases;
    private Path golden;
    private Map<String, String> restored;

    @BeforeAll
    void live() throws IOException, SQLException {
        cluster = new ArchivedCluster();
        cluster.live();
        Path untouched = cluster.copy();
        cases = new TamperingCases(cluster, untouched.resolve("prod")).all();
        golden = cluster.kept("golden");
        ArchivedCluster.succeed(restore(untouched, golden));
        restored = tree(golden);
    }

    @AfterAll
    void end() {
        cluster.close();
    }

    @Test
    void cases_areManyEnough_andHaveUniqueNames() {
        assertThat(cases)
                .hasSizeGreaterThanOrEqualTo(LEAST_ACTS)
                .extracting(Tampering::name)
                .doesNotHaveDuplicates();
    }

    @TestFactory
    Stream<DynamicTest> everyChange_endsInANamedErrorOrHasNoEffect() {
        return cases.stream().map(tampering -> DynamicTest.dynamicTest(tampering.name(), () -> play(tampering)));
    }

    private void play(Tampering tampering) throws IOException {
        try {
            probe(tampering, cluster.copy());
        } finally {
            cluster.clean();
        }
    }

    private void probe(Tampering tampering, Path repository) throws IOException {
        tampering.change().on(repository.resolve("prod"));

        Path middle = cluster.archived().get(cluster.archived().size() / 2);
        Path next = cluster.next();
        expect(tampering, "archive-get", tampering.get(), get(repository, middle));
        expect(tampering, "archive-get behind the end", tampering.after(), get(repository, next));
        expect(tampering, "restore", tampering.restore(), restored(repository));
        Probe pushed = push(repository, next);
        expect(tampering, "archive-push", tampering.push(), pushed);
        if (pushed.result() == Result.GOOD) {
            expect(tampering, "archive-get of what was pushed", Set.of(Result.GOOD), get(repository, next));
        }
        InProcessCommand.Answer info = cluster.run(repository, "info", "--json");
        assertThat(info.exit()).as("info after %s: %s", tampering, info.said()).isNotEqualTo(70);
    }

    private static void expect(Tampering tampering, String what, Set<Result> allowed, Probe probe) {
        assertThat(allowed).as("%s, then %s: %s", tampering, what, probe.said()).contains(probe.result());
    }

    private record Probe(Result result, String said) {}

    private Probe get(Path repository, Path original) throws IOException {
        Path to = cluster.fresh("got");
        InProcessCommand.Answer answer =
                cluster.run(repository, "archive-get", original.getFileName().toString(), to.toString());
        return switch (answer.exit()) {
            case 0 -> {
                assertThat(to).as(answer.said()).hasSameBinaryContentAs(original);
                yield new Probe(Result.GOOD, answer.said());
            }
            case 1 -> {
                assertThat(to).doesNotExist();
                yield new Probe(Result.ABSENT, answer.said());
            }
            case 205 -> {
                assertThat(to).as("left behind in doubt").doesNotExist();
                yield named(answer);
            }
            default -> throw new AssertionError("exit " + answer.exit() + ": " + answer.said());
        };
    }

    private Probe push(Path repository, Path file) {
        InProcessCommand.Answer answer = cluster.run(repository, "archive-push", file.toString());
        return answer.exit() == 0 ? new Probe(Result.GOOD, answer.said()) : named(answer);
    }

    private InProcessCommand.Answer restore(Path repository, Path to) {
        return cluster.run(
                repository,
                "restore",
                "--to",
                to.toString(),
                "--backup",
                cluster.backups().get(1),
                "--latest");
    }

    /** Restores, and checks that every file in the new directory is equal to the original one, or to its beginning. */
    private Probe restored(Path repository) throws IOException {
        Path to = cluster.fresh("restored");
        InProcessCommand.Answer answer = restore(repository, to);
        if (answer.exit() == 0) {
            assertThat(tree(to)).as(answer.said()).isEqualTo(restored);
            return new Probe(Result.GOOD, answer.said());
        }
        if (Files.exists(to)) {
            for (String name : tree(to).keySet()) {
                // restore marks an unfinished directory with this file
                if (!name.equals("tidemark.restore")) {
                    assertPartOfGolden(to, name, answer);
                }
            }
        }
        return named(answer);
    }

    private void assertPartOfGolden(Path to, String name, InProcessCommand.Answer answer) throws IOException {
        assertThat(restored).as(answer.said()).containsKey(name);
        byte[] found = Files.readAllBytes(to.resolve(name));
        byte[] whole = Files.readAllBytes(golden.resolve(name));
        assertThat(found.length).as(name).isLessThanOrEqualTo(whole.length);
        for (int i = 0; i < found.length; i++) {
            if (found[i] != whole[i] && found[i] != 0) {
                throw new AssertionError("foreign byte at " + i + " of " + name + " after " + answer.said());
            }
        }
    }

    private static Probe named(InProcessCommand.Answer answer) {
        assertThat(answer.exit()).as(answer.said()).isNotEqualTo(70);
        assertThat(answer.said()).as("an error without words").containsPattern("tidemark: .{10}");
        return new Probe(Result.NAMED, answer.said());
    }

    /** Returns path and SHA-256 of each file. The settings are left out, because they contain the repository's path. */
    private static Map<String, String> tree(Path directory) throws IOException {
        Map<String, String> tree = new TreeMap<>();
        try (Stream<Path> all = Files.walk(directory)) {
            for (Path file : (Iterable<Path>) all.filter(Files::isRegularFile)::iterator) {
                String name = directory.relativize(file).toString();
                if (!name.equals("postgresql.auto.conf")) {
                    tree.put(name, sha256(file));
                }
            }
        }
        return tree;
    }

    private static String sha256(Path file) throws IOException {
        try {
            return HexFormat.of().formatHex(MessageDigest.getInstance("SHA-256").digest(Files.readAllBytes(file)));
        } catch (NoSuchAlgorithmException e) {
            throw new AssertionError(e);
        }
    }
}
