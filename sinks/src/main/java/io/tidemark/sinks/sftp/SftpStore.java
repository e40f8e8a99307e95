package io.tidemark.sinks.sftp;

import static io.tidemark.sinks.InTurn.inTurn;

import io.netty.buffer.ByteBuf;
import io.tidemark.sinks.ByteRange;
import io.tidemark.sinks.DamagedObject;
import io.tidemark.sinks.DiskSpace;
import io.tidemark.sinks.InvalidName;
import io.tidemark.sinks.Leftover;
import io.tidemark.sinks.ObjectBody;
import io.tidemark.sinks.ObjectName;
import io.tidemark.sinks.ObjectStore;
import io.tidemark.sinks.PutOutcome;
import io.tidemark.sinks.StoreCapabilities;
import io.tidemark.sinks.StoreUnsuitable;
import io.tidemark.sinks.StoredObject;
import java.security.SecureRandom;
import java.time.Instant;
import java.util.HexFormat;
import java.util.List;
import java.util.function.Function;
import org.reactivestreams.Publisher;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * Stores objects below a directory of an SFTP server, exactly as {@code LocalDirectoryStore} would on the server itself. Any number of
 * stores, in any number of processes, may use one root at the same time. Reading needs no extension of the protocol.
 */
final class SftpStore implements ObjectStore {

    private static final StoreCapabilities CAPABILITIES =
            new StoreCapabilities(StoreCapabilities.Durability.SERVICE, 16, Long.MAX_VALUE);
    private static final String TEMPORARY = RemoteRoot.TEMPORARY + "/";

    private final SftpChannels channels;
    private final String server;
    private final String path;
    private final SecureRandom random;
    private final int pageEntries;

    /** @param pageEntries how many entries of a directory a listing keeps in memory */
    SftpStore(SftpChannels channels, String server, String path, SecureRandom random, int pageEntries) {
        this.channels = channels;
        this.server = server;
        this.path = path;
        this.random = random;
        this.pageEntries = pageEntries;
    }

    private <T> Flux<T> inRoot(Function<RemoteRoot, Publisher<T>> operation) {
        return channels.use(channel -> operation.apply(new RemoteRoot(channel, server, path)));
    }

    /** Reactor's {@code single()} would call its source empty if the value arrives after a cancellation. */
    private <T> Mono<T> oneInRoot(Function<RemoteRoot, Mono<T>> operation) {
        return Mono.fromDirect(inRoot(operation::apply));
    }

    /** Returns whether the root exists. */
    Mono<Boolean> exists() {
        return oneInRoot(root -> root.channel()
                .ask(Request.stat(path))
                .map(answer -> !answer.is(Answer.Status.NO_SUCH_FILE)
                        && root.expect(Answer.Attributes.class, answer, "open", path)
                                .isDirectory()));
    }

    /** Creates the root and the missing directories above it, durably. Nothing is created on a server that lacks an extension. */
    Mono<Void> create() {
        return inRoot(root -> {
                    root.requireExtensions();
                    return Flux.fromIterable(RemoteRoot.way(path))
                            .transform(inTurn(directory -> createIfMissing(root, directory)));
                })
                .then();
    }

    private Mono<Void> createIfMissing(RemoteRoot root, String directory) {
        Mono<Void> made = Mono.defer(() -> root.channel()
                .askAll(List.of(Request.makeDirectory(directory), Request.stat(directory)))
                .flatMap(answers -> answers.get(1) instanceof Answer.Attributes
                        ? root.synchronise(List.of(RemoteRoot.parent(directory) + "/"))
                        : Mono.error(root.failure(answers.get(0), "create", directory))));
        return root.channel().ask(Request.stat(directory)).flatMap(answer -> {
            if (answer.is(Answer.Status.NO_SUCH_FILE)) {
                return made;
            }
            return root.expect(Answer.Attributes.class, answer, "open", directory)
                            .isDirectory()
                    ? Mono.empty()
                    : Mono.error(new StoreUnsuitable(
                            "create " + server + directory + ": it exists and is not a directory", null));
        });
    }

    @Override
    public Mono<PutOutcome> putIfAbsent(ObjectName name, ObjectBody body) {
        return oneInRoot(root -> {
            byte[] id = new byte[16];
            random.nextBytes(id);
            return new RemotePut(root, name, HexFormat.of().formatHex(id), body).run();
        });
    }

    @Override
    public Flux<ByteBuf> get(ObjectName name) {
        return inRoot(root -> new RemoteGet(root, name, null).bytes());
    }

    @Override
    public Flux<ByteBuf> get(ObjectName name, ByteRange range) {
        return inRoot(root -> new RemoteGet(root, name, range).bytes());
    }

    @Override
    public Mono<StoredObject> stat(ObjectName name) {
        return inRoot(root -> root.ofFile("stat", name.value()))
                .map(found -> new StoredObject(name, found.size(), found.modified()))
                .singleOrEmpty();
    }

    @Override
    public Flux<StoredObject> list(String prefix) {
        return list(prefix, "");
    }

    @Override
    public Flux<StoredObject> list(String prefix, String after) {
        return Flux.defer(() -> {
            ObjectName.requirePrefix(prefix);
            return inRoot(root -> new RemoteWalk(root, pageEntries).objects(prefix, after));
        });
    }

    /** The directory is synchronised even if the object is gone, because an attempt whose answer was lost may have removed it. */
    @Override
    public Mono<Void> delete(ObjectName name) {
        String parent = RemoteRoot.parent(name.value());
        return inRoot(root -> root.attributes(name.value())
                        .flatMap(found -> found.isDirectory()
                                ? Mono.error(new DamagedObject(
                                        "delete " + server + root.file(name.value()) + ": it is a directory", null))
                                : remove(root, name.value()).thenReturn(found))
                        .switchIfEmpty(Mono.defer(() -> root.attributes(parent)))
                        .flatMap(any -> root.synchronise(List.of(root.file(parent)))))
                .then();
    }

    private static Mono<Void> remove(RemoteRoot root, String name) {
        return root.channel().ask(Request.remove(root.file(name))).flatMap(answer -> {
            if (answer.is(Answer.Status.NO_SUCH_FILE)) {
                return root.requirePresent();
            }
            root.expectDone(answer, "delete", root.file(name));
            return Mono.empty();
        });
    }

    @Override
    public Flux<Leftover> leftovers() {
        return inRoot(root -> root.attributes(RemoteRoot.TEMPORARY)
                        .filter(Answer.Attributes::isDirectory)
                        .flatMapMany(found -> new RemoteWalk(root, pageEntries).entries(TEMPORARY, name -> true, "")))
                .filter(entry -> entry.attributes().isFile())
                .map(entry -> new Leftover(
                        entry.name().substring(TEMPORARY.length()),
                        entry.name(),
                        entry.attributes().modified()));
    }

    @Override
    public Mono<Void> discard(Leftover leftover) {
        if (!ObjectName.isPart(leftover.id())) {
            return Mono.error(() -> new InvalidName("no temporary file has the name " + leftover.id(), null));
        }
        String name = TEMPORARY + leftover.id();
        return inRoot(root -> root.attributes(name).flatMap(found -> remove(root, name)))
                .then();
    }

    /** Does nothing, because files cannot be locked against deletion. */
    @Override
    public Mono<Void> retain(ObjectName name, Instant until) {
        return Mono.empty();
    }

    @Override
    public Mono<DiskSpace> space() {
        return inRoot(RemoteRoot::space).singleOrEmpty();
    }

    @Override
    public StoreCapabilities capabilities() {
        return CAPABILITIES;
    }

    @Override
    public String location() {
        return server + path;
    }
}
