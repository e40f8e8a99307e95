package io.tidemark.kmip.tls;

import io.tidemark.kmip.KmipException;
import io.tidemark.kmip.KmipException.Attempt;
import io.tidemark.kmip.KmipException.FilesUnusable;
import io.tidemark.kmip.text.PemText;
import io.tidemark.kmip.text.UnusableFile;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.security.PrivateKey;
import java.security.cert.Certificate;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The certificates and keys of one file, in their order. The content tells the format: PEM has lines of dashes, and DER begins
 * with a SEQUENCE, which is a certificate, a bundle, or a PKCS#12 store. Certificates alone are read without BouncyCastle,
 * because archiving to a bucket reads them too and has to start quickly.
 */
record Credentials(List<X509Certificate> certificates, List<PrivateKey> keys) {
    /** The largest certificate bundles of operating systems have a third of this size. */
    private static final int MOST_BYTES = 1 << 20;

    private static final String OPERATION = "read";
    private static final int DER_SEQUENCE = 0x30;

    /** What is needed from the file. Keys may be encrypted and need a password. */
    enum Wanted {
        CERTIFICATES,
        CERTIFICATES_AND_KEYS
    }

    Credentials {
        certificates = List.copyOf(certificates);
        keys = List.copyOf(keys);
    }

    /** Blocks. */
    static Credentials read(Path file, Wanted wanted, TlsFiles.Password password) {
        byte[] content = content(file);
        char @Nullable [] secret = secret(file, password);
        try {
            return parse(content, wanted, secret);
        } catch (UnusableFile e) {
            throw e.of(OPERATION, file);
        } finally {
            Arrays.fill(content, (byte) 0);
            if (secret != null) {
                Arrays.fill(secret, '\0');
            }
        }
    }

    private static byte[] content(Path file) {
        try (InputStream in = Files.newInputStream(file)) {
            byte[] content = in.readNBytes(MOST_BYTES + 1);
            if (content.length > MOST_BYTES) {
                throw unusable(file, "it has more than " + MOST_BYTES + " bytes", "name a file of certificates", null);
            }
            return content;
        } catch (NoSuchFileException e) {
            throw unusable(file, "there is no such file", "restore it, or name another one", e);
        } catch (AccessDeniedException e) {
            throw unusable(file, "this user may not read it", "give this user the right to read it", e);
        } catch (IOException e) {
            throw unusable(file, "it cannot be read: " + e.getMessage(), "name a readable file", e);
        }
    }

    private static char @Nullable [] secret(Path file, TlsFiles.Password password) {
        try {
            return password.read();
        } catch (IOException e) {
            throw unusable(file, "its password cannot be read: " + e, "check the password file", e);
        }
    }

    private static FilesUnusable unusable(Path file, String found, String hint, @Nullable Throwable cause) {
        return new KmipException.FilesUnusable(new Attempt(OPERATION, file.toString()), found, hint, cause);
    }

    private static Credentials parse(byte[] content, Wanted wanted, char @Nullable [] password) throws UnusableFile {
        if (content.length == 0) {
            throw new UnusableFile("it is empty", "restore it, or name another one");
        }
        if (content[0] != DER_SEQUENCE) {
            return pem(content, wanted, password);
        }
        List<X509Certificate> certificates = several(content);
        return certificates.isEmpty()
                ? Pkcs12.read(content, wanted, password)
                : new Credentials(certificates, List.of());
    }

    private static Credentials pem(byte[] content, Wanted wanted, char @Nullable [] password) throws UnusableFile {
        List<X509Certificate> certificates = new ArrayList<>();
        List<PrivateKey> keys = new ArrayList<>();
        List<PemText.Block> blocks = PemText.blocks(content);
        if (blocks.isEmpty()) {
            throw new UnusableFile(
                    "it is neither PEM nor DER nor PKCS#12", "convert it with openssl x509 or openssl pkey");
        }
        for (PemText.Block block : blocks) {
            if (block.isCertificate() || block.isBundle()) {
                List<X509Certificate> found = block.isBundle() ? several(block.content()) : single(block.content());
                if (found.isEmpty()) {
                    throw new UnusableFile(
                            "the certificate that begins on line " + block.line() + " cannot be read",
                            "get a new copy from its authority");
                }
                certificates.addAll(found);
            } else if (block.isPrivateKey() && wanted == Wanted.CERTIFICATES_AND_KEYS) {
                keys.add(PrivateKeys.of(block, password));
            }
        }
        return new Credentials(certificates, keys);
    }

    /**
     * Returns the one certificate of a block; empty if the block is not a certificate. In a TRUSTED CERTIFICATE, data about its
     * use follows.
     */
    @SuppressWarnings("UnusedException") // returning nothing is the answer here
    private static List<X509Certificate> single(byte[] der) {
        try {
            return List.of((X509Certificate)
                    CertificateFactory.getInstance("X.509").generateCertificate(new ByteArrayInputStream(der)));
        } catch (CertificateException e) {
            return List.of();
        }
    }

    /**
     * Returns one certificate, several that follow each other, or those of a PKCS#7 bundle; empty if the content is none of
     * these.
     */
    @SuppressWarnings("UnusedException") // returning nothing is the answer here
    private static List<X509Certificate> several(byte[] der) {
        try {
            List<X509Certificate> certificates = new ArrayList<>();
            for (Certificate certificate :
                    CertificateFactory.getInstance("X.509").generateCertificates(new ByteArrayInputStream(der))) {
                certificates.add((X509Certificate) certificate);
            }
            return certificates;
        } catch (CertificateException e) {
            return List.of();
        }
    }
}
