package io.tidemark.pipeline.keys.vault;

import io.tidemark.kmip.KmipException;
import io.tidemark.kmip.KmipException.Attempt;
import io.tidemark.kmip.KmipException.FilesUnusable;
import io.tidemark.kmip.KmipException.TlsRefused;
import io.tidemark.kmip.tls.KmipTls;
import io.tidemark.kmip.tls.TlsFiles;
import io.tidemark.kmip.tls.TlsOptions;
import io.tidemark.kmip.tls.TrustAnchors;
import io.tidemark.pipeline.base.failure.KeysFailed;
import io.tidemark.pipeline.base.failure.KeysFailed.Reason;
import io.tidemark.pipeline.base.failure.UsageError;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/** TLS with Vault. The server is checked in the same way as a KMIP server. */
final class VaultTls {
    private VaultTls() {}

    /** Reads the trusted certificates. Blocks. */
    static KmipTls read(VaultPlace place) {
        Path trust = place.trust();
        if (trust == null) {
            return KmipTls.of(TrustAnchors.ofJava(), null, TlsOptions.STANDARD);
        }
        try {
            return KmipTls.read(TlsFiles.trusting(trust), TlsOptions.STANDARD);
        } catch (FilesUnusable e) {
            throw new UsageError("the certificates in " + trust + " cannot be used: " + e.found(), e);
        }
    }

    static KeysFailed failure(VaultPlace place, KmipTls tls, Throwable cause) {
        KmipException failure = tls.handshakeFailed(new Attempt("connect", place.authority()), cause);
        String what = "no TLS with " + place.authority() + ": " + failure.found();
        if (!(failure instanceof TlsRefused refused)) {
            return new KeysFailed(Reason.UNREACHABLE, what, null, cause);
        }
        return switch (refused.check()) {
            case SERVER_NAME -> untrusted(what, "use a host name that is in the certificate", cause);
            case SERVER_ISSUER ->
                untrusted(
                        what + "; trusted are " + trusted(place.trust()),
                        "set vault.trust to the file of the authority that issued it; Vault has to send intermediate "
                                + "certificates",
                        cause);
            case SERVER_WITHOUT_NAMES, SERVER_EXPIRED, SERVER_NOT_YET_VALID, SERVER_USAGE, SERVER_CERTIFICATE ->
                untrusted(what, refused.hint(), cause);
            case CLIENT_MISSING, CLIENT_EXPIRED, CLIENT_ISSUER, CLIENT_USAGE, CLIENT_CERTIFICATE, CLIENT_SUSPECTED ->
                untrusted(what, "configure Vault's listener so that it does not demand client certificates", cause);
            case NOTHING_IN_COMMON, HANDSHAKE -> untrusted(what, "does the server speak https on this port?", cause);
        };
    }

    private static String trusted(@Nullable Path file) {
        return file == null ? "those that Java trusts" : "those in " + file;
    }

    private static KeysFailed untrusted(String what, String hint, Throwable cause) {
        return new KeysFailed(Reason.UNTRUSTED, what, hint, cause);
    }
}
