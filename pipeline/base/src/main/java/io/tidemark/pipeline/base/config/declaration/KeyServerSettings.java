package io.tidemark.pipeline.base.config.declaration;

import io.tidemark.kmip.client.KmipHost;
import io.tidemark.pipeline.base.config.SecretReference;
import io.tidemark.pipeline.base.config.declaration.Setting.Disclosure;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/**
 * Declares the settings of key providers that are servers, {@code keys.provider.*.vault} and {@code keys.provider.*.kmip}.
 * {@link Settings} includes them.
 */
public final class KeyServerSettings {
    public static final Setting<URI> VAULT_ADDRESS = new Setting<>(
            "keys.provider.*.vault.address",
            new SettingType.ServerAddress(),
            null,
            Disclosure.OPEN,
            "The address of a server with Vault or OpenBao. Keys are in a KV store there, as pg_tde uses it; version 2 of the store"
                    + " is recommended. The server's certificate and name are always verified, and redirects are followed only to vault.nodes. http is"
                    + " allowed only for this host, where an agent may listen.",
            "https://vault.example.com:8200");

    public static final Setting<URI> VAULT_NODE = new Setting<>(
            "keys.provider.*.vault.nodes.#",
            new SettingType.TlsAddress(),
            null,
            Disclosure.OPEN,
            "The addresses to which a standby Vault may redirect, as each node has it in api_addr. The token is sent to no others.",
            "https://vault2.example.com:8200");

    public static final Setting<URI> TDE_VAULT_NODE = new Setting<>(
            "keys.tde.vault.nodes.#",
            new SettingType.TlsAddress(),
            null,
            Disclosure.OPEN,
            "The addresses to which the Vault servers that pg_tde's own providers name may redirect, in all clusters. Their tokens are sent to no others.",
            "https://vault2.example.com:8200");

    public static final Setting<String> VAULT_MOUNT = new Setting<>(
            "keys.provider.*.vault.mount",
            new MountPath(),
            "secret",
            Disclosure.OPEN,
            "Where the KV store is mounted. pg_tde calls this mountPath.",
            "secret");

    public static final Setting<Path> VAULT_TOKEN_FILE = new Setting<>(
            "keys.provider.*.vault.token-file",
            new SettingType.AbsolutePath(),
            null,
            Disclosure.NOT_IN_ERRORS,
            "A file whose first word is the token. It is read again for each request, so that a token that an agent renews takes"
                    + " effect at once. The token's policy needs `read` on <mount>/data/<key>, and `create` for `init --create-keys`. The file must be readable only by its owner.",
            "/etc/tidemark/vault.token");

    public static final Setting<String> VAULT_NAMESPACE = new Setting<>(
            "keys.provider.*.vault.namespace",
            new SettingType.Token("the name of a namespace"),
            null,
            Disclosure.OPEN,
            "Vault's namespace that contains the mount. Without it, the root namespace.",
            "team-a/");

    public static final Setting<Path> VAULT_TRUST = new Setting<>(
            "keys.provider.*.vault.trust",
            new SettingType.AbsolutePath(),
            null,
            Disclosure.OPEN,
            "Certificates in PEM. One of them must have signed the server's certificate; no others are trusted. Without it, the"
                    + " certificates that Java trusts.",
            "/etc/tidemark/vault-authority.pem");

    public static final Setting<KmipHost> KMIP_HOST = new Setting<>(
            "keys.provider.*.kmip.hosts.#",
            new SettingType.KmipServer(),
            null,
            Disclosure.OPEN,
            "The address of a KMIP server. Further items name servers with the same keys, which are asked in this order if one does"
                    + " not answer. Without a port, 5696. The connection uses TLS 1.2 or 1.3; the server's certificate and name are always"
                    + " verified.",
            "kms.example.com:5696");

    public static final Setting<Path> KMIP_CERTIFICATE = new Setting<>(
            "keys.provider.*.kmip.certificate",
            new SettingType.AbsolutePath(),
            null,
            Disclosure.NOT_IN_ERRORS,
            "Tidemark's own certificate, with its intermediate certificates: PEM, or PKCS#12 with the private key in it. For most"
                    + " servers its common name is the owner of the keys. The file is read again when it changes.",
            "/etc/tidemark/kms-client.crt");

