package io.tidemark.pipeline.keys.kmip;

import io.tidemark.kmip.client.KmipHost;
import io.tidemark.pipeline.base.config.KeyProviderSettings;
import io.tidemark.pipeline.base.config.KeyServerKind;
import io.tidemark.pipeline.base.config.SecretReference;
import io.tidemark.pipeline.base.config.declaration.Setting;
import io.tidemark.pipeline.base.config.declaration.Setting.Disclosure;
import io.tidemark.pipeline.base.config.declaration.SettingType;
import io.tidemark.pipeline.base.config.declaration.SettingValues;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;

/** Declares and reads the settings {@code keys.provider.<name>.kmip}. */
public final class KmipKind implements KeyServerKind {
    static final Setting<KmipHost> HOST = new Setting<>(
            "keys.provider.*.kmip.hosts.#",
            new SettingType.KmipServer(),
            Disclosure.OPEN,
            "The address of a KMIP server. Further items name servers with the same keys, which are asked in this order if one does"
                    + " not answer. Without a port, 5696. The connection uses TLS 1.2 or 1.3; the server's certificate and name are always"
                    + " verified.",
            "kms.example.com:5696");

    static final Setting<Path> CERTIFICATE = new Setting<>(
            "keys.provider.*.kmip.certificate",
            new SettingType.AbsolutePath(),
            Disclosure.NOT_IN_ERRORS,
            "Tidemark's own certificate, with its intermediate certificates: PEM, or PKCS#12 with the private key in it. For most"
                    + " servers its common name is the owner of the keys. The file is read again when it changes.",
            "/etc/tidemark/kms-client.crt");

    static final Setting<Path> KEY = new Setting<>(
            "keys.provider.*.kmip.key",
            new SettingType.AbsolutePath(),
            Disclosure.NOT_IN_ERRORS,
            "The private key of that certificate, if it is not in the same file: PEM (PKCS#8, PKCS#1 or SEC1). The file with the private key must be readable only by its owner (and by its group, if it belongs to root).",
            "/etc/tidemark/kms-client.key");

    static final Setting<SecretReference> PASSWORD = new Setting<>(
            "keys.provider.*.kmip.password",
            new SecretReference.Text(),
            Disclosure.NOT_IN_ERRORS,
            "Where the password of the private key or of the PKCS#12 file is, if it is encrypted.",
            "file:/etc/tidemark/kms-client.password");

    static final Setting<Path> TRUST = new Setting<>(
            "keys.provider.*.kmip.trust",
            new SettingType.AbsolutePath(),
            Disclosure.OPEN,
            "Certificates in PEM or PKCS#12. One of them must have signed the server's certificate; no others are trusted.",
            "/etc/tidemark/kms-authority.pem");

    static final Setting<String> SERVER_NAME = new Setting<>(
            "keys.provider.*.kmip.server-name",
            new SettingType.Token("the name in the server's certificate"),
            Disclosure.OPEN,
            "The name in the server's certificate, if it is not the host's name. Without it, the host's name.",
            "appliance.example.com");

    static final Setting<String> CIPHER = new Setting<>(
            "keys.provider.*.kmip.ciphers.#",
            new SettingType.CipherName(),
            Disclosure.OPEN,
            "Cipher suites by their IANA names, for a server that supports none of the default ones."
                    + " Tidemark then offers only these. Without it, Netty's defaults.",
            "TLS_ECDHE_RSA_WITH_AES_256_CBC_SHA384");

    static final Setting<Duration> CONNECT_TIMEOUT = new Setting<>(
            "keys.provider.*.kmip.connect-timeout",
            new SettingType.Time("100ms", "1m"),
            "5s",
            Disclosure.OPEN,
            "How long Tidemark waits until a host accepts a connection.",
            "5s");

    static final Setting<Duration> REQUEST_TIMEOUT = new Setting<>(
            "keys.provider.*.kmip.request-timeout",
            new SettingType.Time("1s", "5m"),
            "15s",
            Disclosure.OPEN,
            "How long Tidemark waits until a host answers one request.",
            "15s");

    static final Setting<Duration> DEADLINE = new Setting<>(
            "keys.provider.*.kmip.deadline",
            new SettingType.Time("1s", "10m"),
            "30s",
            Disclosure.OPEN,
            "The longest time for one operation, with all hosts and retries. Make it shorter than archive-push.deadline, so"
                    + " that archiving can report what it waited for.",
            "30s");

    @Override
    public String word() {
        return "kmip";
    }

    @Override
    public String example() {
        return "kms";
    }

    @Override
    public List<Setting<?>> settings() {
        return List.of(
                HOST,
                CERTIFICATE,
                KEY,
                PASSWORD,
                TRUST,
                SERVER_NAME,
                CIPHER,
                CONNECT_TIMEOUT,
                REQUEST_TIMEOUT,
                DEADLINE);
    }

    @Override
    public boolean encrypts() {
        return true;
    }

    @Override
    public Optional<KeyProviderSettings> read(SettingValues values, String name, String group) {
        List<KmipHost> hosts = values.numbered(HOST, name);
        Optional<Path> certificate = values.value(CERTIFICATE, name);
        Path key = values.orNull(KEY, name);
        SecretReference password = values.orNull(PASSWORD, name);
        Optional<Path> trust = values.value(TRUST, name);
        String serverName = values.orNull(SERVER_NAME, name);
        List<String> ciphers = values.numbered(CIPHER, name);
        KmipServerSettings.Waits waits = new KmipServerSettings.Waits(
                values.required(CONNECT_TIMEOUT, name),
                values.required(REQUEST_TIMEOUT, name),
                values.required(DEADLINE, name));
        if (hosts.isEmpty()) {
            values.missing(HOST.key(name, "0"), group);
        }
        if (new HashSet<>(hosts).size() < hosts.size()) {
            values.fault(group, group + ".kmip.hosts: one host is named twice");
        }
        if (certificate.isEmpty()) {
            values.missing(CERTIFICATE.key(name), group);
        }
        if (trust.isEmpty()) {
            values.missing(TRUST.key(name), group);
        }
        return hosts.isEmpty() || certificate.isEmpty() || trust.isEmpty()
                ? Optional.empty()
                : Optional.of(new KmipServerSettings(
                        name, hosts, certificate.get(), key, password, trust.get(), serverName, ciphers, waits));
    }
}
