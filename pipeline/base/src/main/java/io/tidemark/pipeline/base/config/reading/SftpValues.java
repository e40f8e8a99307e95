package io.tidemark.pipeline.base.config.reading;

import io.tidemark.pipeline.base.config.RepositoryPlace;
import io.tidemark.pipeline.base.config.SecretReference;
import io.tidemark.pipeline.base.config.declaration.Setting;
import io.tidemark.pipeline.base.config.declaration.SftpServerSettings;
import io.tidemark.sinks.sftp.SftpSettings;
import java.nio.file.Path;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Turns written values into the place of a repository on an SFTP server. {@link ConfigurationBuilder} uses it. */
record SftpValues(GivenValues values, Faults faults, String name) {

    Optional<RepositoryPlace> place() {
        String host = needed(SftpServerSettings.HOST);
        String user = needed(SftpServerSettings.USER);
        String path = needed(SftpServerSettings.PATH);
        SecretReference key = needed(SftpServerSettings.KEY);
        SecretReference passphrase = values.orNull(SftpServerSettings.PASSPHRASE, name);
        int port = values.required(SftpServerSettings.PORT, name);
        Path knownHosts = values.orNull(SftpServerSettings.KNOWN_HOSTS, name);
        String fingerprint = values.orNull(SftpServerSettings.FINGERPRINT, name);
        if (values.keys().contains(SftpServerSettings.KNOWN_HOSTS.key(name))
                == values.keys().contains(SftpServerSettings.FINGERPRINT.key(name))) {
            String group = "repository." + name + ".sftp";
            faults.add(
                    values.originOf(group),
                    group
                            + ": expected exactly one of known-hosts and fingerprint, because the host's key is always checked");
        }
        if (host == null
                || user == null
                || path == null
                || key == null
                || (knownHosts == null) == (fingerprint == null)) {
            return Optional.empty();
        }
        String directory = path.replaceAll("/+", "/").replaceFirst("/$", "");
        return Optional.of(new RepositoryPlace.Sftp(
                new SftpSettings(host, port, user, directory, knownHosts, fingerprint), key, passphrase));
    }

    private <T> @Nullable T needed(Setting<T> setting) {
        T value = values.orNull(setting, name);
        if (value == null) {
            values.missing(setting.key(name), "repository." + name);
        }
        return value;
    }
}