    public static final Setting<Path> KMIP_KEY = new Setting<>(
            "keys.provider.*.kmip.key",
            new SettingType.AbsolutePath(),
            null,
            Disclosure.NOT_IN_ERRORS,
            "The private key of that certificate, if it is not in the same file: PEM (PKCS#8, PKCS#1 or SEC1). The file with the private key must be readable only by its owner (and by its group, if it belongs to root).",
            "/etc/tidemark/kms-client.key");

    public static final Setting<SecretReference> KMIP_PASSWORD = new Setting<>(
            "keys.provider.*.kmip.password",
            new SettingType.Secret(),
            null,
            Disclosure.NOT_IN_ERRORS,
            "Where the password of the private key or of the PKCS#12 file is, if it is encrypted.",
            "file:/etc/tidemark/kms-client.password");

    public static final Setting<Path> KMIP_TRUST = new Setting<>(
            "keys.provider.*.kmip.trust",
            new SettingType.AbsolutePath(),
            null,
            Disclosure.OPEN,
            "Certificates in PEM or PKCS#12. One of them must have signed the server's certificate; no others are trusted.",
            "/etc/tidemark/kms-authority.pem");

    public static final Setting<String> KMIP_SERVER_NAME = new Setting<>(
            "keys.provider.*.kmip.server-name",
            new SettingType.Token("the name in the server's certificate"),
            null,
            Disclosure.OPEN,
            "The name in the server's certificate, if it is not the host's name. Without it, the host's name.",
            "appliance.example.com");

    public static final Setting<String> KMIP_CIPHER = new Setting<>(
            "keys.provider.*.kmip.ciphers.#",
            new SettingType.CipherName(),
            null,
            Disclosure.OPEN,
            "Cipher suites by their IANA names, for a server that supports none of the default ones."
                    + " Tidemark then offers only these. Without it, Netty's defaults.",
            "TLS_ECDHE_RSA_WITH_AES_256_CBC_SHA384");

    public static final Setting<String> TDE_KMIP_CIPHER = new Setting<>(
            "keys.tde.kmip.ciphers.#",
            new SettingType.CipherName(),
            null,
            Disclosure.OPEN,
            "Cipher suites by their IANA names, for the KMIP servers that pg_tde's own providers name, in all clusters. Tidemark then offers them only these."
                    + " Without it, Netty's defaults.",
            "TLS_ECDHE_RSA_WITH_AES_256_CBC_SHA384");

    public static final Setting<Duration> KMIP_CONNECT_TIMEOUT = new Setting<>(
            "keys.provider.*.kmip.connect-timeout",
            new SettingType.Time("100ms", "1m"),
            "5s",
            Disclosure.OPEN,
            "How long Tidemark waits until a host accepts a connection.",
            "5s");

    public static final Setting<Duration> KMIP_REQUEST_TIMEOUT = new Setting<>(
            "keys.provider.*.kmip.request-timeout",
            new SettingType.Time("1s", "5m"),
            "15s",
            Disclosure.OPEN,
            "How long Tidemark waits until a host answers one request.",
            "15s");

    public static final Setting<Duration> KMIP_DEADLINE = new Setting<>(
            "keys.provider.*.kmip.deadline",
            new SettingType.Time("1s", "10m"),
            "30s",
            Disclosure.OPEN,
            "The longest time for one operation, with all hosts and retries. Make it shorter than archive-push.deadline, so"
                    + " that archiving can report what it waited for.",
            "30s");

    static final List<Setting<?>> ALL = List.of(
            VAULT_ADDRESS,
            VAULT_NODE,
            VAULT_MOUNT,
            VAULT_TOKEN_FILE,
            VAULT_NAMESPACE,
            VAULT_TRUST,
            KMIP_HOST,
            KMIP_CERTIFICATE,
            KMIP_KEY,
            KMIP_PASSWORD,
            KMIP_TRUST,
            KMIP_SERVER_NAME,
            KMIP_CIPHER,
            KMIP_CONNECT_TIMEOUT,
            KMIP_REQUEST_TIMEOUT,
            KMIP_DEADLINE,
            TDE_KMIP_CIPHER,
            TDE_VAULT_NODE);

    private KeyServerSettings() {}
}
