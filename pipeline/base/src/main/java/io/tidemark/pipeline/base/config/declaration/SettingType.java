package io.tidemark.pipeline.base.config.declaration;

import io.tidemark.kmip.client.KmipHost;
import java.math.BigInteger;
import java.net.URI;
import java.net.URISyntaxException;
import java.nio.charset.StandardCharsets;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Locale;
import java.util.Optional;

/**
 * The type of a setting's values: it parses them, and says what it expects. No type uses regular expressions: archive-push
 * reads the configuration for each WAL segment, and loading their classes would take time each time.
 */
public interface SettingType<T> {
    /** Returns the value, or empty if the text is not valid. */
    Optional<T> parse(String text);

    /** Completes an error message that begins with "expected". */
    String expected();

    /** Returns a hint for a text that is not valid, beginning with a semicolon. Empty if {@link #expected} says enough. */
    default String advice(String text) {
        return "";
    }

    /** Returns the text as {@code config show} prints it: a word with several spellings in its documented one. */
    default String plain(String text) {
        return text;
    }

    /** An absolute path. Whether the file exists is checked by the code that uses it. */
    record AbsolutePath() implements SettingType<Path> {
        @Override
        public Optional<Path> parse(String text) {
            try {
                Path path = Path.of(text);
                return path.isAbsolute() ? Optional.of(path.normalize()) : Optional.empty();
            } catch (InvalidPathException e) {
                return Optional.empty();
            }
        }

        @Override
        public String expected() {
            return "an absolute path";
        }
    }

    /**
     * A connection string. {@code postgres.ConnectionSettings} parses it. Here only passwords are refused, because {@code
     * config show} prints the value.
     */
    record ConnectionText() implements SettingType<String> {
        @Override
        public Optional<String> parse(String text) {
            return holdsPassword(text) ? Optional.empty() : Optional.of(text);
        }

        /** Returns whether libpq could take a password from the text. In doubt the answer is yes. */
        private static boolean holdsPassword(String text) {
            String plain = withoutEscapes(text).toLowerCase(Locale.ROOT);
            for (int at = plain.indexOf("password"); at >= 0; at = plain.indexOf("password", at + 1)) {
                if (plain.substring(at + "password".length()).stripLeading().startsWith("=")) {
                    return true;
                }
            }
            int query = text.indexOf('?');
            String place = query < 0 ? text : text.substring(0, query);
            int scheme = place.indexOf("://");
            int user = scheme < 0 ? -1 : place.indexOf('@', scheme);
            return user >= 0 && place.substring(scheme + 3, user).indexOf(':') >= 0;
        }

        /**
         * Decodes percent signs, because they may hide the word, as in {@code pass%77ord}. A percent sign without two hex
         * digits stays.
         */
        private static String withoutEscapes(String text) {
            StringBuilder plain = new StringBuilder();
            for (int i = 0; i < text.length(); i++) {
                int high =
                        text.charAt(i) == '%' && i + 2 < text.length() ? Character.digit(text.charAt(i + 1), 16) : -1;
                int low = high < 0 ? -1 : Character.digit(text.charAt(i + 2), 16);
                plain.append(low < 0 ? text.charAt(i) : (char) (high << 4 | low));
                i += low < 0 ? 0 : 2;
            }
            return plain.toString();
        }

        @Override
        public String expected() {
            return "libpq keywords or a URI without a password (a password file or PGPASSWORD holds it)";
        }
    }

    /** A fixed number of hex digits. Capital letters are turned into small ones. */
    record HexDigits(int count) implements SettingType<String> {
        @Override
        public Optional<String> parse(String text) {
            for (int i = 0; i < text.length(); i++) {
                if (Character.digit(text.charAt(i), 16) < 0 || text.charAt(i) > 'f') {
                    return Optional.empty();
                }
            }
            return text.length() == count ? Optional.of(text.toLowerCase(Locale.ROOT)) : Optional.empty();
        }

        @Override
        public String expected() {
            return count + " hex digits";
        }
    }

    /** A name that another system defines. It must be printable ASCII without blanks. */
    record Token(String what) implements SettingType<String> {
        @Override
        public Optional<String> parse(String text) {
            return isPrintable(text) ? Optional.of(text) : Optional.empty();
        }

        public static boolean isPrintable(String text) {
            return !text.isEmpty() && text.length() <= 2048 && text.chars().allMatch(c -> c > ' ' && c < 0x7f);
        }

        @Override
        public String expected() {
            return what;
        }
    }

    /** The first part of all keys in a bucket. A slash is added at the end if it has none. */
    record KeyPrefix() implements SettingType<String> {
        private static final int MOST = 400;

        @Override
        public Optional<String> parse(String text) {
            boolean good = Token.isPrintable(text)
                    && text.length() <= MOST
                    && !text.startsWith("/")
                    && !text.contains("//")
                    && !("/" + text + "/").contains("/../")
                    && !("/" + text + "/").contains("/./");
            return good ? Optional.of(text.endsWith("/") ? text : text + "/") : Optional.empty();
        }

        @Override
        public String expected() {
            return "a prefix of keys, without a slash at its start, up to " + MOST + " characters";
        }
    }

