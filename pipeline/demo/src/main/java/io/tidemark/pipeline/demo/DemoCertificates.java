package io.tidemark.pipeline.demo;

import static io.tidemark.pipeline.demo.DemoOutput.fill;

import io.tidemark.pipeline.base.failure.KeysFailed;
import io.tidemark.pipeline.demo.scratch.ScratchDirectory;
import java.io.IOException;
import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.SecureRandom;
import java.security.spec.ECGenParameterSpec;
import java.time.Duration;
import java.time.Instant;
import java.util.Base64;
import java.util.Date;
import org.bouncycastle.asn1.x500.X500Name;
import org.bouncycastle.asn1.x509.BasicConstraints;
import org.bouncycastle.asn1.x509.ExtendedKeyUsage;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.GeneralName;
import org.bouncycastle.asn1.x509.GeneralNames;
import org.bouncycastle.asn1.x509.KeyPurposeId;
import org.bouncycastle.asn1.x509.KeyUsage;
import org.bouncycastle.cert.X509v3CertificateBuilder;
import org.bouncycastle.cert.jcajce.JcaX509v3CertificateBuilder;
import org.bouncycastle.operator.OperatorCreationException;
import org.bouncycastle.operator.jcajce.JcaContentSignerBuilder;

/** A certificate authority for one run of the demo. Its own key is never written to a file. */
final class DemoCertificates {
    private static final String AUTHORITY = "tidemark-demo-authority";
    private static final Duration VALID = Duration.ofDays(90);

    private final ScratchDirectory scratch;
    private final SecureRandom random;
    private final Instant now;
    private final KeyPair own;
    private final Path authority;

    /** The files of a certificate and of its private key, in PEM. */
    record Issued(Path certificate, Path key) {}

    /** Adds extensions to a certificate. */
    @FunctionalInterface
    private interface Extensions {
        void addTo(X509v3CertificateBuilder certificate) throws IOException;
    }

    DemoCertificates(ScratchDirectory scratch, SecureRandom random, Instant now) {
        this.scratch = scratch;
        this.random = random;
        this.now = now;
        scratch.given("certificates");
        own = newKeys();
        authority = sign(
                AUTHORITY,
                own,
                certificate -> certificate
                        .addExtension(Extension.basicConstraints, true, new BasicConstraints(true))
                        .addExtension(Extension.keyUsage, true, new KeyUsage(KeyUsage.keyCertSign)));
    }

    Path authority() {
        return authority;
    }

    Issued forServer(String address) {
        return issue(
                "kms",
                certificate -> certificate
                        .addExtension(
                                Extension.extendedKeyUsage, false, new ExtendedKeyUsage(KeyPurposeId.id_kp_serverAuth))
                        .addExtension(
                                Extension.subjectAlternativeName,
                                false,
                                new GeneralNames(new GeneralName(GeneralName.iPAddress, address))));
    }

    /** @param name the common name, which owns the client's keys at the KMS */
    Issued forClient(String name) {
        return issue(
                name,
                certificate -> certificate.addExtension(
                        Extension.extendedKeyUsage, false, new ExtendedKeyUsage(KeyPurposeId.id_kp_clientAuth)));
    }

    private Issued issue(String name, Extensions extensions) {
        KeyPair keys = newKeys();
        return new Issued(
                sign(name, keys, extensions),
                write(name + ".key", "PRIVATE KEY", keys.getPrivate().getEncoded()));
    }

    private KeyPair newKeys() {
        try {
            KeyPairGenerator generator = KeyPairGenerator.getInstance("EC");
            generator.initialize(new ECGenParameterSpec("secp256r1"), random);
            return generator.generateKeyPair();
        } catch (GeneralSecurityException e) {
            throw new KeysFailed("this Java cannot make an EC key for the demo's certificates", e);
        }
    }

    private Path sign(String name, KeyPair keys, Extensions extensions) {
        X509v3CertificateBuilder certificate = new JcaX509v3CertificateBuilder(
                new X500Name("CN=" + AUTHORITY),
                new BigInteger(Long.SIZE, random).add(BigInteger.ONE),
                Date.from(now.minus(Duration.ofHours(1))),
                Date.from(now.plus(VALID)),
                new X500Name("CN=" + name),
                keys.getPublic());
        try {
            extensions.addTo(certificate);
            byte[] signed = certificate
                    .build(new JcaContentSignerBuilder("SHA256withECDSA")
                            .setSecureRandom(random)
                            .build(own.getPrivate()))
                    .getEncoded();
            return write(name + ".crt", "CERTIFICATE", signed);
        } catch (IOException | OperatorCreationException e) {
            throw new KeysFailed("cannot make the demo's certificate for " + name, e);
        }
    }

    private Path write(String file, String kind, byte[] content) {
        String pem = fill(
                "-----BEGIN %1$s-----\n%2$s\n-----END %1$s-----\n",
                kind, Base64.getMimeEncoder(64, new byte[] {'\n'}).encodeToString(content));
        return scratch.givenFile("certificates/" + file, pem.getBytes(StandardCharsets.US_ASCII));
    }
}
