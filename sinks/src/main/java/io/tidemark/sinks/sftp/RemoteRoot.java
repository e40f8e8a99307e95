package io.tidemark.sinks.sftp;

import static io.tidemark.sinks.SideBySide.sideBySide;

import io.tidemark.sinks.AccessRefused;
import io.tidemark.sinks.DamagedObject;
import io.tidemark.sinks.DiskSpace;
import io.tidemark.sinks.StoreException;
import io.tidemark.sinks.StoreFull;
import io.tidemark.sinks.StoreUnavailable;
import io.tidemark.sinks.StoreUnsuitable;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * The root directory of a store, as one operation sees it through one channel. No symbolic link below the root is followed.
 *
 * @param server for messages
 * @param path absolute, without a slash at its end
 */
record RemoteRoot(SftpChannel channel, String server, String path) {

    static final String TEMPORARY = ".tmp";

    /** @param name below the root; empty for the root itself */
    String file(String name) {
        return name.isEmpty() ? path : path + "/" + name;
    }

    /** Returns the names of all directories on the way to a name, and the name itself. */
    static List<String> way(String name) {
        List<String> way = new ArrayList<>();
        for (int slash = name.indexOf('/', 1); slash >= 0; slash = name.indexOf('/', slash + 1)) {
            way.add(name.substring(0, slash));
        }
        if (!name.isEmpty()) {
            way.add(name);
        }
        return way;
    }

    static String parent(String name) {
        return name.substring(0, Math.max(0, name.lastIndexOf('/')));
    }

    /**
     * Returns the attributes of a name, in one round trip; empty if the root exists, before and after, and the name does not. Fails if a
     * parent of the name is not a directory.
     */
    Mono<Answer.Attributes> attributes(String name) {
        List<String> way = way(name);
        List<Request> requests = new ArrayList<>(List.of(Request.stat(path)));
        way.forEach(part -> requests.add(Request.lstat(file(part))));
        requests.add(Request.stat(path));
        return channel.askAll(requests).mapNotNull(answers -> {
            Answer.Attributes found = root(answers.get(0));
            root(answers.get(answers.size() - 1));
            for (int i = 0; i < way.size(); i++) {
                requireDirectory(parent(way.get(i)), found);
                if (answers.get(i + 1).is(Answer.Status.NO_SUCH_FILE)) {
                    return null;
                }
                found = expect(Answer.Attributes.class, answers.get(i + 1), "stat", file(way.get(i)));
            }
            return found;
        });
    }

    /** As {@link #attributes}, but fails unless the name is a regular file. */
    Mono<Answer.Attributes> ofFile(String attempt, String name) {
        return attributes(name).doOnNext(found -> {
            if (!found.isFile()) {
                throw new DamagedObject(attempt + " " + server + file(name) + ": it is not a regular file", null);
            }
        });
    }

    /** Fails if the root is gone. A disk that is not mounted must not look like an empty store. */
    Mono<Void> requirePresent() {
        return Mono.defer(() -> channel.ask(Request.stat(path))).map(this::root).then();
    }

    private Answer.Attributes root(Answer answer) {
        if (answer.is(Answer.Status.NO_SUCH_FILE)
                || answer instanceof Answer.Attributes other && !other.isDirectory()) {
            throw new StoreUnavailable(
                    "open " + server + path + ": the repository's directory does not exist"
                            + "\nHINT: is its disk mounted on the server? Only `tidemark init` creates it",
                    null);
        }
        return expect(Answer.Attributes.class, answer, "open", path);
    }

    void requireDirectory(String name, Answer.Attributes found) {
        if (!found.isDirectory()) {
            throw new DamagedObject(
                    "open " + server + file(name) + ": a link or a file where a repository has a directory", null);
        }
    }

    /** Creates a directory and those above it, unless they exist. The root itself is never created. */
    Mono<Void> makeDirectory(String name) {
        return attributes(name)
                .switchIfEmpty(Mono.defer(() -> madeAtOnce(name)))
                .switchIfEmpty(Mono.defer(() -> madeAfterParent(name)))
                .doOnNext(found -> requireDirectory(name, found))
                .then();
    }

    /** Asks for all directories on the way in one round trip. The requests for those that exist fail, so the answers say nothing. */
    private Mono<Answer.Attributes> madeAtOnce(String name) {
        return channel.askAll(way(name).stream()
                        .map(this::file)
                        .map(Request::makeDirectory)
                        .toList())
                .then(Mono.defer(() -> attributes(name)));
    }

    /** Finds the directory that cannot be made, and why. If another writer was faster, the request fails and the directory is there. */
    private Mono<Answer.Attributes> madeAfterParent(String name) {
        return makeDirectory(parent(name))
                .then(channel.ask(Request.makeDirectory(file(name))))
                .flatMap(answer -> attributes(name).switchIfEmpty(failedWrite(answer, "create", file(name))));
    }

