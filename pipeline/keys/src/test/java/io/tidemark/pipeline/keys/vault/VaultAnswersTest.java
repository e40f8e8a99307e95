package io.tidemark.pipeline.keys.vault;

import io.tidemark.pipeline.base.failure.KeysFailed;
import io.tidemark.pipeline.base.failure.KeysFailed.Reason;
import io.tidemark.pipeline.keys.provider.KeyFiles;
import io.tidemark.pipeline.keys.provider.KeyReference;
import io.tidemark.pipeline.keys.server.ExaminedServer;
import io.tidemark.pipeline.postgres.wire.EventLoops;
import io.tidemark.sinks.testing.cloud.AnswerContract;
import io.tidemark.sinks.testing.cloud.ScriptedHttp.Reply;
import java.net.URI;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.io.TempDir;
import reactor.core.scheduler.Schedulers;

/** The answers are those of the reference of Vault's HTTP API. The mount {@code old} has version 1, and {@code new} has version 2. */
final class VaultAnswersTest extends AnswerContract {
    private static final String KEY = "{\"key\":\"AAAAAAAAAAAAAAAAAAAAAA==\"}";
    private static final List<String> DATA =
            List.of("\"data\":.*,(?=\"warnings)", "(?<=^.\"data\":.).*(?=.,\"warnings)");

    private final EventLoops loops = EventLoops.open(1);

    @TempDir
    private Path directory;

    private URI endpoint;

    @AfterEach
    void close() {
        loops.close().block();
    }

    @Override
    protected boolean leavesItOpen(Throwable failure) {
        return failure instanceof KeysFailed keys
                && Set.of(Reason.UNREACHABLE, Reason.UNUSABLE, Reason.DENIED).contains(keys.reason());
    }

    @Override
    protected List<Kind> kinds(URI address) {
        endpoint = address;
        new KeyFiles(directory.resolve("token")).write("s.first\n");
        return Stream.of(reads(), writes()).flatMap(List::stream).toList();
    }

    private List<Kind> reads() {
        return List.of(
                new Kind(
                        "read a key",
                        "GET /v1/new/data/there",
                        data("{\"data\":" + KEY + ",\"metadata\":{\"version\":1}}"),
                        DATA,
                        () -> fetch("new")),
                new Kind("read a key of version 1", "GET /v1/old/there", data(KEY), DATA, () -> fetch("old")),
                new Kind(
                        "ask for the version of the mount",
                        "GET .*/mounts/old",
                        data("{\"path\":\"old/\",\"type\":\"kv\"}"),
                        List.of(DATA.get(0), DATA.get(1), ",\"type\":\"kv\"", "\"path\":\"old/\","),
                        () -> fetch("old")),
                new Kind("look up the token", "GET .*/lookup-self", data("{\"ttl\":60}"), DATA, this::examine));
    }

    private List<Kind> writes() {
        Runnable create = () -> provider("new").create("free");
        Runnable createTaken = () -> provider("new").create("taken");
        return List.of(
                new Kind(
                        "ask for the version before a write",
                        "GET .*/mounts/new",
                        data("{\"options\":{\"version\":\"2\"},\"path\":\"new/\",\"type\":\"kv\"}"),
                        DATA,
                        create),
                new Kind(
                        "read a key that is absent",
                        "GET .*",
                        json(404, "{\"errors\":[]}"),
                        List.of("\"errors\":.."),
                        create),
                new Kind("write a key", "POST .*/free", data("{\"version\":1}"), DATA, create),
                new Kind(
                        "write a key that the token may not change",
                        "POST .*/taken",
                        json(403, "{\"errors\":[\"permission denied\"]}"),
                        List.of(),
                        createTaken),
                new Kind(
                        "ask for the token's rights",
                        "POST .*/capabilities-self",
                        data("{\"capabilities\":[\"create\"]}"),
                        DATA,
                        createTaken));
    }

    private static Reply data(String object) {
        return json(200, "{\"data\":" + object + ",\"warnings\":null}");
    }

    private void fetch(String mount) {
        provider(mount).fetch(KeyReference.named("there")).block().close();
    }

    /** A report that says that it does not know counts as a failure. */
    private void examine() {
        if (provider("new").examine().block().token() instanceof ExaminedServer.Unknown unknown) {
            throw new KeysFailed(Reason.UNUSABLE, unknown.why(), null, null);
        }
    }

    private VaultKeyProvider provider(String mount) {
        VaultPlace place = new VaultPlace(
                endpoint, mount, directory.resolve("token"), null, null, Duration.ofSeconds(20), null, List.of());
        return new VaultKeyProvider(
                "under-test",
                place,
                loops::connecting,
                () -> null,
                Schedulers.boundedElastic(),
                Schedulers.parallel(),
                new SecureRandom());
    }
}
