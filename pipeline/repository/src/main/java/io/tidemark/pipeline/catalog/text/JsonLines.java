package io.tidemark.pipeline.catalog.text;

import com.google.gson.stream.JsonWriter;
import java.io.IOException;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;

/** Writes the JSON lines of the repository format: UTF-8 without blanks, and with only those escapes that JSON requires. */
public final class JsonLines {
    private JsonLines() {}

    /** Writes the fields of the object. */
    public interface Content {
        void writeTo(JsonWriter out) throws IOException;
    }

    /** Returns one object and a newline. */
    public static byte[] line(Content content) {
        StringWriter text = new StringWriter(256);
        try (JsonWriter out = new JsonWriter(text)) {
            out.setHtmlSafe(false);
            out.setSerializeNulls(true);
            out.beginObject();
            content.writeTo(out);
            out.endObject();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return text.append('\n').toString().getBytes(StandardCharsets.UTF_8);
    }
}
