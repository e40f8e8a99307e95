package io.tidemark.pipeline.postgres.startup;

import com.ongres.scram.client.ScramClient;
import com.ongres.scram.common.StringPreparation;
import com.ongres.scram.common.exception.ScramException;
import com.ongres.scram.common.exception.ScramServerErrorException;
import com.ongres.scram.common.util.TlsServerEndpoint;
import io.tidemark.pipeline.base.failure.PostgresFailed;
import java.security.NoSuchAlgorithmException;
import java.security.SecureRandom;
import java.security.cert.CertificateEncodingException;
import java.security.cert.X509Certificate;
import java.util.Base64;
import java.util.List;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * SCRAM-SHA-256: four messages that prove to each side that the other one knows the password. With channel binding they also
 * prove that nobody sits between the two. The library calculates the messages; this class checks what the library leaves open.
 * Source: RFC 5802, 7677, 5929.
 */
final class ScramExchange {
    static final String PLAIN = "SCRAM-SHA-256";
    static final String PLUS = "SCRAM-SHA-256-PLUS";

    // PostgreSQL takes the user from the Startup message and ignores this name.
    private static final String NO_USER = "*";
    private static final int NONCE_BYTES = 18;
    private static final int MOST_ITERATIONS = 1_000_000;

    private static final Pattern SERVER_FIRST =
            Pattern.compile("r=[!-+\\--~]{1,1024},s=[A-Za-z0-9+/]{1,4096}={0,2},i=[1-9][0-9]{0,8}");
    private static final Pattern SERVER_FINAL = Pattern.compile("v=[A-Za-z0-9+/]{1,4096}={0,2}|e=[ -+\\--~]{1,1024}");

    private final String where;
    private final ScramClient client;

    private ScramExchange(String where, ScramClient client) {
        this.where = where;
        this.client = client;
    }

    /** @param certificate the server's, for channel binding; null for SCRAM without it */
    static ScramExchange begin(
            String where, String password, @Nullable X509Certificate certificate, SecureRandom random) {
        byte[] nonce = new byte[NONCE_BYTES];
        random.nextBytes(nonce);
        try {
            var stage = ScramClient.builder()
                    .advertisedMechanisms(List.of(certificate == null ? PLAIN : PLUS))
                    .username(NO_USER)
                    .password(password.toCharArray())
                    .stringPreparation(StringPreparation.POSTGRESQL_PREPARATION)
                    .nonceSupplier(() -> Base64.getEncoder().encodeToString(nonce));
            return new ScramExchange(
                    where,
                    (certificate == null
                                    ? stage
                                    : stage.channelBinding(
                                            TlsServerEndpoint.TLS_SERVER_END_POINT, binding(where, certificate)))
                            .build());
        } catch (IllegalArgumentException e) {
            throw new PostgresFailed("SCRAM with " + where + " cannot begin: " + e.getMessage(), e);
        }
    }

    private static byte[] binding(String where, X509Certificate certificate) {
        try {
            return TlsServerEndpoint.getChannelBindingHash(certificate);
        } catch (CertificateEncodingException e) {
            throw new PostgresFailed("the certificate of " + where + " cannot be read: " + e.getMessage(), e);
        } catch (NoSuchAlgorithmException e) {
            throw new PostgresFailed(
                    "the certificate of " + where + " is signed by " + certificate.getSigAlgName()
                            + ", for which channel binding is not defined",
                    "give the server a certificate signed by RSA or ECDSA with SHA-2, or write channel_binding=disable",
                    e);
        }
    }

    String mechanism() {
        return client.getScramMechanism().getName();
    }

    String first() {
        return client.clientFirstMessage().toString();
    }

    /**
     * Returns the answer to the server's first message. Derives the key, which takes milliseconds, so it must not run on an
     * event loop.
     */
    String answer(String serverFirst) {
        require(SERVER_FIRST, serverFirst);
        try {
            int iterations = client.serverFirstMessage(serverFirst).getIterationCount();
            if (iterations > MOST_ITERATIONS) {
                throw new PostgresFailed(
                        "SCRAM with " + where + ": " + iterations + " iterations, the limit is " + MOST_ITERATIONS);
            }
            return client.clientFinalMessage().toString();
        } catch (ScramException | IllegalArgumentException e) {
            throw new PostgresFailed("SCRAM with " + where + " failed: " + e.getMessage(), e);
        }
    }

    /** Fails unless the server has proved that it knows the password. */
    void verify(String serverFinal) {
        require(SERVER_FINAL, serverFinal);
        try {
            client.serverFinalMessage(serverFinal);
        } catch (ScramServerErrorException e) {
            throw new PostgresFailed(
                    where + " rejected the password (SCRAM): " + e.getMessage(),
                    "the password is wrong: see the password file (~/.pgpass, passfile=) or PGPASSWORD",
                    e);
        } catch (ScramException | IllegalArgumentException e) {
            throw new PostgresFailed(
                    where + " did not prove that it knows the password of this role: " + e.getMessage(),
                    "the other end may not be the real server",
                    e);
        }
    }

    /** The library does not check that a message has all of its parts. */
    private void require(Pattern form, String message) {
        if (!form.matcher(message).matches()) {
            throw new PostgresFailed(
                    "the answer from " + where + " does not follow PostgreSQL's protocol: no message of SCRAM");
        }
    }
}
