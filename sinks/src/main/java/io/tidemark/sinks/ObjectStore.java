package io.tidemark.sinks;

import io.netty.buffer.ByteBuf;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * Stores objects: immutable sequences of bytes, each under a name below one root. Every implementation promises:
 * <ol>
 * <li><b>Whole or not at all.</b> An object is visible only once all of it is stored. An unfinished put (failed, cancelled,
 * killed, or ended by a power failure) leaves nothing that {@code get}, {@code stat} or {@code list} show.
 * <li><b>Durable before answered.</b> When {@link #putIfAbsent} emits either outcome, the object survives a power failure, and
 * {@code get} and {@code list} find it at once.
 * <li><b>Nothing is overwritten.</b> Of any number of puts of one name, exactly one returns {@link PutOutcome#CREATED}. The
 * store decides this by its own atomic condition, not by a check before the write. A bucket without conditional writes keeps this
 * promise only within the limits that {@code WriteOptions.Condition} names.
 * <li><b>Absent means absent.</b> {@link ObjectMissing}, an empty {@link #stat} and a listing without the name mean that the
 * store has answered and has no such object. If its root is gone, or if it refuses or does not answer in time, the call fails
 * with another error.
 * <li><b>All or an error.</b> A {@code get} that completes has returned every requested byte, in order.
 * <li><b>Nothing outside of the root.</b> The store follows no symbolic links below its root.
 * <li><b>Errors are {@link StoreException}s</b>, which say whether a retry can help. Errors of a body are passed on unchanged.
 * The store itself does not retry.
 * <li><b>Lazy.</b> Methods do nothing until subscribed, and each subscription does the work again. Cancelling releases buffers,
 * files and connections. A read that was already sent may keep its connection for ten more seconds.
 * </ol>
 *
 * <p>It does not promise that content is authentic (the seal shows that), that an object stays (people with access to the
 * bucket may delete it), or that {@code modified} is right.
 *
 * <p>Every implementation passes {@code io.tidemark.sinks.testing.ObjectStoreContract}.
 */
public interface ObjectStore {

    /**
     * Stores an object, unless there is one of this name already.
     *
     * <p>An error does not mean that the object was not stored: the answer may have been lost. To find out, the caller puts the
     * object again and, if the name is taken, compares the stored object with its own.
     *
     * @return one outcome, after the object is durable. Fails with {@link StoreFull}, {@link AccessRefused}, {@link
     *     StoreUnavailable}, {@link StoreUnsuitable}, {@link DamagedObject} (the body has another length than announced, or a
     *     parent of the name is not a directory), or the error of the body
     */
    Mono<PutOutcome> putIfAbsent(ObjectName name, ObjectBody body);

    /**
     * Stores an object as {@link #putIfAbsent} does, but always in the way that this store uses for objects that are too long
     * for one request. {@link ConditionTrial} tests both ways, because some stores overwrite objects in only one of them.
     *
     * @param body a short one, but not an empty one
     * @return as {@link #putIfAbsent}; empty, without storing anything, if this store has only one way
     */
    default Mono<PutOutcome> putInPartsIfAbsent(ObjectName name, ObjectBody body) {
        return Mono.empty();
    }

    /**
     * Reads a whole object.
     *
     * @return its bytes in order, in buffers of any size above 0, which the receiver releases; no buffer for an empty object.
     *     Nothing is read without demand. Any number of subscribers may read at once. Fails with {@link ObjectMissing}, {@link
     *     AccessRefused}, {@link StoreUnavailable} or {@link DamagedObject} (it is not a file, or became shorter), perhaps after
     *     some of the bytes. Cancelling closes the source; a buffer that arrives after that has to be released, too
     */
    Flux<ByteBuf> get(ObjectName name);

    /**
     * Reads a part of an object.
     *
     * @return exactly the bytes of the range, otherwise as {@link #get(ObjectName)}. If the range reaches beyond the end of the
     *     object, this fails with {@link DamagedObject} and returns no byte
     */
    Flux<ByteBuf> get(ObjectName name, ByteRange range);

    /** Returns size and date of an object, or nothing if the store certainly has no such object. */
    Mono<StoredObject> stat(ObjectName name);

    /**
     * Lists objects.
     *
     * @param prefix the first characters of their names, not necessarily whole parts; empty for all
     * @return the objects below all directories, in the order of their names' bytes. Reads on demand and needs the same memory
     *     for any number of objects. Objects that are stored or deleted during the listing may be missing; all others are
     *     returned. Fails with {@link InvalidName} if no name can begin with the prefix, {@link AccessRefused}, {@link
     *     StoreUnavailable}, or {@link DamagedObject} (an entry is neither a file nor a directory)
     */
    Flux<StoredObject> list(String prefix);

    /**
     * Lists the objects whose names come after {@code after}. Stores that can begin a listing there do not read the names
     * before it.
     *
     * @param after any text; no object needs to have this name
     * @return otherwise as {@link #list(String)}
     */
    default Flux<StoredObject> list(String prefix, String after) {
        return list(prefix).skipWhile(found -> found.name().value().compareTo(after) <= 0);
    }

    /** False if {@link #list(String, String)} costs requests for the earlier names in the directory of {@code after}. */
    default boolean listsFromAnyName() {
        return true;
    }

    /**
     * Deletes an object durably. Does nothing if there is none.
     *
     * @return completes when the name is free
     */
    Mono<Void> delete(ObjectName name);

    /** Returns how many objects {@link #deleteAll} deletes with one request; 1 if this store has no such request. */
    default int deletedAtOnce() {
        return 1;
    }

    /**
     * Deletes objects as {@link #delete} does, in no particular order.
     *
     * @param names at most {@link #deletedAtOnce}
     * @return completes when all names are free. After an error any of the objects may be left. After {@link AccessRefused} or {@link
     *     StoreUnsuitable}, the caller deletes them one by one to find out which
     */
    default Mono<Void> deleteAll(List<ObjectName> names) {
        return Flux.fromIterable(names)
                .transform(InTurn.inTurn(this::delete, 1))
                .then();
    }

    /**
     * Returns what unfinished puts have left behind, such as temporary files and multipart uploads. No other method shows them,
     * but they take up space. Puts that are still running are listed, too.
     *
     * @return in no particular order; fails as {@link #list}
     */
    Flux<Leftover> leftovers();

    /**
     * Returns the leftovers of puts of one name. Some stores (MinIO) find all of them only if asked by name. Callers use this
     * for names that an interrupted run may have been storing.
     *
     * @return as {@link #leftovers()}; empty if that method finds all of them
     */
    default Flux<Leftover> leftovers(ObjectName name) {
        return Flux.empty();
    }

    /**
     * Deletes a leftover. If its put is still running, that put fails. Does nothing if the leftover is gone.
     *
     * @param leftover of this store
     */
    Mono<Void> discard(Leftover leftover);

    /**
     * Locks an object against deletion until the given time, if this store {@link StoreCapabilities#retention locks objects};
     * otherwise does nothing. This never shortens a lock.
     *
     * @return fails with {@link ObjectMissing}, {@link AccessRefused}, {@link StoreUnavailable}
     */
    Mono<Void> retain(ObjectName name, Instant until);

    /** Returns until when an object is locked against deletion; empty if it is missing or not locked, or if this store cannot tell. */
    default Mono<Instant> lockedUntil(ObjectName name) {
        return Mono.empty();
    }

    /**
     * Returns the rules by which the storage service itself deletes or archives objects of this store.
     *
     * @return the rules that are in force, in no particular order. Fails with {@link AccessRefused} or {@link StoreUnsuitable}
     *     if the service does not show them
     */
    default Flux<LifecycleRule> lifecycle() {
        return Flux.empty();
    }

    /**
     * Returns the rule by which the storage service locks objects that are stored without a lock of their own.
     *
     * @param sample an object that was stored in that way. If the service does not show its rule, the lock of this object stands in for it.
     * @return empty if there is no such rule. Fails as {@link #lifecycle}
     */
    default Mono<LockRule> defaultLock(ObjectName sample) {
        return Mono.empty();
    }

    /**
     * Returns what the storage service still keeps of deleted or replaced objects, as a bucket with versions does.
     *
     * @param prefix as for {@link #list(String)}
     * @return the identifiers of those versions, by name; empty if this store cannot tell. Fails as {@link #lifecycle}
     */
    default Mono<Map<ObjectName, List<String>>> earlierVersions(String prefix) {
        return Mono.empty();
    }

    /** Returns the space on the disk of this store; empty if the store does not tell it, as a bucket does not. */
    default Mono<DiskSpace> space() {
        return Mono.empty();
    }

    /** Returns what this store can do, without I/O. */
    StoreCapabilities capabilities();

    /** Returns the place of the root, for messages, such as {@code /var/lib/tidemark/prod}. */
    String location();
}
