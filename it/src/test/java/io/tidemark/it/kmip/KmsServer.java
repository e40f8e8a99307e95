package io.tidemark.it.kmip;

import io.tidemark.kmip.testing.Pki;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** A key server on a loopback port. Its certificate and its clients' certificates come from {@link Pki}. */
public interface KmsServer extends AutoCloseable {

    /** Returns the name for messages, for example {@code PyKMIP 0.11.0}. */
    String name();

    ServerBehaviour behaviour();

    /** Returns an address that the server's certificate contains. */
    String host();

    int port();

    /** Returns the certificates of the server and its clients. */
    Pki pki();

    /** Returns the end of the server's output. */
    String lastLog();

    @Override
    void close();

    /** Returns a certificate for the key of the client {@code alice} that ends in so many days. */
    default byte[] certificateOfAlice(int days) throws IOException, InterruptedException {
        List<String> words = new ArrayList<>(
                List.of(("openssl req -x509 -subj /CN=alice -addext extendedKeyUsage=clientAuth -days " + days)
                        .split(" ", -1)));
        Map.of("-key", "client-alice.key", "-CA", "ca.crt", "-CAkey", "ca.key")
                .forEach((option, file) ->
                        words.addAll(List.of(option, pki().file(file).toString())));
        Process openssl = new ProcessBuilder(words)
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start();
        byte[] certificate = openssl.getInputStream().readAllBytes();
        if (openssl.waitFor() != 0) {
            throw new IOException("openssl has made no certificate");
        }
        return certificate;
    }
}
