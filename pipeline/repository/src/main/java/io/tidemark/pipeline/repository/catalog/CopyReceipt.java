package io.tidemark.pipeline.repository.catalog;

import io.tidemark.sinks.ObjectName;

/** What happened to an object that was to be copied. */
public sealed interface CopyReceipt {

    ObjectName name();

    /** The target has the object now, durable and as long as in the source. */
    record Copied(ObjectName name, long sizeBytes) implements CopyReceipt {}

    /** The target had the same object, or the same file sealed another time. */
    record Present(ObjectName name) implements CopyReceipt {}

    /** The target has something else under the name, which was not touched: another file, or an object that does not open. */
    record Conflict(ObjectName name, String why) implements CopyReceipt {}

    /** The source's object is damaged or gone, or no key opens it. Nothing was written. */
    record Unfit(ObjectName name, String why) implements CopyReceipt {}
}
