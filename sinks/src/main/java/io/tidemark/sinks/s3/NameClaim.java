package io.tidemark.sinks.s3;

import static io.tidemark.sinks.InTurn.inTurn;

import io.tidemark.sinks.ObjectName;
import io.tidemark.sinks.PutOutcome;
import io.tidemark.sinks.StoreException;
import io.tidemark.sinks.StoreUnavailable;
import io.tidemark.sinks.StoredObject;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.HexFormat;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.UUID;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * Keeps writers of one name apart on a store without conditional writes. A look before the write is not enough: two writers would both find
 * the name free, and the slower one would replace an object that the other has already reported as stored.
 *
 * <p>So a writer first puts a claim of its own, and then lists the claims on that name. Of two writers, at least one sees the other's claim and
 * steps back. A claim is deleted only after the write, so a later writer finds the object. This needs listings that show a new object at once.
 *
 * <p>A claim may outlive its writer's attempt: the key may not delete, or Backblaze B2 goes on listing a file that was hidden in the second of
 * its upload. Each new try would then meet the claim of the last one. So a writer that has failed marks a claim that stays as ended. It also
 * remembers its last claims, because the store may be away for the mark too.
 *
 * <p>Source: docs/FORMAT.md, section 8.
 */
final class NameClaim {

    /** After this time, by the store's clock, a claim is taken for that of a killed process. */
    static final Duration LIFETIME = Duration.ofMinutes(1);

    /** {@code check} deletes old objects there. */
    private static final String PLACE = "index/check/claim-";

    private static final String ENDED = ".ended";
    private static final int MOST_REMEMBERED = 1024;

    private final PutRequests puts;
    private final SortedListing listing;
    private final Predicate<ObjectName> isWorthIt;
    private final Random random;

    /** The claims of this writer's last attempts, which are over. The oldest comes first. */
    private final Set<ObjectName> ended = new LinkedHashSet<>();

    /** @param isWorthIt false for objects that are soon replaced, and that many requests would delay. The writer only looks before and after */
    NameClaim(PutRequests puts, SortedListing listing, Predicate<ObjectName> isWorthIt, Random random) {
        this.puts = puts;
        this.listing = listing;
        this.isWorthIt = isWorthIt;
        this.random = random;
    }

    /**
     * Runs the request that makes an object, if the name is free and nobody else is writing it.
     *
     * @param write as {@link PutRequests#put}
     * @return {@link PutOutcome#PRESENT} also if another writer has replaced the object at once. Fails with {@link StoreUnavailable} while
     *     another writer has a claim
     */
    Mono<PutOutcome> around(ObjectName name, Mono<String> write) {
        if (!isWorthIt.test(name)) {
            return ifFree(name, written(name, write));
        }
        String claims = PLACE + UUID.nameUUIDFromBytes(name.value().getBytes(StandardCharsets.US_ASCII)) + ".";
        return Mono.usingWhen(
                Mono.fromSupplier(() -> ObjectName.of(claims + HexFormat.of().toHexDigits(random.nextLong())))
                        .subscribeOn(puts.tools().files()),
                ours -> puts.putEmpty(ours)
                        .then(listing.list(claims, "").collectList())
                        .flatMap(all -> isAlone(ours, all))
                        .flatMap(alone -> ifFree(name, alone ? written(name, write) : Mono.error(() -> busy(name)))),
                ours -> release(remembered(ours)),
                (ours, failure) -> withdraw(remembered(ours)),
                ours -> withdraw(remembered(ours)));
    }

    /** Also deletes the claims of killed processes. */
    private Mono<Boolean> isAlone(ObjectName ours, List<StoredObject> claims) {
        Instant now = claims.stream()
                .filter(claim -> claim.name().equals(ours))
                .map(StoredObject::modified)
                .findAny()
                .orElse(null);
        if (now == null) {
            return Mono.error(new StoreUnavailable(
                    "put " + where(ours) + ": the object is not listed, so writers cannot be kept apart"
                            + "\nHINT: without conditional writes, the store must list a new object at once",
                    null));
        }
        List<StoredObject> old = claims.stream()
                .filter(claim -> claim.modified().plus(LIFETIME).isBefore(now))
                .toList();
        Set<String> names = claims.stream().map(claim -> claim.name().value()).collect(Collectors.toSet());
        boolean isAlone = claims.stream()
                .filter(claim -> !old.contains(claim))
                .map(StoredObject::name)
                .allMatch(claim -> claim.equals(ours)
                        || claim.value().endsWith(ENDED)
                        || names.contains(claim.value() + ENDED)
                        || hasEnded(claim));
        return Flux.fromIterable(old)
                .transform(inTurn(claim -> release(claim.name())))
                .then(Mono.just(isAlone));
    }

    private synchronized ObjectName remembered(ObjectName claim) {
        ended.add(claim);
        if (ended.size() > MOST_REMEMBERED) {
            ended.remove(ended.iterator().next());
        }
        return claim;
    }

    private synchronized boolean hasEnded(ObjectName claim) {
        return ended.contains(claim);
    }

    /** Ends the claim of an attempt that has failed. After a success no mark is needed, because later writers find the object. */
    private Mono<Void> withdraw(ObjectName claim) {
        return puts.requests()
                .delete(claim)
                .then(listing.list(claim.value(), "").hasElements())
                .onErrorReturn(StoreException.class, true)
                .filter(stays -> stays)
                .flatMap(stays ->
                        puts.putEmpty(ObjectName.of(claim.value() + ENDED)).then())
                .onErrorComplete(StoreException.class);
    }

    private Mono<Void> release(ObjectName claim) {
        return puts.requests().delete(claim).onErrorComplete(StoreException.class);
    }

    private Mono<PutOutcome> ifFree(ObjectName name, Mono<PutOutcome> next) {
        return listing.pages()
                .has(puts.requests().key(name))
                .flatMap(taken -> taken ? Mono.just(PutOutcome.PRESENT) : next);
    }

    private StoreUnavailable busy(ObjectName name) {
        return new StoreUnavailable(
                "put " + where(name) + ": another writer has claimed this name" + "\nHINT: this passes within "
                        + LIFETIME.toSeconds() + " seconds. If it comes back, do two servers archive the same WAL?",
                null);
    }

    /**
     * Writes, and looks whether the object is still ours. If that is not known, the error must not pass for a refusal of the write: the upload
     * would be aborted, and Ceph would then delete the object's parts. Ceph 16 tells no ETag for an upload in parts, so there is nothing to compare.
     */
    private Mono<PutOutcome> written(ObjectName name, Mono<String> write) {
        return write.flatMap(ours -> puts.requests()
                        .head(name)
                        .mapNotNull(found -> found.eTag())
                        .map(found -> ours.isEmpty() || bare(found).equals(bare(ours))
                                ? PutOutcome.CREATED
                                : PutOutcome.PRESENT)
                        .defaultIfEmpty(PutOutcome.CREATED)
                        .onErrorMap(
                                StoreException.class,
                                unknown -> new StoreUnavailable(String.valueOf(unknown.getMessage()), unknown)))
                .defaultIfEmpty(PutOutcome.PRESENT);
    }

    /** Stores differ in whether the XML of a completed upload has the ETag in quotes. */
    private static String bare(String tag) {
        return tag.replace("\"", "");
    }

    private String where(ObjectName name) {
        return puts.requests().where(puts.requests().key(name));
    }
}
