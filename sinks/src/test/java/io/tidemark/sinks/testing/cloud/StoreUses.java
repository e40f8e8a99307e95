package io.tidemark.sinks.testing.cloud;

import io.netty.buffer.ByteBuf;
import io.tidemark.sinks.ByteRange;
import io.tidemark.sinks.ObjectBody;
import io.tidemark.sinks.ObjectName;
import io.tidemark.sinks.ObjectStore;

/** The operations that all stores have, on one object of four bytes, for an {@link AnswerContract}. Each waits for its end. */
public record StoreUses(ObjectStore store) {
    public static final ObjectName NAME = ObjectName.of("a");
    public static final String CONTENT = "abcd";

    public void put() {
        store.putIfAbsent(NAME, ObjectBody.of(new byte[4])).then().block();
    }

    public void putInParts() {
        store.putInPartsIfAbsent(NAME, ObjectBody.of(new byte[4])).then().block();
    }

    public void get() {
        store.get(NAME).doOnNext(ByteBuf::release).then().block();
    }

    /** Reads the second and the third byte. */
    public void getRange() {
        store.get(NAME, ByteRange.of(1, 2)).doOnNext(ByteBuf::release).then().block();
    }

    public void stat() {
        store.stat(NAME).then().block();
    }

    public void list() {
        store.list("").then().block();
    }

    public void delete() {
        store.delete(NAME).block();
    }

    public void lifecycle() {
        store.lifecycle().then().block();
    }
}
