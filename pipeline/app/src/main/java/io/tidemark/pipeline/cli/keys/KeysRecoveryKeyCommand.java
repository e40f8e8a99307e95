package io.tidemark.pipeline.cli.keys;

import static io.tidemark.pipeline.base.control.Await.await;

import com.google.gson.annotations.SerializedName;
import io.tidemark.pipeline.base.config.SecretReference;
import io.tidemark.pipeline.base.failure.UsageError;
import io.tidemark.pipeline.cli.command.CommandContext;
import io.tidemark.pipeline.cli.command.ExitCode;
import io.tidemark.pipeline.cli.command.Verb;
import io.tidemark.pipeline.cli.console.Output;
import io.tidemark.pipeline.maintenance.keyset.RecoveryKeyPair;
import io.tidemark.pipeline.runtime.report.Printable;
import java.nio.file.Path;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import reactor.core.publisher.Mono;

/** The command {@code keys recovery-key}: makes a pair of keys whose private half is kept in a safe. */
@Command(
        name = "recovery-key",
        description = "Makes a recovery key: FILE, the private key for your safe, and FILE.pub, the public key for the"
                + " configuration. Overwrites nothing.",
        footer = {
            "tidemark keys recovery-key --out /dev/shm/recovery.key --public /etc/tidemark/recovery.key.pub",
            "tidemark keys recovery-key --out /root/recovery.pem --passphrase file:/root/passphrase"
        })
final class KeysRecoveryKeyCommand implements Verb {
    @Option(
            names = "--out",
            required = true,
            paramLabel = "FILE",
            description = "The file for the private key, in PEM format.")
    @Nullable
    Path out;

    @Option(
            names = "--public",
            paramLabel = "FILE",
            description =
                    "Also write the public key here, for the configuration. `check` then warns while the private key is on this host.")
    @Nullable
    Path configured;

    @Option(
            names = "--passphrase",
            paramLabel = "REF",
            description = "Encrypt the private key; file:PATH or env:NAME says where the passphrase is.")
    @Nullable
    String passphrase;

    @Option(names = "--json", description = "Print one JSON object.")
    boolean json;

    @Override
    public ExitCode run(CommandContext context) {
        Path given = out;
        if (given == null) {
            throw new UsageError("keys recovery-key needs --out FILE");
        }
        Path file = context.workingDirectory().resolve(given).normalize();
        Path copy = configured == null
                ? null
                : context.workingDirectory().resolve(configured).normalize();
        // The passphrase may be in a file.
        print(
                context.console().out(),
                await(Mono.using(
                                this::secret,
                                secret -> new RecoveryKeyPair(context.site().random(), context.files())
                                        .make(file, passphrase == null ? null : secret, copy),
                                secret -> Arrays.fill(secret, '\0'))
                        .subscribeOn(context.files())));
        return ExitCode.DONE;
    }

    private char[] secret() {
        if (passphrase == null) {
            return new char[0];
        }
        return SecretReference.parse(passphrase)
                .orElseThrow(() -> new UsageError("--passphrase: expected " + SecretReference.EXPECTED))
                .read("passphrase", System.getenv());
    }

    private record Result(
            String id,
            @SerializedName("private") Path privateFile,
            @SerializedName("public") Path publicFile,
            String pem) {}

    private void print(Output console, RecoveryKeyPair.Made made) {
        if (json) {
            console.json(new Result(
                    made.publicKey().id(),
                    made.privateFile(),
                    made.publicFile(),
                    made.publicKey().toPem()));
            return;
        }
        console.println("recovery key " + made.publicKey().id());
        console.println("private key   " + Printable.of(made.privateFile().toString())
                + "  (move it to a safe: it decrypts everything)");
        console.println("public key    " + Printable.of(made.publicFile().toString())
                + "  (keys.recipients: - { recovery: FILE })");
        console.verbatim().print(made.publicKey().toPem());
    }
}
