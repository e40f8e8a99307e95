package io.tidemark.kmip.message;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.Unpooled;
import io.tidemark.kmip.ttlv.ByteString;
import io.tidemark.kmip.ttlv.MalformedMessage;
import io.tidemark.kmip.ttlv.Structure;
import io.tidemark.kmip.ttlv.Tag;
import io.tidemark.kmip.ttlv.TtlvWriter;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/**
 * A request with one or more operations. Each has an identifier, and a failed operation does not stop the next.
 *
 * <p>Some fields are never sent: Time Stamp, because PyKMIP refuses it if the clocks differ by one second; Asynchronous
 * Indicator and Undo, because no server supports them; Authentication, because the certificate already identifies the client.
 *
 * @param firstId the identifier of the first operation; the next ones count up. It must not be used twice on a connection, so
 *     that an answer out of order is noticed
 */
public record RequestMessage(ProtocolVersion version, long firstId, List<RequestPayload<?>> items) {
    /** Kept small, because one operation that the server cannot read makes all of them fail. */
    public static final int MOST_ITEMS = 16;

    /** The option Continue. Without it, servers behave differently after a failed operation. */
    private static final int CONTINUE = 1;

    /** @throws IllegalArgumentException if there are no operations, too many, or one that the version does not have */
    public RequestMessage {
        items = List.copyOf(items);
        if (items.isEmpty() || items.size() > MOST_ITEMS) {
            throw new IllegalArgumentException("a request has 1 to " + MOST_ITEMS + " items, not " + items.size());
        }
        for (RequestPayload<?> item : items) {
            if (!version.isAtLeast(item.since())) {
                throw new IllegalArgumentException(
                        item.operation() + " as asked for needs KMIP " + item.since() + ", not " + version);
            }
        }
    }

    public static RequestMessage of(ProtocolVersion version, long id, RequestPayload<?> item) {
        return new RequestMessage(version, id, List.of(item));
    }

    /**
     * Returns the message in a new buffer, which is given. It may contain keys, so overwrite it after sending with {@link
     * io.tidemark.kmip.ttlv.Frame#wipeAndRelease}. No other copy is left in memory.
     */
    public ByteBuf write(ByteBufAllocator allocator) {
        Structure message = message();
        try {
            return TtlvWriter.write(message, allocator);
        } finally {
            message.wipe();
        }
    }

    private Structure message() {
        Structure.Builder message = Structure.of(Tag.REQUEST_MESSAGE).add(header());
        for (int i = 0; i < items.size(); i++) {
            RequestPayload<?> item = items.get(i);
            message.add(Structure.of(Tag.BATCH_ITEM)
                    .enumeration(Tag.OPERATION, item.operation().code())
                    .bytes(Tag.UNIQUE_BATCH_ITEM_ID, id(i))
                    .add(item.payload(version))
                    .build());
        }
        return message.build();
    }

    private Structure header() {
        Structure.Builder header = Structure.of(Tag.REQUEST_HEADER).add(version.item());
        if (items.size() > 1) {
            header.enumeration(Tag.BATCH_ERROR_CONTINUATION_OPTION, CONTINUE);
        }
        return header.integer(Tag.BATCH_COUNT, items.size()).build();
    }

    private ByteBuf id(int index) {
        return Unpooled.copyLong(firstId + index);
    }

    /**
     * Returns one result for each operation, in the order of the request. If the server refused the whole message, every
     * operation gets this refusal.
     *
     * @throws MalformedMessage if the response does not belong to this request
     */
    public List<BatchResult> results(ResponseMessage response) {
        if (response.items().size() > items.size()) {
            throw MalformedMessage.of(
                    "%d results for %d operations", response.items().size(), items.size());
        }
        List<BatchResult> results = new ArrayList<>(Collections.nCopies(items.size(), new BatchResult.Unanswered()));
        for (ResponseItem item : response.items()) {
            ByteString id = item.id();
            // The specification demands the identifier only in a batch of several operations.
            if (id == null && !(items.size() == 1 && item.isSuccess() && item.operation() != null)) {
                return refusalOfAll(response, item);
            }
            int index = id == null ? 0 : indexOf(id);
            if (!(results.get(index) instanceof BatchResult.Unanswered)) {
                throw MalformedMessage.of("two results for operation %d of the batch", index + 1);
            }
            results.set(index, result(response, item, items.get(index)));
        }
        return List.copyOf(results);
    }

    /** A server that fails before it reads the operations sends a single item without operation and identifier. */
    private List<BatchResult> refusalOfAll(ResponseMessage response, ResponseItem item) {
        if (item.isSuccess() || response.items().size() > 1) {
            throw new MalformedMessage("a result does not say which operation of the batch it belongs to");
        }
        return Collections.nCopies(items.size(), refused(item));
    }

    private int indexOf(ByteString id) {
        long index = id.length() == Long.BYTES ? id.bytes().getLong(0) - firstId : -1;
        if (index < 0 || index >= items.size()) {
            throw new MalformedMessage("a result belongs to no operation of the batch");
        }
        return (int) index;
    }

    private BatchResult result(ResponseMessage response, ResponseItem item, RequestPayload<?> asked) {
        Integer operation = item.operation();
        if (operation == null
                ? item.isSuccess()
                : operation != asked.operation().code()) {
            throw MalformedMessage.of(
                    "the answer to %s is for %s instead", asked.operation(), operation == null ? "nothing" : operation);
        }
        if (!item.isSuccess()) {
            return refused(item);
        }
        if (!response.version().equals(version)) {
            throw MalformedMessage.of("the answer to KMIP %s is in KMIP %s", version, response.version());
        }
        // An empty payload is a result, such as "no key has this name". A missing one is not. Only Ping has nothing to
        // say.
        if (!item.hasPayload() && asked.operation() != Operation.PING) {
            throw MalformedMessage.of("the answer to %s says that it succeeded, and has no payload", asked.operation());
        }
        return new BatchResult.Success(item.payload());
    }

    private static BatchResult refused(ResponseItem item) {
        ResultReason reason = item.reason();
        return new BatchResult.Refused(
                item.status(), reason == null ? ResultReason.GENERAL_FAILURE : reason, item.message());
    }
}