    /** Makes files or directories durable, all at once. OpenSSH opens a directory like a file, and can then synchronise it. */
    Mono<Void> synchronise(List<String> paths) {
        return Flux.fromIterable(paths)
                .transform(sideBySide(
                        one -> RemoteFile.reading(
                                        channel,
                                        Request.open(one),
                                        opened -> opened instanceof Answer.Handle handle
                                                ? channel.ask(Request.fsync(handle))
                                                : Mono.just(opened))
                                .map(answer -> Map.entry(one, answer)),
                        Math.max(1, paths.size())))
                .doOnNext(result -> {
                    if (result.getValue().is(Answer.Status.INVALID)) {
                        throw unsuitable("fsync", result.getKey(), "the file system cannot do that");
                    }
                    expectDone(result.getValue(), "fsync", result.getKey());
                })
                .then();
    }

    /** Fails unless the server has the extensions without which a put would be neither durable nor conditional. */
    void requireExtensions() {
        List<String> missing = Stream.of(Request.HARD_LINK, Request.FSYNC)
                .filter(name -> !channel.has(name))
                .toList();
        if (!missing.isEmpty()) {
            throw unsuitable("write to", path, "the server does not offer " + String.join(" and ", missing));
        }
    }

    StoreUnsuitable unsuitable(String attempt, String where, String why) {
        return new StoreUnsuitable(
                attempt + " " + server + where + ": " + why
                        + "\nHINT: a repository needs OpenSSH 6.5 or newer, with hard links and fsync allowed, on a file system that has them",
                null);
    }

    <T extends Answer> T expect(Class<T> type, Answer answer, String attempt, String where) {
        if (type.isInstance(answer)) {
            return type.cast(answer);
        }
        throw failure(answer, attempt, where);
    }

    void expectDone(Answer answer, String attempt, String where) {
        if (!answer.is(Answer.Status.OK)) {
            throw failure(answer, attempt, where);
        }
    }

    /** Returns the error for an answer that was not expected. It never says that an object is missing. */
    StoreException failure(Answer answer, String attempt, String where) {
        String what = attempt + " " + server + where + ": ";
        if (!(answer instanceof Answer.Status status)) {
            return new StoreUnavailable(what + "the server's answer does not fit the request", null);
        }
        return switch (status.code()) {
            case Answer.Status.DENIED ->
                new AccessRefused(
                        what + status.text()
                                + "\nHINT: the repository must belong to the user that logs in, and SFTP must not be read-only",
                        null);
            case Answer.Status.UNSUPPORTED -> unsuitable(attempt, where, status.text());
            case Answer.Status.FAILURE ->
                new StoreUnavailable(
                        what + status.text()
                                + "\nHINT: SFTP does not say more; look at the server's disk, quota and log",
                        null);
            default -> new StoreUnavailable(what + status.text(), null);
        };
    }

    /** Fails as {@link #failure} says. SFTP has no code for a full disk, so this asks how much space is left. */
    <T> Mono<T> failedWrite(Answer answer, String attempt, String where) {
        if (!answer.is(Answer.Status.FAILURE) || !channel.has(Request.FREE_SPACE)) {
            return Mono.error(() -> failure(answer, attempt, where));
        }
        return channel.ask(Request.freeSpace(path))
                .flatMap(space -> Mono.error(
                        space instanceof Answer.Extended numbers && isFull(numbers.bytes())
                                ? new StoreFull(
                                        attempt + " " + server + where
                                                + ": no space is left on the server's disk\nHINT: make room there",
                                        null)
                                : failure(answer, attempt, where)));
    }

    /** Empty if the server does not tell it. */
    Mono<DiskSpace> space() {
        return !channel.has(Request.FREE_SPACE)
                ? Mono.empty()
                : channel.ask(Request.freeSpace(path))
                        .ofType(Answer.Extended.class)
                        .map(numbers -> numbers.bytes().asLongBuffer())
                        .filter(field -> field.remaining() >= 8)
                        .map(field -> new DiskSpace(field.get(4) * field.get(1), field.get(2) * field.get(1)))
                        .filter(space -> space.freeBytes() >= 0 && space.totalBytes() > 0);
    }

    /** The numbers are those of statvfs(3), with eight bytes each. Some file systems refuse to write before their last block is used. */
    private static boolean isFull(ByteBuffer numbers) {
        if (numbers.remaining() < 8 * Long.BYTES) {
            return false;
        }
        var field = numbers.asLongBuffer();
        boolean noBlocks = field.get(2) > 0 && (double) field.get(4) * field.get(1) < 1 << 20;
        return noBlocks || field.get(5) > 0 && field.get(7) == 0;
    }
}
