package io.tidemark.pipeline.cli.kmip;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import io.tidemark.kmip.testing.Dialect;
import io.tidemark.kmip.testing.Pki;
import io.tidemark.kmip.testing.ScriptedKmipServer;
import io.tidemark.kmip.testing.ScriptedKms;
import io.tidemark.kmip.testing.ServerTls;
import io.tidemark.pipeline.cli.TestCommands;
import io.tidemark.pipeline.cli.TestCommands.Ended;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/** A key server on this host, and a command line that uses it as alice without a configuration file. */
final class KmsUnderTest implements AutoCloseable {
    static final String HEX = "8f3c5a1db7e2409966d1c0aef4238b757a90e1d2c3b4f5061728394a5b6c7d8e";
    static final byte[] KEY = HexFormat.of().parseHex(HEX);

    final ScriptedKms kms;
    final ScriptedKmipServer server;
    private final Pki pki;
    private final TestCommands bench;
    private String client = "client-alice";

    KmsUnderTest(Path directory, Dialect dialect) {
        this.pki = Pki.in(made(directory.resolve("pki")));
        this.kms = new ScriptedKms(dialect);
        this.server = ScriptedKmipServer.start(pki, ServerTls.good(), kms);
        this.bench = new TestCommands(directory);
    }

    private static Path made(Path directory) {
        try {
            return Files.createDirectories(directory);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Returns the only JSON object in the output. */
    static JsonObject json(Ended ended) {
        assertThat(ended.out().strip()).as(ended.err()).doesNotContain("\n");
        return JsonParser.parseString(ended.out()).getAsJsonObject();
    }

    /** Fails if the output contains {@link #KEY}, or a part of it, in any form. */
    static void assertNoKey(Ended ended) {
        String said = ended.out() + ended.err();
        assertThat(said.toLowerCase(Locale.ROOT).replaceAll("[^0-9a-z]", "")).doesNotContain(HEX.substring(4, 20));
        assertThat(said).doesNotContain(Base64.getEncoder().encodeToString(KEY).substring(3, 20));
        assertThat(said).doesNotContain(Arrays.toString(KEY).substring(1, 20));
    }

    /** Uses another client certificate from now on. */
    void as(String certificate) {
        client = certificate;
    }

    Ended run(String... args) {
        List<String> all = new ArrayList<>(List.of("kmip"));
        all.addAll(List.of(args));
        configure(all, "kms", "localhost");
        return bench.run(all.toArray(String[]::new));
    }

    /** Adds the settings of a provider with this name and host. */
    void configure(List<String> args, String provider, String host) {
        String key = client.equals("client-bob") ? client : "client-alice";
        Map.of(
                        "hosts.0", host + ":" + server.port(),
                        "certificate", pki.file(client + ".crt").toString(),
                        "key", pki.file(key + ".key").toString(),
                        "trust", pki.file("ca.crt").toString())
                .forEach((setting, value) ->
                        args.addAll(List.of("--set", "keys.provider." + provider + ".kmip." + setting + "=" + value)));
    }

    @Override
    public void close() {

        server.close();
    }
}
