package io.tidemark.sinks.proxy;

import io.netty.util.NetUtil;
import java.util.Locale;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** An exception from the proxy, written as an item of {@code NO_PROXY} is. No name is resolved to decide whether a host belongs to it. */
public final class DirectHosts {
    private static final int ANY_PORT = -1;
    private static final int LAST_PORT = 65_535;

    /** A domain with all names below it; empty for all hosts, and for a network. */
    private final String domain;
    /** The leading bits of a network's addresses, as the digits 0 and 1 after the number of bytes in an address. */
    private final @Nullable String network;

    private final int port;

    private DirectHosts(String domain, @Nullable String network, int port) {
        this.domain = domain;
        this.network = network;
        this.port = port;
    }

    /** Reads {@code *}, a domain with or without {@code .} or {@code *.} before it, an address, or a network such as {@code 10.0.0.0/8}. Domains and addresses may have a port. */
    public static Optional<DirectHosts> parse(String text) {
        String host = text.toLowerCase(Locale.ROOT);
        int slash = host.indexOf('/');
        if (slash >= 0) {
            byte[] address = address(host.substring(0, slash));
            int length = number(host.substring(slash + 1));
            return address == null || length < 0 || length > address.length * Byte.SIZE
                    ? Optional.empty()
                    : Optional.of(new DirectHosts("", bits(address, length), ANY_PORT));
        }
        int colon = host.lastIndexOf(':');
        if (colon > 0 && (host.indexOf(':') == colon || host.charAt(colon - 1) == ']')) {
            int port = number(host.substring(colon + 1));
            return port < 1 || port > LAST_PORT ? Optional.empty() : of(host.substring(0, colon), port);
        }
        return of(host, ANY_PORT);
    }

    private static Optional<DirectHosts> of(String host, int port) {
        byte[] address = address(host);
        if (address != null) {
            return Optional.of(new DirectHosts("", bits(address, address.length * Byte.SIZE), port));
        }
        if (host.equals("*")) {
            return Optional.of(new DirectHosts("", null, port));
        }
        String domain = withoutLastDot(host.substring(host.startsWith("*.") ? 2 : host.startsWith(".") ? 1 : 0));
        boolean good = !domain.isEmpty()
                && domain.chars().allMatch(c -> c >= 'a' && c <= 'z' || c >= '0' && c <= '9' || "._-".indexOf(c) >= 0);
        return good ? Optional.of(new DirectHosts(domain, null, port)) : Optional.empty();
    }

    /** @param host a name or an address, as in a URL */
    boolean has(String host, int hostPort) {
        if (port != ANY_PORT && port != hostPort) {
            return false;
        }
        if (network != null) {
            byte[] address = address(host);
            return address != null && bits(address, address.length * Byte.SIZE).startsWith(network);
        }
        return domain.isEmpty() || ("." + withoutLastDot(host.toLowerCase(Locale.ROOT))).endsWith("." + domain);
    }

    private static String withoutLastDot(String name) {
        return name.endsWith(".") ? name.substring(0, name.length() - 1) : name;
    }

    private static byte @Nullable [] address(String text) {
        return NetUtil.createByteArrayFromIpAddressString(text);
    }

    private static String bits(byte[] address, int length) {
        StringBuilder bits = new StringBuilder().append(address.length).append(':');
        for (int i = 0; i < length; i++) {
            bits.append((address[i / Byte.SIZE] >> (Byte.SIZE - 1 - i % Byte.SIZE)) & 1);
        }
        return bits.toString();
    }

    /** Returns -1 for a text that is not a small number. */
    private static int number(String text) {
        return text.isEmpty() || text.length() > 5 || !text.chars().allMatch(c -> c >= '0' && c <= '9')
                ? -1
                : Integer.parseInt(text);
    }
}
