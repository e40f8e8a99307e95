package io.tidemark.kmip.testing;

import com.github.luben.zstd.ZstdInputStream;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * One exchange with a real server, as hexadecimal digits of the whole messages. An empty response means that the server did not
 * answer.
 *
 * @param peer cosmian, pykmip, gokmip or pgtde
 * @param name of the step, the same for every server
 * @param version in the header of the request, for example 1.4
 */
public record Recording(String peer, String name, String version, String requestHex, String responseHex) {
    private static final Pattern FIELD = Pattern.compile("\"(\\w+)\":\"((?:[^\"\\\\]++|\\\\.)*+)\"");
    private static final List<String> PEERS = List.of("cosmian", "pykmip", "gokmip", "pgtde");

    public byte[] request() {
        return HexFormat.of().parseHex(requestHex);
    }

    public byte[] response() {
        return HexFormat.of().parseHex(responseHex);
    }

    @Override
    public String toString() {
        return peer + " " + name + " " + version;
    }

    /** Returns a selection of recordings with every server. */
    public static List<Recording> sample() {
        try (InputStream in = Recording.class.getResourceAsStream("recordings.jsonl")) {
            return read("sample", in);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Returns all recordings: with Cosmian KMS 5.26.0, PyKMIP 0.11.0 and a server on kmip-go 0.8.0, and of pg_tde 2.2.0 as the client. */
    public static List<Recording> all() {
        List<Recording> recordings = new ArrayList<>();
        for (String peer : PEERS) {
            try (InputStream in = new ZstdInputStream(Recording.class.getResourceAsStream(peer + ".jsonl.zst"))) {
                recordings.addAll(read(peer, in));
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
        return recordings;
    }

    private static List<Recording> read(String file, InputStream in) throws IOException {
        List<Recording> recordings = new ArrayList<>();
        BufferedReader lines = new BufferedReader(new InputStreamReader(in, StandardCharsets.UTF_8));
        for (String line = lines.readLine(); line != null; line = lines.readLine()) {
            Recording recording = parse(file, line);
            if (!recording.requestHex.isEmpty()) {
                recordings.add(recording);
            }
        }
        return recordings;
    }

    private static Recording parse(String file, String line) {
        String peer = file;
        String name = "";
        String version = "";
        String request = "";
        String response = "";
        for (Matcher field = FIELD.matcher(line); field.find(); ) {
            switch (field.group(1)) {
                case "peer" -> peer = field.group(2);
                case "name", "step" -> name = field.group(2);
                case "version" -> version = field.group(2);
                case "request" -> request = field.group(2);
                case "response" -> response = field.group(2);
                default -> {}
            }
        }
        return new Recording(peer, name, version, request, response);
    }
}
