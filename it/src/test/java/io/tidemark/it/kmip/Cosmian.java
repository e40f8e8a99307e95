package io.tidemark.it.kmip;

import io.tidemark.kmip.testing.Pki;
import io.tidemark.pipeline.demo.scratch.ChildServer;
import io.tidemark.pipeline.demo.servers.SearchPath;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.KeyStore;
import java.security.PrivateKey;
import java.security.cert.Certificate;
import java.security.cert.CertificateFactory;
import java.security.spec.PKCS8EncodedKeySpec;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.opentest4j.TestAbortedException;

/**
 * A Cosmian KMS server in its own process, with KMIP over TLS and its keys in SQLite. {@code cargo install cosmian_kms_server}
 * builds its program {@code cosmian_kms}.
 */
public final class Cosmian extends KmsProcess {
    private Cosmian(Pki pki, int port, ChildServer process) {
        super(pki, port, process);
    }

    /** Returns whether the program is on the PATH. */
    static boolean isInstalled() {
        return program().isPresent();
    }

    private static Optional<Path> program() {
        return SearchPath.find("cosmian_kms");
    }

    /**
     * Starts a server.
     *
     * @param directory an empty directory
     * @throws TestAbortedException if the program is not on the PATH
     */
    public static Cosmian startedIn(Path directory) {
        Path program = program()
                .orElseThrow(() -> new TestAbortedException("needs cosmian_kms: cargo install cosmian_kms_server"));
        Pki pki = Pki.in(directory);
        int port = ChildServer.freePort();
        Path keys = directory.resolve("server.p12");
        try {
            Files.write(keys, serverKeys(pki));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        Map<String, String> environment =
                environment(port, keys.toString(), pki.file("ca.crt").toString());
        environment.putAll(Map.of(
                "KMS_SOCKET_SERVER_HOSTNAME", HOST,
                "KMS_HOSTNAME", HOST,
                "KMS_PORT", Integer.toString(ChildServer.freePort()),
                "KMS_SQLITE_PATH", directory.resolve("sqlite").toString(),
                "HOME", directory.toString()));
        Cosmian server = new Cosmian(
                pki,
                port,
                new ChildServer(List.of(program.toString()), environment, List.of(port), directory.resolve("kms.log")));
        server.start();
        return server;
    }

    /** Returns the settings that a process and a container have in common. */
    static Map<String, String> environment(int port, String keys, String authority) {
        return new HashMap<>(Map.of(
                "KMS_DATABASE_TYPE",
                "sqlite",
                "KMS_SOCKET_SERVER_START",
                "true",
                "KMS_SOCKET_SERVER_PORT",
                Integer.toString(port),
                "KMS_TLS_P12_FILE",
                keys,
                "KMS_TLS_P12_PASSWORD",
                Pki.PASSWORD,
                "KMS_CLIENTS_CA_CERT_FILE",
                authority));
    }

    /** Returns the server's certificate and private key as a PKCS#12 file, which Cosmian KMS needs. */
    static byte[] serverKeys(Pki pki) {
        char[] password = Pki.PASSWORD.toCharArray();
        try (InputStream chain = Files.newInputStream(pki.file("server.crt"))) {
            Certificate certificate = CertificateFactory.getInstance("X.509").generateCertificate(chain);
            String pem = Files.readString(pki.file("server.key"), StandardCharsets.US_ASCII);
            byte[] der = Base64.getMimeDecoder().decode(pem.replaceAll("-----[A-Z ]+-----", ""));
            PrivateKey key = KeyFactory.getInstance("RSA").generatePrivate(new PKCS8EncodedKeySpec(der));
            KeyStore store = KeyStore.getInstance("PKCS12");
            store.load(null, null);
            store.setKeyEntry("server", key, password, new Certificate[] {certificate});
            ByteArrayOutputStream out = new ByteArrayOutputStream();
            store.store(out, password);
            return out.toByteArray();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException(e);
        }
    }

    @Override
    public String name() {
        return "Cosmian KMS";
    }

    @Override
    public ServerBehaviour behaviour() {
        return ServerBehaviour.COSMIAN;
    }
}
