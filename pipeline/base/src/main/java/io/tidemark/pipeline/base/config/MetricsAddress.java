package io.tidemark.pipeline.base.config;

import java.util.Optional;

/**
 * The address where the daemon offers its metrics: {@code daemon.metrics}.
 *
 * @param host a numeric address, without the brackets of IPv6; never a name, so that no name has to be resolved
 * @param port 0 if metrics are switched off
 */
public record MetricsAddress(String host, int port) {
    private static final MetricsAddress NOWHERE = new MetricsAddress("", 0);
    private static final int LAST_PORT = 65535;

    public static Optional<MetricsAddress> parse(String text) {
        if (text.equals("off")) {
            return Optional.of(NOWHERE);
        }
        int colon = text.lastIndexOf(':');
        if (colon < 0) {
            return Optional.empty();
        }
        String host = text.substring(0, colon);
        boolean six = host.startsWith("[") && host.endsWith("]");
        String bare = six ? host.substring(1, host.length() - 1) : host;
        return (six ? isSix(bare) : isFour(bare))
                ? number(text.substring(colon + 1), LAST_PORT)
                        .filter(port -> port > 0)
                        .map(port -> new MetricsAddress(bare, port))
                : Optional.empty();
    }

    public boolean isOff() {
        return port == 0;
    }

    private static boolean isFour(String host) {
        int parts = 0;
        int start = 0;
        while (start <= host.length()) {
            int dot = host.indexOf('.', start);
            int end = dot < 0 ? host.length() : dot;
            if (number(host.substring(start, end), 255).isEmpty()) {
                return false;
            }
            parts++;
            start = end + 1;
        }
        return parts == 4;
    }

    /** Returns whether the text can only be an IPv6 address. A wrong number of groups is found when the address is used. */
    private static boolean isSix(String host) {
        return host.indexOf(':') >= 0
                && host.chars().allMatch(c -> c == ':' || c == '.' || Character.digit(c, 16) >= 0 && c < 128);
    }

    private static Optional<Integer> number(String digits, int most) {
        boolean good =
                !digits.isEmpty() && digits.length() <= 5 && digits.chars().allMatch(c -> c >= '0' && c <= '9');
        return good ? Optional.of(Integer.parseInt(digits)).filter(n -> n <= most) : Optional.empty();
    }
}
