package io.tidemark.it.recover;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.crypto.KeyAccess;
import io.tidemark.crypto.keyset.SealingKeyset;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Opens a repository of the first version without Tidemark: with recover.py, and with Google's tink. */
final class FrozenWithPythonTest {
    @TempDir
    private Path temporary;

    static Stream<Frozen.Item> objects() {
        return Frozen.objects();
    }

    @ParameterizedTest
    @MethodSource("objects")
    void object_openedByRecoverPy_isUnchanged(Frozen.Item item) {
        Python python = Python.forRecover();

        Python.Outcome byFile = python.recover(Frozen.ROOT, item.name(), "--key", Frozen.KEY);
        Python.Outcome byRecovery = python.recover(
                Frozen.ROOT, item.name(), "--recovery-key", Frozen.RECOVERY_KEY, "--root", Frozen.rootHex());

        assertThat(byFile.code()).as(byFile.err()).isZero();
        assertThat(TestRoot.sha256(byFile.bytes())).isEqualTo(item.sha256());
        assertThat(byFile.err()).contains(item.kind());
        assertThat(byRecovery.code()).as(byRecovery.err()).isZero();
        assertThat(TestRoot.sha256(byRecovery.bytes())).isEqualTo(item.sha256());
    }

    @Test
    void foreignObject_isReportedByRecoverPy_whichReadsTheSecondObject() {
        Python.Outcome outcome = Python.forRecover().recover(Frozen.ROOT, Frozen.foreign(), "--key", Frozen.KEY);

        assertThat(outcome.code()).as(outcome.err()).isZero();
        assertThat(outcome.err()).contains("foreign", ".again.", "is read instead");
    }

    @Test
    void objects_openedByGooglesTink_giveTheSameContentAsHere() throws IOException {
        Python python = Python.withTink();
        List<Object> arguments = new ArrayList<>();
        StringBuilder expected = new StringBuilder();
        try (SealingKeyset keyset = FrozenRepositoryTest.keyset()) {
            arguments.add(TestRoot.write(
                    temporary.resolve("keyset.json"), keyset.json().copy(KeyAccess.insecure())));
            arguments.add(Frozen.ROOT);
            arguments.add(Frozen.uuid());
            Frozen.objects().map(Frozen.Item::name).forEach(name -> {
                arguments.add(name);
                expected.append(TestRoot.sha256(
                                TestRoot.unseal(keyset, Frozen.uuid(), name, Frozen.ROOT.resolve(name))))
                        .append(' ')
                        .append(name)
                        .append('\n');
            });
        }

        Python.Outcome outcome = python.script("open_with_tink.py", arguments.toArray());

        assertThat(outcome.code()).as(outcome.err()).isZero();
        assertThat(new String(outcome.bytes(), UTF_8)).isEqualTo(expected.toString());
    }
}
