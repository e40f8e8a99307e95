package io.tidemark.kmip.tls;

import io.tidemark.kmip.text.SecretText;
import io.tidemark.kmip.text.UnusableFile;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The files of certificates and keys. Each may be PEM, a DER certificate or PKCS#12; the content tells which.
 *
 * @param trust the authorities that may issue the server's certificate
 * @param certificate the client's certificate with its intermediates; null to show none, which few servers accept
 * @param key the client's private key; null if it is in the file of the certificate
 * @param password opens encrypted files
 */
public record TlsFiles(
        Path trust, @Nullable Path certificate, @Nullable Path key, Password password) {

    /** For a client that shows no certificate. */
    public static TlsFiles trusting(Path trust) {
        return new TlsFiles(trust, null, null, Password.NONE);
    }

    /** Adds the client's certificate, and its key in a file of its own. */
    public TlsFiles with(Path clientCertificate, Path clientKey) {
        return new TlsFiles(trust, clientCertificate, clientKey, password);
    }

    /** Adds one file with the client's certificate and key: PKCS#12, or PEM with both. */
    public TlsFiles with(Path certificateAndKey) {
        return new TlsFiles(trust, certificateAndKey, null, password);
    }

    public TlsFiles withPassword(Password other) {
        return new TlsFiles(trust, certificate, key, other);
    }

    /** Reads the password from the first line of a file. It is read again whenever the other files are. */
    public TlsFiles withPasswordIn(Path file) {
        return withPassword(new PasswordFile(file));
    }

    List<Path> all() {
        Path secret = password instanceof PasswordFile file ? file.path() : null;
        return Stream.of(trust, certificate, key, secret)
                .filter(Objects::nonNull)
                .distinct()
                .toList();
    }

    /** Gives the password each time it is needed. */
    public interface Password {
        /** There is no password. */
        Password NONE = () -> null;

        /** Returns the password, which the caller overwrites after use. */
        char @Nullable [] read() throws IOException;
    }

    private record PasswordFile(Path path) implements Password {
        private static final int MOST_BYTES = 1 << 16;

        @Override
        public char[] read() throws IOException {
            byte[] content;
            try (InputStream in = Files.newInputStream(path)) {
                content = in.readNBytes(MOST_BYTES + 1);
            }
            try {
                if (content.length > MOST_BYTES) {
                    throw new IOException(path + " has more than " + MOST_BYTES + " bytes, which no password has");
                }
                return SecretText.firstLine(content);
            } catch (UnusableFile e) {
                throw e.of("read", path);
            } finally {
                Arrays.fill(content, (byte) 0);
            }
        }
    }
}
