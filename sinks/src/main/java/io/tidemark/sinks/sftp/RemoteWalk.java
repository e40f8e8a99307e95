package io.tidemark.sinks.sftp;

import static io.tidemark.sinks.SideBySide.sideBySideInOrder;

import io.tidemark.sinks.AccessRefused;
import io.tidemark.sinks.DamagedObject;
import io.tidemark.sinks.ObjectName;
import io.tidemark.sinks.StoreUnavailable;
import io.tidemark.sinks.StoredObject;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Predicate;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * Lists the objects below a root in the order of their names' bytes. A directory is sorted as its name followed by a slash. A directory of
 * any size needs memory for one page: it is read again for each page, and only the smallest names after the last page are kept. Files whose
 * names cannot be part of an object name are skipped.
 */
record RemoteWalk(RemoteRoot root, int pageEntries) {

    /** How many neighbouring directories are read at once. */
    private static final int DIRECTORIES_AT_ONCE = 8;
    /** OpenSSH answers each request with up to 100 entries. */
    private static final int FIRST_READS = 4;

    private static final int MOST_READS = 64;

    /** Returns the objects whose names begin with {@code prefix} and come after {@code after}. */
    Flux<StoredObject> objects(String prefix, String after) {
        String directory = RemoteRoot.parent(prefix);
        return root.attributes(directory)
                .filter(found -> !found.isFile())
                .doOnNext(found -> root.requireDirectory(directory, found))
                .flatMapMany(found -> below(directory.isEmpty() ? "" : directory + "/", prefix, after))
                // If the disk has gone away during the walk, the tree seems to end here.
                .concatWith(root.requirePresent().then(Mono.empty()));
    }

    /** @param directory empty, or with a slash at its end */
    private Flux<StoredObject> below(String directory, String prefix, String after) {
        Predicate<String> wanted = name ->
                name.startsWith(prefix) && (name.compareTo(after) > 0 || name.endsWith("/") && after.startsWith(name));
        // An error travels as a value, so that it keeps its place in the order and a second one is not reported.
        return entries(directory, wanted, "")
                .transform(sideBySideInOrder(
                        entry -> Flux.defer(() -> visit(entry, prefix, after))
                                .materialize()
                                .filter(signal -> !signal.isOnComplete()),
                        DIRECTORIES_AT_ONCE))
                .dematerialize();
    }

    private Flux<StoredObject> visit(Answer.Entry entry, String prefix, String after) {
        Answer.Attributes found = entry.attributes();
        if (found.isDirectory()) {
            return below(entry.name(), prefix, after);
        }
        if (!found.isFile()) {
            throw new DamagedObject(
                    "list " + root.server() + root.file(entry.name())
                            + ": neither a file nor a directory\nHINT: links in a repository are not followed; remove it",
                    null);
        }
        return Flux.just(new StoredObject(ObjectName.of(entry.name()), found.size(), found.modified()));
    }

    /**
     * Returns the entries of one directory after {@code behind}, sorted. Their names are relative to the root, and those of directories end
     * with a slash.
     */
    Flux<Answer.Entry> entries(String directory, Predicate<String> wanted, String behind) {
        String path = root.file(directory);
        TreeMap<String, Answer.Entry> page = new TreeMap<>();
        Consumer<Answer.Entry> consider = entry -> {
            String name = directory + entry.name() + (entry.attributes().isDirectory() ? "/" : "");
            if (ObjectName.isPart(entry.name()) && name.compareTo(behind) > 0 && wanted.test(name)) {
                page.put(name, new Answer.Entry(name, entry.attributes()));
                if (page.size() > pageEntries) {
                    page.pollLastEntry();
                }
            }
        };
        return readAll(path, consider).thenMany(Flux.defer(() -> {
            if (page.size() < pageEntries) {
                return Flux.fromIterable(page.values());
            }
            String last = page.lastKey();
            return Flux.<Answer.Entry>generate(sink -> {
                        if (page.isEmpty()) {
                            sink.complete();
                        } else {
                            sink.next(page.pollFirstEntry().getValue());
                        }
                    })
                    .concatWith(Flux.defer(() -> entries(directory, wanted, last)));
        }));
    }

    /**
     * OpenSSH answers a failed read of a directory as it does its end, and SFTP has no count of the names. So each directory is read twice, and
     * a name counts if either reading has it. Most servers list "." even in an empty directory. On those, a directory without any name has ended
     * too early.
     */
    private Mono<Void> readAll(String path, Consumer<Answer.Entry> consider) {
        AtomicBoolean hasNames = new AtomicBoolean();
        return readIfThere(path, consider.andThen(entry -> hasNames.set(true)))
                .then(Mono.defer(() -> hasNames.get() ? readIfThere(path, consider) : requireEmpty(path)));
    }

    /** The directory may be gone. Otherwise its parent, which cannot be empty, shows whether this server lists ".". */
    private Mono<Void> requireEmpty(String path) {
        AtomicBoolean hasNames = new AtomicBoolean();
        AtomicBoolean hasDot = new AtomicBoolean();
        return root.channel()
                .ask(Request.lstat(path + "/."))
                .filter(answer -> !answer.is(Answer.Status.NO_SUCH_FILE))
                .delayUntil(there -> readIfThere(path + "/..", entry -> {
                    hasNames.set(true);
                    hasDot.compareAndSet(false, entry.name().equals("."));
                }))
                // The user need not be allowed to list the directory above the root.
                .onErrorComplete(AccessRefused.class)
                .filter(there -> hasDot.get() || !hasNames.get())
                .flatMap(there -> Mono.error(endedEarly(path)));
    }

    private StoreUnavailable endedEarly(String path) {
        return new StoreUnavailable(
                "list " + root.server() + path + ": the server has reported the end of the directory too early", null);
    }

    private Mono<Void> readIfThere(String path, Consumer<Answer.Entry> consider) {
        return RemoteFile.reading(
                        root.channel(),
                        Request.openDirectory(path),
                        opened -> opened.is(Answer.Status.NO_SUCH_FILE)
                                ? root.requirePresent()
                                : read(
                                        root.expect(Answer.Handle.class, opened, "list", path),
                                        path,
                                        FIRST_READS,
                                        consider))
                .then();
    }

    private Mono<Void> read(Answer.Handle directory, String path, int reads, Consumer<Answer.Entry> consider) {
        List<Request> requests = new ArrayList<>();
        for (int i = 0; i < reads; i++) {
            requests.add(Request.readDirectory(directory));
        }
        // OpenSSH silently leaves out the entries that it cannot examine. A directory that may not be searched would
        // seem empty.
        requests.add(Request.lstat(path + "/."));
        return root.channel().askAll(requests).flatMap(answers -> {
            if (!answers.get(reads).is(Answer.Status.NO_SUCH_FILE)) {
                root.expect(Answer.Attributes.class, answers.get(reads), "list", path);
            }
            boolean ended = false;
            for (Answer answer : answers.subList(0, reads)) {
                if (answer.is(Answer.Status.END)) {
                    ended = true;
                } else if (ended && answer instanceof Answer.Names) {
                    throw endedEarly(path);
                } else {
                    root.expect(Answer.Names.class, answer, "list", path)
                            .entries()
                            .forEach(consider);
                }
            }
            return ended ? Mono.empty() : read(directory, path, Math.min(MOST_READS, reads * 4), consider);
        });
    }
}
