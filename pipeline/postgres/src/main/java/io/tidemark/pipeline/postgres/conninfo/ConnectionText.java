package io.tidemark.pipeline.postgres.conninfo;

import io.tidemark.pipeline.base.config.StrayCharacter;
import io.tidemark.pipeline.base.failure.UsageError;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.util.EnumMap;
import java.util.Map;

/**
 * Parses a connection string, either keywords or a URI. Errors never repeat a value, because it may be a secret. Source:
 * PostgreSQL 17, libpq, Connection Strings.
 */
final class ConnectionText {
    private static final String WHERE = "connection string";

    private final String text;
    private final Map<Keyword, String> values = new EnumMap<>(Keyword.class);
    private int at;

    private ConnectionText(String text) {
        this.text = text;
    }

    static Map<Keyword, String> parse(String text) {
        String uri = text.strip();
        boolean isUri = uri.startsWith("postgresql://") || uri.startsWith("postgres://");
        ConnectionText reading = new ConnectionText(isUri ? uri : text);
        if (isUri) {
            reading.uri();
        } else if (uri.startsWith("jdbc:")) {
            throw new UsageError(
                    WHERE + ": this is a URL for Java programs",
                    "write postgresql://host:port/database, without jdbc:");
        } else {
            reading.keywords();
        }
        return reading.values;
    }

    private void keywords() {
        skipSpace();
        while (at < text.length()) {
            int start = at;
            while (at < text.length() && text.charAt(at) != '=' && !TextLines.isSpace(text.charAt(at))) {
                at++;
            }
            String name = text.substring(start, at);
            skipSpace();
            if (at == text.length() || text.charAt(at) != '=') {
                requirePlain(name);
                throw new UsageError(WHERE + ": no \"=\" after the word at character " + (start + 1));
            }
            requirePlain(name);
            at++;
            skipSpace();
            store(name, value());
            skipSpace();
        }
    }

    /** Reads a value with or without quotes. After a backslash, the next character is taken as it is. */
    private String value() {
        boolean quoted = at < text.length() && text.charAt(at) == '\'';
        int start = at;
        at += quoted ? 1 : 0;
        StringBuilder value = new StringBuilder();
        while (at < text.length() && (quoted ? text.charAt(at) != '\'' : !TextLines.isSpace(text.charAt(at)))) {
            if (text.charAt(at) == '\\') {
                at++;
            }
            if (at < text.length()) {
                value.append(text.charAt(at++));
            }
        }
        if (quoted && at++ == text.length()) {
            throw new UsageError(WHERE + ": the quote at character " + (start + 1) + " does not end");
        }
        if (!quoted) {
            requirePlain(value.toString());
        }
        return value.toString();
    }

    /**
     * Refuses characters that only look like a blank or a quote. They come from copied text, and would become a part of the
     * value.
     */
    private static void requirePlain(String word) {
        StrayCharacter.in(word).ifPresent(stray -> {
            throw new UsageError(
                    WHERE + ": it has " + stray
                            + " outside of quotes, as is common in text copied from a web page or a word processor",
                    "retype the space, quote or hyphen");
        });
    }

    /** If a parameter is given twice, the last value counts. */
    private void store(String name, String value) {
        if (name.equals("requiressl")) {
            values.put(Keyword.SSLMODE, value.startsWith("1") ? "require" : "prefer");
        } else {
            values.put(Keyword.of(name, WHERE), value);
        }
    }

    private void skipSpace() {
        while (at < text.length() && TextLines.isSpace(text.charAt(at))) {
            at++;
        }
    }

    private void uri() {
        at = text.indexOf("://") + 3;
        int user = text.indexOf('@', at);
        int path = text.indexOf('/', at);
        if (user >= 0 && (path < 0 || user < path)) {
            user(text.substring(at, user));
            at = user + 1;
        }
        int question = text.indexOf('?', at);
        String place = text.substring(at, question < 0 ? text.length() : question);
        int slash = place.indexOf('/');
        hosts(slash < 0 ? place : place.substring(0, slash));
        if (slash >= 0) {
            put(Keyword.DBNAME, place.substring(slash + 1));
        }
        if (question >= 0) {
            parameters(text.substring(question + 1));
        }
    }

    private void user(String user) {
        int colon = user.indexOf(':');
        put(Keyword.USER, colon < 0 ? user : user.substring(0, colon));
        if (colon >= 0) {
            put(Keyword.PASSWORD, user.substring(colon + 1));
        }
    }

    /** Parses {@code host:port,[::1]:port}. If one host has a port, every host gets one, which may be empty. */
    private void hosts(String list) {
        StringBuilder hosts = new StringBuilder();
        StringBuilder ports = new StringBuilder();
        for (String one : list.split(",", -1)) {
            int bracket = one.startsWith("[") ? one.indexOf(']') : 0;
            if (bracket < 0) {
                throw new UsageError(WHERE + ": an IPv6 address without its \"]\"");
            }
            int colon = one.indexOf(':', bracket);
            String host = colon < 0 ? one : one.substring(0, colon);
            if (bracket > 0 && host.length() > bracket + 1) {
                throw new UsageError(WHERE + ": something between \"]\" and \":\"");
            }
            hosts.append(hosts.isEmpty() && ports.isEmpty() ? "" : ",")
                    .append(bracket > 0 ? host.substring(1, bracket) : host);
            ports.append(ports.isEmpty() ? " " : ",").append(colon < 0 ? "" : one.substring(colon + 1));
        }
        put(Keyword.HOST, hosts.toString());
        put(Keyword.PORT, ports.substring(1));
    }

    private void parameters(String list) {
        for (String one : list.isEmpty() ? new String[0] : list.split("&")) {
            int equals = one.indexOf('=');
            if (equals < 0) {
                throw new UsageError(WHERE + ": a URI parameter without \"=\"");
            }
            String name = decoded(one.substring(0, equals));
            String value = decoded(one.substring(equals + 1));
            if (name.equals("ssl") && value.equals("true")) {
                values.put(Keyword.SSLMODE, "require");
            } else {
                store(name, value);
            }
        }
    }

    private void put(Keyword keyword, String encoded) {
        if (!encoded.isEmpty()) {
            values.put(keyword, decoded(encoded));
        }
    }

    private static String decoded(String encoded) {
        requirePlain(encoded);
        byte[] in = encoded.strip().getBytes(StandardCharsets.UTF_8);
        ByteBuffer out = ByteBuffer.allocate(in.length);
        for (int i = 0; i < in.length; i++) {
            if (in[i] != '%') {
                out.put(in[i]);
                continue;
            }
            int high = i + 2 < in.length ? Character.digit(in[i + 1], 16) : -1;
            int low = high < 0 ? -1 : Character.digit(in[i + 2], 16);
            if (low < 0 || high == 0 && low == 0) {
                throw new UsageError(WHERE + ": \"%\" must be followed by two hex digits, and not by 00");
            }
            out.put((byte) (high << 4 | low));
            i += 2;
        }
        try {
            return StandardCharsets.UTF_8.newDecoder().decode(out.flip()).toString();
        } catch (CharacterCodingException e) {
            throw new UsageError(WHERE + ": the percent-encoded bytes are not UTF-8", e);
        }
    }
}
