package io.tidemark.pipeline.keys.tde.replay;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.crypto.postgres.TimelineId;
import io.tidemark.crypto.tde.TdeSet;
import io.tidemark.crypto.tde.keys.PrincipalKeyHeader;
import io.tidemark.crypto.tde.keys.RelationKeyFile;
import io.tidemark.pipeline.base.failure.IntegrityFailed;
import io.tidemark.pipeline.base.failure.NotInThisVersion;
import io.tidemark.pipeline.keys.tde.TdeDirectory;
import io.tidemark.pipeline.keys.tde.TdeFiles.Scope;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class ReplayRewriteTest {
    private static final PrincipalKeyHeader HEADER = RelationKeyFile.readUndamaged(
                    ByteBuffer.wrap(TdeSet.bundled("basic").keyFile("5_keys")))
            .header()
            .orElseThrow();
    private static final ReplayRewrite REWRITE =
            new ReplayRewrite("lab", 2320, ReplayRewrite.Header.of(HEADER), new TimelineId(2));

    @TempDir
    Path data;

    @Test
    void content_isReadBack() throws IOException {
        assertThat(ReplayRewrite.read(data)).isEmpty();

        write(new String(REWRITE.content(), StandardCharsets.UTF_8));

        assertThat(ReplayRewrite.read(data)).contains(REWRITE);
        assertThat(TdeDirectory.read(data, Scope.FULL).names()).isEmpty();
    }

    @Test
    void concerns_theTimelinesUpToTheRecoveredOne() {
        assertThat(REWRITE.concerns(new TimelineId(1))).isTrue();
        assertThat(REWRITE.concerns(new TimelineId(2))).isTrue();
        assertThat(REWRITE.concerns(new TimelineId(3))).isFalse();
    }

    @Test
    void provider_isWrittenAnywhereButOverTheCopysOwn() {
        assertThat(REWRITE.mayWriteProvider(1664, 1160)).isTrue();
        assertThat(REWRITE.mayWriteProvider(1664, 2320)).isFalse();
        assertThat(REWRITE.mayWriteProvider(1664, 3479)).isFalse();
        assertThat(REWRITE.mayWriteProvider(1664, 3480)).isTrue();
        assertThat(REWRITE.mayWriteProvider(5, 2320)).isTrue();
    }

    @Test
    void header_isKeptByteForByte_andNoOthersIsTaken() throws IOException {
        String content = new String(REWRITE.content(), StandardCharsets.UTF_8);
        write(content);
        assertThat(ReplayRewrite.read(data).orElseThrow().header().signed().content())
                .isEqualTo(HEADER.content());

        write(content.replace("basic-default-2", "another"));
        assertThatThrownBy(() -> ReplayRewrite.read(data))
                .isInstanceOf(IntegrityFailed.class)
                .hasMessageContaining("\"basic-default-2\" for \"another\"");
        write(content.replace("\"header\":\"54", "\"header\":\"55"));
        assertThatThrownBy(() -> ReplayRewrite.read(data)).isInstanceOf(IntegrityFailed.class);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "{}",
                "{\"format\":1,\"principalKey\":{\"provider\":\"lab\",\"at\":0,\"key\":\"k\"}}",
                "{\"format\":1,\"principalKey\":\"k\",\"through\":\"00000001\"}",
                "{\"format\":1,\"principalKey\":{\"provider\":\"lab\",\"at\":0},\"through\":\"00000001\"}",
                "{\"format\":1,\"principalKey\":{\"provider\":\"lab\",\"at\":0,\"key\":\"k\",\"more\":1},\"through\":\"00000001\"}",
                "{\"format\":1,\"principalKey\":{\"provider\":\"lab\",\"at\":0,\"key\":\"k\"},\"through\":\"1\"}",
                "{\"format\":1,\"principalKey\":{\"provider\":\"lab\",\"at\":0,\"key\":\"k\"},\"through\":\"00000000\"}",
                "{\"format\":1,\"principalKey\":{\"provider\":\"lab\",\"at\":0,\"key\":\"k\"},\"through\":\"00000001\",\"and\":0}"
            })
    void anythingElse_isRefused(String content) throws IOException {
        write(content);

        assertThatThrownBy(() -> ReplayRewrite.read(data))
                .isInstanceOf(IntegrityFailed.class)
                .hasMessageContaining("tidemark.json");
    }

    @Test
    void otherFormatsAndLongFiles_areRefused() throws IOException {
        write(new String(REWRITE.content(), StandardCharsets.UTF_8).replace("\"format\":1", "\"format\":2"));
        assertThatThrownBy(() -> ReplayRewrite.read(data))
                .isInstanceOf(NotInThisVersion.class)
                .hasMessageContaining("format 2");

        write(" ".repeat(9000));
        assertThatThrownBy(() -> ReplayRewrite.read(data))
                .isInstanceOf(IntegrityFailed.class)
                .hasMessageContaining("more than");
    }

    private void write(String content) throws IOException {
        Files.writeString(Files.createDirectories(data.resolve("pg_tde")).resolve(ReplayRewrite.FILE), content);
    }
}
