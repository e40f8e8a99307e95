package io.tidemark.pipeline.repository.catalog.sealed;

import io.tidemark.sinks.ObjectName;

/** What happened when a sealed object was stored. In each case a durable object has that name. */
public sealed interface PutReceipt {

    ObjectName name();

    /** This call stored the object. */
    record Stored(ObjectName name, Facts facts) implements PutReceipt {}

    /** An object with the same file was there. It was read as a whole and is sound, so nothing was written. */
    record AlreadyStored(ObjectName name, Facts facts) implements PutReceipt {}

    /** An object with another file was there, sealed with a key of this cluster. It was not touched. */
    record Conflict(ObjectName name, Facts ours, Facts theirs) implements PutReceipt {}

    /**
     * The object that has the name is damaged, or no key opens it.
     *
     * @param ours the facts of the file that should have been stored
     */
    record Foreign(ObjectName name, Facts ours, String why) implements PutReceipt {}
}
