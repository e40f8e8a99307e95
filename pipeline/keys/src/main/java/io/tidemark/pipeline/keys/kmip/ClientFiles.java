package io.tidemark.pipeline.keys.kmip;

import io.tidemark.kmip.tls.TlsFiles;
import io.tidemark.pipeline.base.config.PrivateFile;
import io.tidemark.pipeline.base.config.SecretReference;
import io.tidemark.pipeline.base.failure.TidemarkException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The files of our certificate, its private key and its password. */
final class ClientFiles {
    private final KmipServerSettings settings;
    private final Map<String, String> environment;

    ClientFiles(KmipServerSettings settings, Map<String, String> environment) {
        this.settings = settings;
        this.environment = Map.copyOf(environment);
    }

    /**
     * Checks that other users cannot read the private key and the password. Blocks.
     *
     * @throws io.tidemark.pipeline.base.failure.UsageError if they can
     */
    void requirePrivate() {
        String provider = "key provider \"" + settings.name() + "\": ";
        Path key = settings.key();
        PrivateFile.requirePrivate(
                provider + "private key file", key == null ? settings.certificate() : key, settings.dataDirectory());
        if (settings.password() instanceof SecretReference.OfFile password) {
            PrivateFile.requirePrivate(provider + "password file", password.path());
        }
    }

    /** Returns the files for the KMIP client, which reads them again whenever they change. */
    TlsFiles tls() {
        Path key = settings.key();
        TlsFiles trusting = TlsFiles.trusting(settings.trust());
        TlsFiles files =
                key == null ? trusting.with(settings.certificate()) : trusting.with(settings.certificate(), key);
        SecretReference password = settings.password();
        if (password == null) {
            return files;
        }
        return password instanceof SecretReference.OfFile file
                ? files.withPasswordIn(file.path())
                : files.withPassword(() -> read(password));
    }

    private char @Nullable [] read(SecretReference password) throws IOException {
        try {
            return password.read("password of the private key", environment);
        } catch (TidemarkException missing) {
            throw new IOException(missing.getMessage(), missing);
        }
    }
}
