package io.tidemark.sinks.proxy;

import java.io.IOException;
import java.net.Authenticator;
import java.net.HttpURLConnection;
import java.net.InetSocketAddress;
import java.net.PasswordAuthentication;
import java.net.Proxy;
import java.net.ProxySelector;
import java.net.SocketAddress;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** An HTTP proxy with its credentials and exceptions. TLS passes through it in a tunnel. Any thread may use it. */
public final class HttpProxy {
    /** Ends a message about a connection that the proxy may have prevented. */
    public static final String HINT =
            "check proxy.url, proxy.user and proxy.password, and whether the proxy allows this host and port; proxy.except names the hosts that are reached without it";

    /** The system property that {@link #allowPasswords} empties. */
    public static final String DISABLED_SCHEMES = "jdk.http.auth.tunneling.disabledSchemes";

    private static final int CONNECTING_MILLIS = 10_000;
    private static final int READING_MILLIS = 30_000;

    /** The addresses at which clouds give credentials to their machines. A proxy would get those of its own machine. */
    private static final List<DirectHosts> METADATA =
            hosts("169.254.0.0/16", "fe80::/10", "fd00:ec2::/32", "metadata.google.internal");

    private static final List<DirectHosts> LOOPBACK = hosts("localhost", "127.0.0.0/8", "::1");

    private final String host;
    private final int port;
    private final @Nullable Login login;
    private final List<DirectHosts> exceptions;

    /** The credentials for the scheme Basic. */
    public record Login(String user, String password) {
        @Override
        public String toString() {
            return "Login";
        }
    }

    /** @param login null if the proxy asks for none */
    public HttpProxy(String host, int port, @Nullable Login login, List<DirectHosts> exceptions) {
        this.host = host;
        this.port = port;
        this.login = login;
        this.exceptions = List.copyOf(exceptions);
    }

    /**
     * Lets Java's clients send a password when they ask for a tunnel, which they refuse by default. They read this permission once, so call this before the
     * first client is made, even if that one has no proxy. It changes nothing for clients without a password.
     */
    public static void allowPasswords() {
        if (System.getProperty(DISABLED_SCHEMES) == null) {
            System.setProperty(DISABLED_SCHEMES, "");
        }
    }

    public String host() {
        return host;
    }

    public int port() {
        return port;
    }

    public @Nullable Login login() {
        return login;
    }

    /** Returns whether requests to a URL go through the proxy. A proxy on another machine cannot reach this one's loopback addresses. */
    public boolean serves(URI target) {
        String name = target.getHost();
        if (name == null) {
            return true;
        }
        int usual = "https".equals(target.getScheme()) ? 443 : 80;
        int number = target.getPort() < 0 ? usual : target.getPort();
        return !has(exceptions, name, number)
                && !has(METADATA, name, number)
                && (!has(LOOPBACK, name, number) || has(LOOPBACK, host, port));
    }

    /** Returns the value of the header {@code Proxy-Authorization}; null without a login. */
    public @Nullable String authorization() {
        return login == null
                ? null
                : "Basic "
                        + Base64.getEncoder()
                                .encodeToString(
                                        (login.user() + ":" + login.password()).getBytes(StandardCharsets.UTF_8));
    }

    /** Returns the choice of the way for Java's asynchronous client. */
    public ProxySelector selector() {
        return new ProxySelector() {
            @Override
            public List<Proxy> select(URI target) {
                return List.of(way(target));
            }

            @Override
            public void connectFailed(URI target, SocketAddress proxy, IOException why) {
                // The request itself fails with this error.
            }
        };
    }

    /** Returns a connection that is not yet made, for the libraries that fetch tokens with blocking calls. */
    public HttpURLConnection open(URI target) throws IOException {
        HttpURLConnection connection = (HttpURLConnection) target.toURL().openConnection(way(target));
        connection.setConnectTimeout(CONNECTING_MILLIS);
        connection.setReadTimeout(READING_MILLIS);
        Login known = login;
        if (known == null || !serves(target)) {
            return connection;
        }
        if ("https".equals(target.getScheme())) {
            // A header would go through the tunnel, to the server.
            connection.setAuthenticator(new Authenticator() {
                @Override
                protected @Nullable PasswordAuthentication getPasswordAuthentication() {
                    return getRequestorType() == RequestorType.PROXY
                            ? new PasswordAuthentication(
                                    known.user(), known.password().toCharArray())
                            : null;
                }
            });
        } else {
            connection.setRequestProperty("Proxy-Authorization", authorization());
        }
        return connection;
    }

    private Proxy way(URI target) {
        return serves(target)
                ? new Proxy(Proxy.Type.HTTP, InetSocketAddress.createUnresolved(host, port))
                : Proxy.NO_PROXY;
    }

    private static boolean has(List<DirectHosts> all, String name, int number) {
        return all.stream().anyMatch(hosts -> hosts.has(name, number));
    }

    private static List<DirectHosts> hosts(String... texts) {
        return Stream.of(texts)
                .map(text -> DirectHosts.parse(text).orElseThrow())
                .toList();
    }

    /** Returns words for messages, without the credentials. */
    @Override
    public String toString() {
        return "the proxy " + host + ":" + port;
    }
}