    /** The address of a service: scheme, host and port. */
    record Endpoint() implements SettingType<URI> {
        @Override
        public Optional<URI> parse(String text) {
            try {
                URI uri = new URI(text);
                boolean good = ("https".equals(uri.getScheme()) || "http".equals(uri.getScheme()))
                        && uri.getHost() != null
                        && uri.getRawUserInfo() == null
                        && uri.getRawQuery() == null
                        && uri.getRawFragment() == null
                        && (uri.getRawPath().isEmpty() || uri.getRawPath().equals("/"));
                return good ? Optional.of(uri) : Optional.empty();
            } catch (URISyntaxException e) {
                return Optional.empty();
            }
        }

        @Override
        public String expected() {
            return "https://host[:port] or http://host[:port]";
        }
    }

    /** The address of a server that receives secrets. It must use TLS, or be on this host. */
    record ServerAddress() implements SettingType<URI> {
        @Override
        public Optional<URI> parse(String text) {
            return new Endpoint()
                    .parse(text)
                    .filter(uri -> uri.getScheme().equals("https") || isThisHost(uri.getHost()));
        }

        private static boolean isThisHost(String host) {
            return host.equals("localhost") || host.equals("[::1]") || host.equals("127.0.0.1");
        }

        @Override
        public String expected() {
            return "https://host[:port], or http:// with localhost, 127.0.0.1 or [::1]";
        }
    }

    /** The address of a server that is asked only over TLS. */
    record TlsAddress() implements SettingType<URI> {
        @Override
        public Optional<URI> parse(String text) {
            return new Endpoint().parse(text).filter(uri -> uri.getScheme().equals("https"));
        }

        @Override
        public String expected() {
            return "https://host[:port]";
        }
    }

    /** The address of a KMIP server. */
    record KmipServer() implements SettingType<KmipHost> {
        @Override
        public Optional<KmipHost> parse(String text) {
            try {
                return Optional.of(KmipHost.parse(text));
            } catch (IllegalArgumentException e) {
                return Optional.empty();
            }
        }

        @Override
        public String expected() {
            return "host or host:port, an IPv6 address with a port in brackets";
        }
    }

    /** The IANA name of a cipher suite. Suites that do not encrypt, or do not authenticate the server, are refused. */
    record CipherName() implements SettingType<String> {
        @Override
        public Optional<String> parse(String text) {
            boolean good = text.startsWith("TLS_")
                    && text.chars().allMatch(c -> c >= 'A' && c <= 'Z' || c >= '0' && c <= '9' || c == '_')
                    && !text.contains("_ANON_")
                    && !text.contains("_NULL_")
                    && !text.contains("_EXPORT_");
            return good ? Optional.of(text) : Optional.empty();
        }

        @Override
        public String expected() {
            return "the name of a cipher suite, TLS_…, with a key exchange that proves the server and with encryption";
        }
    }

    /** The name of a key, with the limits of pg_tde. */
    record KeyName() implements SettingType<String> {
        private static final int MOST_BYTES = 255;

        @Override
        public Optional<String> parse(String text) {
            boolean good = !text.isEmpty()
                    && text.getBytes(StandardCharsets.UTF_8).length <= MOST_BYTES
                    && text.chars().noneMatch(c -> c < ' ' || c == 0x7f);
            return good ? Optional.of(text) : Optional.empty();
        }

        @Override
        public String expected() {
            return "the name of a key, up to " + MOST_BYTES + " bytes";
        }
    }

    /** The name of a node: {@code [a-z0-9-]{1,63}}. */
    record NodeText() implements SettingType<String> {
        @Override
        public Optional<String> parse(String text) {
            return Names.isNode(text) ? Optional.of(text) : Optional.empty();
        }

        @Override
        public String expected() {
            return "1 to 63 of a-z, 0-9 and -";
        }
    }

    /** The name of something that another part of the configuration defines. */
    record NameText(String of) implements SettingType<String> {
        @Override
        public Optional<String> parse(String text) {
            return Names.isName(text) ? Optional.of(text) : Optional.empty();
        }

        @Override
        public String expected() {
            return "the name of " + of;
        }
    }

    /** A duration: a whole number and one unit, {@code 30d} or {@code 5m}. */
    record Time(String least, String most) implements SettingType<Duration> {
        @Override
        public Optional<Duration> parse(String text) {
            return Quantity.TIME
                    .between(text, least, most)
                    .map(milliseconds -> Duration.ofMillis(milliseconds.longValueExact()));
        }

        @Override
        public String expected() {
            return "a duration from " + least + " to " + most + ", such as 5m (" + Quantity.TIME.unitList() + ")";
        }
    }

    /** A size: a whole number and one unit, {@code 256MiB}. */
    record Size(String least, String most) implements SettingType<Long> {
        @Override
        public Optional<Long> parse(String text) {
            return Quantity.SIZE.between(text, least, most).map(BigInteger::longValueExact);
        }

        @Override
        public String expected() {
            return "a size from " + least + " to " + most + ", such as 256MiB (" + Quantity.SIZE.unitList() + ")";
        }
    }

    /** A size for each second: {@code 50MiB} or {@code 50MiB/s}. */
    record Rate(String least, String most) implements SettingType<Long> {
        private static final String EACH_SECOND = "/s";

        @Override
        public Optional<Long> parse(String text) {
            boolean said = text.endsWith(EACH_SECOND);
            return new Size(least, most).parse(said ? text.substring(0, text.length() - EACH_SECOND.length()) : text);
        }

        @Override
        public String expected() {
            return new Size(least, most).expected();
        }
    }
}
