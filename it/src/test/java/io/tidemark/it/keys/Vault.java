package io.tidemark.it.keys;

import io.tidemark.it.child.CondaProgram;
import io.tidemark.kmip.testing.Pki;
import io.tidemark.pipeline.demo.scratch.ChildServer;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.opentest4j.TestAbortedException;

/**
 * A HashiCorp Vault server over TLS, in its own process, with its storage in a directory and a KV store of version 2 at {@code
 * secret}. Tests manage it with Vault's own program, as an administrator does.
 */
public final class Vault implements AutoCloseable {
    private static final CondaProgram PROGRAM = new CondaProgram("vault", "vault=2.0.1");
    private static final Pattern UNSEAL_KEY = Pattern.compile("\"unseal_keys_b64\": \\[\\s*\"([^\"]+)\"");
    private static final Pattern ROOT_TOKEN = Pattern.compile("\"root_token\": \"([^\"]+)\"");

    private final String program;
    private final Path directory;
    private final Pki pki;
    private final int port = ChildServer.freePort();
    private final ChildServer process;
    private String unsealKey = "";
    private String rootToken = "";

    private Vault(Path directory) {
        this.program = PROGRAM.file().toString();
        this.directory = directory;
        try {
            pki = Pki.in(Files.createDirectory(directory.resolve("pki")));
            Files.createDirectory(directory.resolve("storage"));
            Files.writeString(directory.resolve("vault.json"), configuration(), StandardCharsets.UTF_8);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        process = new ChildServer(
                List.of(program, "server", "-config=" + directory.resolve("vault.json")),
                Map.of("HOME", directory.toString()),
                List.of(port),
                directory.resolve("vault.log"));
    }

    /**
     * Starts and initialises a server.
     *
     * @param directory an empty directory
     * @throws TestAbortedException if Vault cannot be installed; the message says what is missing
     */
    public static Vault startedIn(Path directory) {
        Vault vault = new Vault(directory);
        vault.process.start();
        String said = vault.administer("", "operator", "init", "-key-shares=1", "-key-threshold=1", "-format=json");
        vault.unsealKey = found(UNSEAL_KEY, said);
        vault.rootToken = found(ROOT_TOKEN, said);
        vault.unseal();
        vault.administer("", "secrets", "enable", "-path=secret", "-version=2", "kv");
        return vault;
    }

    private static String found(Pattern pattern, String said) {
        Matcher matcher = pattern.matcher(said);
        if (!matcher.find()) {
            throw new AssertionError("no " + pattern + " in what `vault operator init` said");
        }
        return matcher.group(1);
    }

    private String configuration() {
        return """
                {
                  "storage": { "file": { "path": "%1$s/storage" } },
                  "listener": { "tcp": {
                    "address": "127.0.0.1:%2$d",
                    "tls_cert_file": "%3$s",
                    "tls_key_file": "%4$s"
                  } },
                  "api_addr": "%5$s",
                  "disable_mlock": true
                }
                """.formatted(directory, port, pki.file("server-ec.crt"), pki.file("server-ec.key"), address());
    }

    public String address() {
        return "https://127.0.0.1:" + port;
    }

    /** Returns the certificate that signed the server's certificate, in PEM format. */
    public Path authority() {
        return pki.file("ca.crt");
    }

    /** Returns a token with these capabilities below {@code secret/data}, for example {@code "create", "read"}. */
    public String token(String policy, String capabilities) {
        return token(policy, "secret/data", capabilities);
    }

    /** Returns a token with these capabilities below a path. */
    public String token(String policy, String path, String capabilities) {
        administer("path \"" + path + "/*\" { capabilities = [" + capabilities + "] }", "policy", "write", policy, "-");
        return administer("", "token", "create", "-policy=" + policy, "-ttl=1h", "-field=token");
    }

    /** Runs {@code vault} with the root token, fails if the command fails, and returns its output. */
    public String administer(String input, String... arguments) {
        List<String> command = new ArrayList<>(List.of(program));
        command.addAll(List.of(arguments));
        ProcessBuilder builder = new ProcessBuilder(command).redirectErrorStream(true);
        builder.environment()
                .putAll(Map.of(
                        "HOME", directory.toString(),
                        "VAULT_ADDR", address(),
                        "VAULT_CACERT", authority().toString(),
                        "VAULT_TOKEN", rootToken));
        try {
            Process running = builder.start();
            running.getOutputStream().write(input.getBytes(StandardCharsets.UTF_8));
            running.getOutputStream().close();
            String said = new String(running.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
            if (!running.waitFor(1, TimeUnit.MINUTES) || running.exitValue() != 0) {
                running.destroyForcibly();
                throw new AssertionError("vault " + arguments[0] + " failed: " + said + "\n" + process.lastLog());
            }
            return said.strip();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException(e);
        }
    }

    /** Kills the server with kill -9 and starts it again on the same port. It is sealed then. */
    public void restart() {
        process.kill();
        process.start();
    }

    public void unseal() {
        administer("", "operator", "unseal", unsealKey);
    }

    @Override
    public void close() {
        process.kill();
    }
}
