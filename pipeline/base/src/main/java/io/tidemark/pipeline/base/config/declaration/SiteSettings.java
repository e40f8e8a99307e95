package io.tidemark.pipeline.base.config.declaration;

import io.tidemark.pipeline.base.config.SecretReference;
import io.tidemark.pipeline.base.config.declaration.Setting.Disclosure;
import io.tidemark.sinks.proxy.DirectHosts;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** Declares how Tidemark reaches other hosts and people: {@code proxy.*} and {@code notify.*}. {@link Settings} includes them. */
public final class SiteSettings {
    public static final Setting<URI> PROXY_URL = new Setting<>(
            "proxy.url",
            new ProxyAddress(),
            null,
            Disclosure.NOT_IN_ERRORS,
            "The HTTP proxy for S3, Azure, Google Cloud, their token services, Vault and notifications. KMIP, PostgreSQL and the credential"
                    + " endpoints of instances and containers never use it. With it, variables such as `HTTPS_PROXY` have no effect. See [Proxies](../platforms/proxies.md).",
            "http://proxy.example.com:3128");
    public static final Setting<String> PROXY_USER = new Setting<>(
            "proxy.user",
            new ProxyUser(),
            null,
            Disclosure.NOT_IN_ERRORS,
            "The user name, if the proxy asks for a login with the scheme Basic.",
            "backup");
    public static final Setting<SecretReference> PROXY_PASSWORD = new Setting<>(
            "proxy.password",
            new SettingType.Secret(),
            null,
            Disclosure.NOT_IN_ERRORS,
            "Where the password of proxy.user is.",
            "file:/etc/tidemark/proxy.password");
    public static final Setting<String> PROXY_EXCEPT = new Setting<>(
            "proxy.except.#",
            new Hosts(),
            null,
            Disclosure.OPEN,
            "Hosts that are reached without the proxy, as in `NO_PROXY`. A domain includes all names below it. A network matches only hosts that are"
                    + " written as addresses.",
            "internal.example.com");

    public static final Setting<SecretReference> WEBHOOK = new Setting<>(
            "notify.webhook",
            new SettingType.Secret(),
            null,
            Disclosure.NOT_IN_ERRORS,
            "Where the URL is to which the service posts a message when a problem begins, once a day while it lasts, and when it ends. Slack and"
                    + " Mattermost show these messages. The URL is a secret, so it cannot be written here. See [Notifications](../operate/notifications.md).",
            "file:/etc/tidemark/webhook.url");
    public static final Setting<Path> PROGRAM = new Setting<>(
            "notify.program",
            new SettingType.AbsolutePath(),
            null,
            Disclosure.NOT_IN_ERRORS,
            "A program that the service runs for the same messages, without a shell. Its arguments are the state and the subject, and its standard input is the text.",
            "/etc/tidemark/notify");
    public static final Setting<SecretReference> HEARTBEAT = new Setting<>(
            "notify.heartbeat",
            new SettingType.Secret(),
            null,
            Disclosure.NOT_IN_ERRORS,
            "Where the URL is that the service calls with GET after each good scheduled backup. A monitor that misses the call notices a dead host.",
            "file:/etc/tidemark/heartbeat.url");
    public static final Setting<Path> TRUST = new Setting<>(
            "notify.trust",
            new SettingType.AbsolutePath(),
            null,
            Disclosure.NOT_IN_ERRORS,
            "A file with the certificates (PEM) of the authorities that have signed those of the two URLs. Without it, those that Java trusts.",
            "/etc/ssl/certs/ca-certificates.crt");
    public static final Setting<Duration> PATIENCE = new Setting<>(
            "notify.patience",
            new SettingType.Time("1s", "1d"),
            "10m",
            Disclosure.OPEN,
            "How long WAL may wait, or a repository may fail, before the service sends a message.",
            "10m");

    static final List<Setting<?>> ALL =
            List.of(PROXY_URL, PROXY_USER, PROXY_PASSWORD, PROXY_EXCEPT, WEBHOOK, PROGRAM, HEARTBEAT, TRUST, PATIENCE);

    private SiteSettings() {}

    private record ProxyAddress() implements SettingType<URI> {
        @Override
        public Optional<URI> parse(String text) {
            return new SettingType.Endpoint()
                    .parse(text)
                    .filter(url -> url.getScheme().equals("http") && url.getPort() > 0 && url.getPort() <= 65_535);
        }

        @Override
        public String expected() {
            return "http://host:port (a login belongs into proxy.user and proxy.password)";
        }
    }

    private record ProxyUser() implements SettingType<String> {
        @Override
        public Optional<String> parse(String text) {
            return Optional.of(text).filter(user -> Token.isPrintable(user) && user.indexOf(':') < 0);
        }

        @Override
        public String expected() {
            return "a user name in ASCII, without a colon or a blank";
        }
    }

    private record Hosts() implements SettingType<String> {
        @Override
        public Optional<String> parse(String text) {
            return DirectHosts.parse(text).map(hosts -> text);
        }

        @Override
        public String expected() {
            return "a domain or an address, each with or without a port, a network such as 10.0.0.0/8, or *";
        }
    }
}
