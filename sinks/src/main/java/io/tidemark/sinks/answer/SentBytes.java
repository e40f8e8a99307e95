package io.tidemark.sinks.answer;

import io.tidemark.sinks.ByteRange;
import io.tidemark.sinks.DamagedObject;
import io.tidemark.sinks.StoreException;
import io.tidemark.sinks.StoreUnavailable;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Says which bytes of an object an answer brings.
 *
 * @param length as the answer announces it; negative if it does not
 * @param range the header Content-Range. An answer without it has the whole object
 */
public record SentBytes(long length, @Nullable String range) {
    private static final Pattern TOTAL = Pattern.compile("/([0-9]{1,18})$");

    /** Returns null if the answer has the whole object, and otherwise the failure of this request. */
    public @Nullable StoreException whyNotWhole(String request) {
        return length >= 0 && (range == null || range.equals("bytes 0-" + (length - 1) + "/" + length))
                ? null
                : new StoreUnavailable(request + ": the answer does not say that it has the whole object", null);
    }

    /** Returns null if the answer has exactly these bytes. Other bytes mean damage only if the answer shows that the object is too short. */
    public @Nullable StoreException whyNot(ByteRange wanted, String request) {
        if (range == null
                ? wanted.offset() == 0 && length == wanted.length()
                : range.startsWith("bytes " + wanted.offset() + "-" + (wanted.end() - 1) + "/")) {
            return null;
        }
        String said = request + ": " + wanted + " were requested, but the store returned "
                + (range == null ? length + " bytes" : range);
        long size = objectSize();
        return size >= 0 && size < wanted.end()
                ? new DamagedObject(said, null)
                : new StoreUnavailable(
                        said + "\nHINT: does a proxy in front of the store remove the header Range?", null);
    }

    private long objectSize() {
        if (range == null) {
            return length;
        }
        Matcher total = TOTAL.matcher(range);
        return total.find() ? Long.parseLong(total.group(1)) : -1;
    }
}
