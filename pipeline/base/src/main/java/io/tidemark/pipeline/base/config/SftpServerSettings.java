package io.tidemark.pipeline.base.config;

import io.tidemark.pipeline.base.config.declaration.Setting;
import io.tidemark.pipeline.base.config.declaration.Setting.Disclosure;
import io.tidemark.pipeline.base.config.declaration.SettingType;
import io.tidemark.pipeline.base.config.declaration.SettingValues;
import io.tidemark.pipeline.base.config.declaration.WholeNumber;
import io.tidemark.pipeline.base.config.declaration.Words;
import io.tidemark.pipeline.base.secret.KeyLikeText;
import io.tidemark.sinks.sftp.SftpSettings;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/** Declares and reads the settings {@code repository.<name>.sftp}. */
final class SftpServerSettings {

    static final Setting<String> HOST = new Setting<>(
            "repository.*.sftp.host",
            new Words(
                    "the name or the address of a host, without a user and a port",
                    "[A-Za-z0-9_][A-Za-z0-9._-]{0,252}|[0-9A-Fa-f]*(:[0-9A-Fa-f.]*){2,7}"),
            Disclosure.OPEN,
            "An SFTP server as the repository. It must be OpenSSH, or have its extensions for hard links and fsync. user, path, key, and"
                    + " one of known-hosts and fingerprint must be set too. ~/.ssh/config is not read.",
            "backup.example.com");

    static final Setting<Integer> PORT = new Setting<>(
            "repository.*.sftp.port",
            new WholeNumber(1, 65_535, null),
            "22",
            Disclosure.OPEN,
            "The port of SSH.",
            "22");

    static final Setting<String> USER = new Setting<>(
            "repository.*.sftp.user",
            new Words("the name of a user, without a password", "[A-Za-z0-9_][A-Za-z0-9._@$\\\\-]{0,127}"),
            Disclosure.NOT_IN_ERRORS,
            "The user who logs in, and who owns the files.",
            "backup");

    static final Setting<String> PATH = new Setting<>(
            "repository.*.sftp.path",
            new Words("an absolute path on the server", "/\\P{Cntrl}*"),
            Disclosure.OPEN,
            "The directory on the server, as `sftp` shows it: in a chroot, without the chroot's own path. `init` creates the"
                    + " cluster's own directory in it.",
            "/srv/tidemark");

    static final Setting<SecretReference> KEY = new Setting<>(
            "repository.*.sftp.key",
            new SecretReference.Text(),
            Disclosure.NOT_IN_ERRORS,
            "Where the private key for the login is, as ssh-keygen writes it: Ed25519, ECDSA or RSA. It is read again for each new"
                    + " connection.",
            "file:/var/lib/postgresql/.ssh/id_ed25519");

    static final Setting<SecretReference> PASSPHRASE = new Setting<>(
            "repository.*.sftp.passphrase",
            new SecretReference.Text(),
            Disclosure.NOT_IN_ERRORS,
            "Where the key's passphrase is, if it has one.",
            "file:/etc/tidemark/ssh.passphrase");

    static final Setting<Path> KNOWN_HOSTS = new Setting<>(
            "repository.*.sftp.known-hosts",
            new SettingType.AbsolutePath(),
            Disclosure.OPEN,
            "A file in OpenSSH's format that has the server's key. Tidemark never adds a key to it.",
            "/var/lib/postgresql/.ssh/known_hosts");

    static final Setting<String> FINGERPRINT = new Setting<>(
            "repository.*.sftp.fingerprint",
            new Words("SHA256: and 43 characters, as ssh-keygen -l prints them", KeyLikeText.FINGERPRINT),
            Disclosure.OPEN,
            "Instead of known-hosts: the fingerprint of the server's key, as `ssh-keygen -lf /etc/ssh/ssh_host_ed25519_key.pub` prints"
                    + " it there.",
            "SHA256:47DEQpj8HBSa+/TImW+5JCeuQeRkm5NMpJWZG3hSuFU");

    static final List<Setting<?>> ALL = List.of(HOST, PORT, USER, PATH, KEY, PASSPHRASE, KNOWN_HOSTS, FINGERPRINT);

    private SftpServerSettings() {}

    static Optional<RepositoryPlace> read(SettingValues values, String name) {
        String repository = "repository." + name;
        String host = values.needed(HOST, repository, name);
        String user = values.needed(USER, repository, name);
        String path = values.needed(PATH, repository, name);
        SecretReference key = values.needed(KEY, repository, name);
        SecretReference passphrase = values.orNull(PASSPHRASE, name);
        int port = values.required(PORT, name);
        Path knownHosts = values.orNull(KNOWN_HOSTS, name);
        String fingerprint = values.orNull(FINGERPRINT, name);
        if (values.keys().contains(KNOWN_HOSTS.key(name)) == values.keys().contains(FINGERPRINT.key(name))) {
            String group = repository + ".sftp";
            values.fault(
                    group,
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
}
