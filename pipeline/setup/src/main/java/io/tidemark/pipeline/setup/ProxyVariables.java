package io.tidemark.pipeline.setup;

import io.tidemark.pipeline.base.config.ProxySettings;
import io.tidemark.pipeline.base.failure.UsageError;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The proxy that the usual variables name, as settings. PostgreSQL's commands and the service do not have the variables of the shell.
 *
 * @param password null if the URL has none
 */
record ProxyVariables(
        Map<String, String> settings, @Nullable String password) {
    private static final List<String> NAMES =
            List.of("https_proxy", "HTTPS_PROXY", "all_proxy", "ALL_PROXY", "http_proxy", "HTTP_PROXY");
    private static final Pattern FORM = Pattern.compile(
            "(?:(?i)http://)?(?:([^:/]*)(?::(?!//)(.*))?@)?(\\[[0-9A-Fa-f:.]+]|[A-Za-z0-9.-]+)(?::([0-9]{1,5}))?/?");

    /** Returns empty if no variable names a proxy. Fails if one names a proxy that Tidemark cannot use. The error does not show the value, which may have a password. */
    static Optional<ProxyVariables> in(Map<String, String> environment) {
        return first(NAMES, environment).map(name -> of(name, environment));
    }

    private static Optional<String> first(List<String> names, Map<String, String> environment) {
        return names.stream()
                .filter(name -> !environment.getOrDefault(name, "").isBlank())
                .findFirst();
    }

    private static ProxyVariables of(String name, Map<String, String> environment) {
        Matcher url = FORM.matcher(environment.getOrDefault(name, "").strip());
        if (!url.matches()) {
            throw new UsageError(
                    "the variable " + name
                            + " does not have the form http://[USER:PASSWORD@]HOST:PORT; Tidemark knows no other kind of proxy",
                    "name an HTTP proxy with --set proxy.url=http://HOST:PORT, or run setup without the variable");
        }
        Map<String, String> settings = new LinkedHashMap<>();
        settings.put(
                ProxySettings.URL.key(),
                "http://" + url.group(3) + ":" + Objects.requireNonNullElse(url.group(4), "80"));
        boolean hasLogin =
                url.group(1) != null && url.group(2) != null && !url.group(2).isEmpty();
        if (hasLogin) {
            settings.put(ProxySettings.USER.key(), decoded(url.group(1)));
        } else if (url.group(1) != null) {
            throw new UsageError(
                    "the variable " + name + " has a user without a password",
                    "add the password, or name the proxy with --set proxy.url=http://HOST:PORT");
        }
        first(List.of("no_proxy", "NO_PROXY"), environment)
                .ifPresent(variable -> addExceptions(variable, environment.getOrDefault(variable, ""), settings));
        return new ProxyVariables(settings, hasLogin ? decoded(url.group(2)) : null);
    }

    private static void addExceptions(String variable, String list, Map<String, String> settings) {
        int number = 0;
        for (String item : list.split("[,\\s]+", -1)) {
            if (item.isEmpty()) {
                continue;
            }
            if (ProxySettings.EXCEPT.type().parse(item).isEmpty()) {
                throw new UsageError(
                        "the variable " + variable + " has the item '" + item + "', expected "
                                + ProxySettings.EXCEPT.type().expected(),
                        "correct the variable, or name the proxy with --set proxy.url=http://HOST:PORT");
            }
            settings.put(ProxySettings.EXCEPT.key(Integer.toString(number++)), item);
        }
    }

    /** In this part of a URL, a plus is not a blank. A percent sign without two hex digits stands for itself. */
    private static String decoded(String text) {
        return URLDecoder.decode(
                text.replaceAll("%(?![0-9A-Fa-f]{2})", "%25").replace("+", "%2B"), StandardCharsets.UTF_8);
    }

    @Override
    public String toString() {
        return settings.toString();
    }
}
