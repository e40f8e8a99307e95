package io.tidemark.kmip.tls;

import io.tidemark.kmip.text.UnusableFile;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.PrivateKey;
import java.security.UnrecoverableKeyException;
import java.security.cert.Certificate;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.bouncycastle.asn1.pkcs.PrivateKeyInfo;
import org.bouncycastle.jce.provider.BouncyCastleProvider;
import org.jspecify.annotations.Nullable;

/** Reads PKCS#12 stores with BouncyCastle, because the JDK does not see trusted certificates that OpenSSL wrote. */
final class Pkcs12 {
    private Pkcs12() {}

    @SuppressWarnings("UnusedException") // BouncyCastle's exception may quote the content
    static Credentials read(byte[] content, Credentials.Wanted wanted, char @Nullable [] password) throws UnusableFile {
        KeyStore store;
        try {
            store = KeyStore.getInstance("PKCS12", new BouncyCastleProvider());
            store.load(new ByteArrayInputStream(content), password == null ? new char[0] : password);
        } catch (IOException e) {
            boolean opens = !(e.getCause() instanceof UnrecoverableKeyException)
                    && !String.valueOf(e.getMessage()).contains("wrong password");
            throw opens
                    ? new UnusableFile("it is neither PEM nor DER nor PKCS#12", "convert it with openssl pkcs12")
                    : new UnusableFile(
                            "the PKCS#12 store cannot be decrypted with the password", "check the password file");
        } catch (GeneralSecurityException | IllegalArgumentException | IllegalStateException e) {
            throw new UnusableFile("the PKCS#12 store cannot be read", "write it again with openssl pkcs12");
        }
        return entries(store, wanted, password);
    }

    @SuppressWarnings("UnusedException") // BouncyCastle's exception may quote the content
    private static Credentials entries(KeyStore store, Credentials.Wanted wanted, char @Nullable [] password)
            throws UnusableFile {
        List<X509Certificate> certificates = new ArrayList<>();
        List<PrivateKey> keys = new ArrayList<>();
        try {
            CertificateFactory factory = CertificateFactory.getInstance("X.509");
            for (String alias : Collections.list(store.aliases())) {
                Certificate[] chain = store.getCertificateChain(alias);
                Certificate[] found = chain != null ? chain : new Certificate[] {store.getCertificate(alias)};
                for (Certificate certificate : found) {
                    if (certificate != null) {
                        certificates.add((X509Certificate)
                                factory.generateCertificate(new ByteArrayInputStream(certificate.getEncoded())));
                    }
                }
                if (wanted == Credentials.Wanted.CERTIFICATES_AND_KEYS
                        && store.getKey(alias, password) instanceof PrivateKey key) {
                    keys.add(PrivateKeys.of(PrivateKeyInfo.getInstance(key.getEncoded()), null));
                }
            }
        } catch (GeneralSecurityException e) {
            throw PrivateKeys.wrongPassword();
        }
        return new Credentials(certificates, keys);
    }
}
