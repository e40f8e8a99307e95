package io.tidemark.pipeline.cli.daemon;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import io.tidemark.pipeline.cli.TestCommands;
import io.tidemark.pipeline.cli.command.ExitCode;
import io.tidemark.sinks.testing.cloud.ScriptedHttp;
import io.tidemark.sinks.testing.cloud.ScriptedHttp.Reply;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The webhook and the program, through {@code notify test}. */
final class NotifyCommandTest {
    private static final String SECRET = "hooks/secret-of-a-test";

    private final List<String> bodies = new CopyOnWriteArrayList<>();
    private final ScriptedHttp server = new ScriptedHttp(call -> {
        bodies.add(call.text());
        return Reply.of(200, "ok");
    });

    @TempDir
    Path directory;

    @AfterEach
    void stop() {
        server.close();
    }

    private Path file(String name, String content, String mode) throws IOException {
        return Files.setPosixFilePermissions(
                Files.writeString(directory.resolve(name), content), PosixFilePermissions.fromString(mode));
    }

    private TestCommands.Ended test(String setting) {
        TestCommands.Ended ended =
                new TestCommands(directory).run("--config", "/dev/null", "--set", setting, "notify", "test");
        assertThat(ended.out() + ended.err()).doesNotContain("secret-of-a-test", "127.0.0.1");
        return ended;
    }

    private TestCommands.Ended testWebhook(String url) throws IOException {
        return test("notify.webhook=file:" + file("url", url + "\n", "rw-------"));
    }

    @Test
    void webhook_getsJsonWithAText() throws IOException {
        assertThat(testWebhook(server.endpoint() + "/" + SECRET).code()).isEqualTo(ExitCode.DONE);

        assertThat(server.calls()).containsExactly("POST /" + SECRET);
        JsonObject body = JsonParser.parseString(bodies.get(0)).getAsJsonObject();
        assertThat(body.keySet()).containsExactly("text", "state", "problem", "host", "since");
        assertThat(body.get("text").getAsString()).contains("TEST");
    }

    @Test
    void heartbeat_isCalledOnlyOnRequest() throws IOException {
        String setting = "notify.heartbeat=file:" + file("url", server.endpoint() + "/" + SECRET, "rw-------");
        assertThat(test(setting).code()).isEqualTo(ExitCode.USAGE);

        assertThat(new TestCommands(directory)
                        .run("--config", "/dev/null", "--set", setting, "notify", "test", "--heartbeat")
                        .code())
                .isEqualTo(ExitCode.DONE);
        assertThat(server.calls()).containsExactly("GET /" + SECRET);
    }

    @Test
    void failures_areNamed_withoutTheUrl() throws IOException {
        String url = server.endpoint() + "/" + SECRET;
        server.then(
                Reply.of(404, "no " + url),
                Reply.of(302, "").with("Location", url),
                Reply.of(200, "").lost());

        assertThat(testWebhook(url).err()).contains("status 404");
        assertThat(testWebhook(url).err()).contains("redirects");
        assertThat(testWebhook(url).code()).isEqualTo(ExitCode.STORE);
        assertThat(testWebhook(url + " b").code()).isEqualTo(ExitCode.USAGE);
        assertThat(test("notify.webhook=" + url).err()).contains("file:/absolute/path");
        assertThat(test("notify.webhook:" + url + "=1").err()).contains("no setting");
        assertThat(test("notify.patience=1m").code()).isEqualTo(ExitCode.USAGE);
    }

    @Test
    void program_thatFailsOrThatOthersMayChange_isAnError() throws IOException {
        assertThat(test("notify.program=" + file("fails", "#!/bin/sh\necho " + SECRET + "; exit 3\n", "rwx------"))
                        .err())
                .contains("exit code 3");
        assertThat(test("notify.program=" + file("open", "#!/bin/sh\n", "rwxrwxrwx"))
                        .err())
                .contains("written by others");
        assertThat(test("notify.program=" + directory.resolve("missing")).code())
                .isEqualTo(ExitCode.USAGE);
    }
}
