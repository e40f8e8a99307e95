package io.tidemark.sinks.s3;

import io.tidemark.sinks.StoreException;
import io.tidemark.sinks.StoreUnsuitable;
import java.io.IOException;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.X509Certificate;
import java.util.List;
import javax.net.ssl.TrustManager;
import javax.net.ssl.TrustManagerFactory;
import software.amazon.awssdk.http.TlsTrustManagersProvider;

/** Sets up TLS, and explains why a client could not be made. Reading certificates blocks for a short time. */
final class S3Setup {
    private S3Setup() {}

    /** Trusts these certificates, and no others. */
    static TlsTrustManagersProvider trusting(List<X509Certificate> certificates) {
        try {
            KeyStore trusted = KeyStore.getInstance(KeyStore.getDefaultType());
            trusted.load(null, null);
            int number = 0;
            for (X509Certificate certificate : certificates) {
                trusted.setCertificateEntry("trusted-" + number++, certificate);
            }
            TrustManagerFactory factory = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
            factory.init(trusted);
            TrustManager[] managers = factory.getTrustManagers();
            return () -> managers.clone();
        } catch (IOException | GeneralSecurityException e) {
            throw new StoreUnsuitable("the certificates of s3.trust cannot be used: " + e.getMessage(), e);
        }
    }

    static RuntimeException refused(S3Settings settings, RuntimeException e) {
        if (e instanceof StoreException) {
            return e;
        }
        return new StoreUnsuitable(
                "cannot create a client for bucket " + settings.bucket() + ": " + SdkWords.of(e.getMessage())
                        + (String.valueOf(e.getMessage()).contains("rofile")
                                ? "\nHINT: are ~/.aws/config and ~/.aws/credentials as `aws configure` writes them?"
                                : "\nHINT: name the bucket's region with the repository's s3.region"),
                e);
    }
}
