package io.tidemark.pipeline.daemon.metrics;

import io.netty.channel.Channel;
import java.net.InetSocketAddress;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Checks whether a browser asked for this host by a local name. A hostile web site can let its own name lead to this host's
 * address, and could then read the page through the user's browser. But the browser still sends the site's name.
 */
final class HostHeaderCheck {
    private static final Pattern HOST = Pattern.compile("(\\[[0-9a-f:.]+]|[^:\\[\\]]+)(?::[0-9]{1,5})?");
    private static final Pattern LOOPBACK = Pattern.compile("localhost|127(\\.[0-9]{1,3}){3}|\\[::1]");

    private HostHeaderCheck() {}

    /** @param header the value of {@code Host} in the request; null if it has none */
    static boolean isMeant(@Nullable String header, Channel channel) {
        Matcher host = HOST.matcher(header == null ? "" : header.toLowerCase(Locale.ROOT));
        if (!host.matches()) {
            return false;
        }
        String name = host.group(1);
        return LOOPBACK.matcher(name).matches()
                || channel.localAddress() instanceof InetSocketAddress here
                        && name.equals(here.getAddress().getHostAddress());
    }
}
