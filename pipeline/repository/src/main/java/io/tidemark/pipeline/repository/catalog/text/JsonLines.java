package io.tidemark.pipeline.repository.catalog.text;

import com.google.gson.JsonPrimitive;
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

    /** Appends a string in its quotes, for a line that is put together by hand. */
    public static void quote(StringBuilder out, String text) {
        for (int i = 0; i < text.length(); i++) {
            char c = text.charAt(i);
            if (c < ' ' || c > '~' || c == '"' || c == '\\') {
                out.append(new JsonPrimitive(text));
                return;
            }
        }
        out.append('"').append(text).append('"');
    }

    /** Closes the object of a line that is put together by hand, and returns it with its newline. */
    public static byte[] end(StringBuilder out) {
        return out.append("}\n").toString().getBytes(StandardCharsets.UTF_8);
    }
}
