package io.tidemark.pipeline.postgres.wal.encoding;

import java.io.ByteArrayOutputStream;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The encoding of a database. For all bytes, {@code encode(decode(bytes))} returns the same bytes.
 *
 * <p>Not every stored text has an equivalent in Unicode: SQL_ASCII allows any byte, and WIN1252 allows 0x81. In such a text, each byte
 * above 0x7F becomes one of the lone surrogates U+DC80 to U+DCFF. {@code String.getBytes} and writers would lose these.
 */
public final class ServerEncoding {
    /** The server cuts each name to this length. */
    public static final int NAME_BYTES = 63;

    public static final ServerEncoding UTF8 = new ServerEncoding("UTF8", StandardCharsets.UTF_8);

    /** PostgreSQL knows nothing about these bytes. They are read as UTF-8 where that is possible. */
    public static final ServerEncoding SQL_ASCII = new ServerEncoding("SQL_ASCII", StandardCharsets.UTF_8);

    private static final int RAW = 0xDC00;
    /** The pattern matches whole code points, so it never takes the second half of a pair. */
    private static final Pattern RAW_BYTE = Pattern.compile("[\\x{DC80}-\\x{DCFF}]");

    private static final Map<String, String> CHARSETS = Map.ofEntries(
            Map.entry("UTF8", "UTF-8"),
            Map.entry("SQL_ASCII", "UTF-8"),
            Map.entry("LATIN1", "ISO-8859-1"),
            Map.entry("LATIN2", "ISO-8859-2"),
            Map.entry("LATIN3", "ISO-8859-3"),
            Map.entry("LATIN4", "ISO-8859-4"),
            Map.entry("LATIN5", "ISO-8859-9"),
            Map.entry("LATIN7", "ISO-8859-13"),
            Map.entry("LATIN9", "ISO-8859-15"),
            Map.entry("LATIN10", "ISO-8859-16"),
            Map.entry("ISO_8859_5", "ISO-8859-5"),
            Map.entry("ISO_8859_6", "ISO-8859-6"),
            Map.entry("ISO_8859_7", "ISO-8859-7"),
            Map.entry("ISO_8859_8", "ISO-8859-8"),
            Map.entry("KOI8R", "KOI8-R"),
            Map.entry("KOI8U", "KOI8-U"),
            Map.entry("WIN866", "IBM866"),
            Map.entry("WIN874", "x-windows-874"),
            Map.entry("WIN1250", "windows-1250"),
            Map.entry("WIN1251", "windows-1251"),
            Map.entry("WIN1252", "windows-1252"),
            Map.entry("WIN1253", "windows-1253"),
            Map.entry("WIN1254", "windows-1254"),
            Map.entry("WIN1255", "windows-1255"),
            Map.entry("WIN1256", "windows-1256"),
            Map.entry("WIN1257", "windows-1257"),
            Map.entry("WIN1258", "windows-1258"),
            Map.entry("EUC_CN", "GB2312"),
            Map.entry("EUC_JP", "EUC-JP"),
            Map.entry("EUC_KR", "EUC-KR"),
            Map.entry("EUC_TW", "x-EUC-TW"));

    private final String name;
    private final Charset charset;

    private ServerEncoding(String name, Charset charset) {
        this.name = name;
        this.charset = charset;
    }

    /** @param name as {@code server_encoding} spells it. If Java does not know the encoding, only ASCII becomes characters */
    public static ServerEncoding of(String name) {
        String charset = CHARSETS.getOrDefault(name, "US-ASCII");
        return new ServerEncoding(
                name, Charset.isSupported(charset) ? Charset.forName(charset) : StandardCharsets.US_ASCII);
    }

    /** Returns the encoding of a session's messages, from the parameters that the server has reported. SQL_ASCII asks for no conversion. */
    public static ServerEncoding ofSession(Map<String, String> parameters) {
        return SQL_ASCII.name.equals(parameters.get("client_encoding"))
                ? of(parameters.getOrDefault("server_encoding", SQL_ASCII.name))
                : UTF8;
    }

    /** Returns the name that {@code client_encoding} and COPY accept. */
    public String name() {
        return name;
    }

    /** Returns whether PostgreSQL can convert between this encoding and UTF-8. */
    public boolean isConvertible() {
        return !name.equals("SQL_ASCII") && !name.equals("MULE_INTERNAL");
    }

    /** Returns whether Java knows the characters beyond ASCII. */
    public boolean isKnown() {
        return !charset.equals(StandardCharsets.US_ASCII);
    }

    public String decode(byte[] bytes) {
        String text = new String(bytes, charset);
        if (Arrays.equals(text.getBytes(charset), bytes)) {
            return text;
        }
        char[] raw = new char[bytes.length];
        for (int i = 0; i < bytes.length; i++) {
            raw[i] = (char) (bytes[i] < 0 ? RAW | (bytes[i] & 0xff) : bytes[i]);
        }
        return new String(raw);
    }

    public boolean canEncode(String text) {
        return charset.newEncoder().canEncode(RAW_BYTE.matcher(text).replaceAll(""));
    }

    /** @throws IllegalArgumentException if the encoding lacks a character, which cannot happen to a text from {@link #decode} */
    public byte[] encode(String text) {
        byte[] plain = text.getBytes(charset);
        if (new String(plain, charset).equals(text)) {
            return plain;
        }
        if (!canEncode(text)) {
            throw new IllegalArgumentException("the text has a character that " + name + " does not have");
        }
        ByteArrayOutputStream out = new ByteArrayOutputStream(plain.length);
        int from = 0;
        for (Matcher raw = RAW_BYTE.matcher(text); raw.find(); from = raw.end()) {
            out.writeBytes(text.substring(from, raw.start()).getBytes(charset));
            out.write(text.charAt(raw.start()) & 0xff);
        }
        out.writeBytes(text.substring(from).getBytes(charset));
        return out.toByteArray();
    }

    /** Returns a decoded text for people. Bytes without a character are shown as in Latin-1. */
    public static String shown(String text) {
        return RAW_BYTE.matcher(text)
                .replaceAll(raw -> String.valueOf((char) (raw.group().charAt(0) & 0xff)));
    }

    /** Returns a name whose encoding is not known: as UTF-8 if it is valid as such, and otherwise as Latin-1. */
    public static String guess(byte[] name) {
        return shown(SQL_ASCII.decode(name));
    }

    /** Returns whether {@link #guess} gives the second name for the first one, in any encoding. */
    public static boolean mayBeGuessedAs(@Nullable String typed, @Nullable String guessed) {
        if (typed == null || guessed == null) {
            return false;
        }
        return typed.equals(guessed)
                || (!StandardCharsets.US_ASCII.newEncoder().canEncode(guessed)
                        && spellings(typed).map(ServerEncoding::guess).anyMatch(guessed::equals));
    }

    /** Returns the bytes of a name in each encoding that has its characters, first in UTF-8 and Latin-1. */
    public static Stream<byte[]> spellings(String typed) {
        return Stream.concat(
                        Stream.of("UTF8", "LATIN1"), CHARSETS.keySet().stream().sorted())
                .map(ServerEncoding::of)
                .filter(encoding -> encoding.canEncode(typed))
                .map(encoding -> encoding.clipped(typed));
    }

    private byte[] clipped(String name) {
        String kept = name;
        while (encode(kept).length > NAME_BYTES) {
            kept = kept.substring(0, kept.offsetByCodePoints(kept.length(), -1));
        }
        return encode(kept);
    }
}
