package io.tidemark.pipeline.base.config;

import io.tidemark.pipeline.base.config.declaration.Setting;
import io.tidemark.pipeline.base.config.declaration.Setting.Disclosure;
import io.tidemark.pipeline.base.config.declaration.SettingType;
import io.tidemark.pipeline.base.config.declaration.SettingValues;
import io.tidemark.sinks.proxy.DirectHosts;
import io.tidemark.sinks.proxy.HttpProxy;
import java.net.URI;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The settings {@code proxy.*}.
 *
 * @param user null if the proxy asks for no login; then {@code password} is null too
 * @param exceptions each as {@link DirectHosts#parse} reads it
 */
public record ProxySettings(
        URI url, @Nullable String user, @Nullable SecretReference password, List<String> exceptions) {
    public static final Setting<URI> URL = new Setting<>(
            "proxy.url",
            new ProxyAddress(),
            Disclosure.NOT_IN_ERRORS,
            "The HTTP proxy for S3, Azure, Google Cloud, their token services, Vault and notifications. KMIP, PostgreSQL and the credential"
                    + " endpoints of instances and containers never use it. With it, variables such as `HTTPS_PROXY` have no effect. See [Proxies](../platforms/proxies.md).",
            "http://proxy.example.com:3128");

    public static final Setting<String> USER = new Setting<>(
            "proxy.user",
            new ProxyUser(),
            Disclosure.NOT_IN_ERRORS,
            "The user name, if the proxy asks for a login with the scheme Basic.",
            "backup");

    public static final Setting<SecretReference> PASSWORD = new Setting<>(
            "proxy.password",
            new SecretReference.Text(),
            Disclosure.NOT_IN_ERRORS,
            "Where the password of proxy.user is.",
            "file:/etc/tidemark/proxy.password");

    public static final Setting<String> EXCEPT = new Setting<>(
            "proxy.except.#",
            new Hosts(),
            Disclosure.OPEN,
            "Hosts that are reached without the proxy, as in `NO_PROXY`. A domain includes all names below it. A network matches only hosts that are"
                    + " written as addresses.",
            "internal.example.com");

    static final List<Setting<?>> ALL = List.of(URL, USER, PASSWORD, EXCEPT);

    public ProxySettings {
        exceptions = List.copyOf(exceptions);
    }

    /** Returns the proxy with its password. Blocks if that is in a file, and fails as {@link SecretReference#read} does. */
    public HttpProxy read(Map<String, String> environment) {
        HttpProxy.Login login = user == null || password == null
                ? null
                : new HttpProxy.Login(user, new String(password.read("proxy.password", environment)));
        return new HttpProxy(
                url.getHost(),
                url.getPort(),
                login,
                exceptions.stream()
                        .map(text -> DirectHosts.parse(text).orElseThrow())
                        .toList());
    }

    /** Returns null if no proxy is configured. */
    static @Nullable ProxySettings read(SettingValues values) {
        URI url = values.orNull(URL);
        String user = values.orNull(USER);
        SecretReference password = values.orNull(PASSWORD);
        List<String> exceptions = values.listed(EXCEPT);
        if ((user == null) != (password == null)) {
            values.missing(user == null ? USER.key() : PASSWORD.key(), "proxy");
        }
        if (url == null && (user != null || password != null || !exceptions.isEmpty())) {
            values.missing(URL.key(), "proxy");
        }
        return url == null ? null : new ProxySettings(url, user, password, exceptions);
    }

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
