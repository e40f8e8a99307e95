package io.tidemark.pipeline.daemon.ahead;

import io.tidemark.pipeline.archive.request.Visibility;
import io.tidemark.pipeline.postgres.pgwal.ReadyFiles;
import io.tidemark.pipeline.repository.stage.FileStamp;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Deque;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CancellationException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;
import reactor.core.Disposable;
import reactor.core.Disposables;
import reactor.core.publisher.Mono;
import reactor.core.publisher.Sinks;
import reactor.core.scheduler.Scheduler;

/**
 * The files of one server on their way into the repositories, in PostgreSQL's order. Several of them are compressed and sealed
 * at a time. But no repository shows a file before the files in front of it: if the server were lost, recovery would end at the
 * first missing segment.
 *
 * <p>When PostgreSQL asks for a file that is stored already, it gets the answer at once. Inode, size and time have to show that
 * it is the same file. If archiving ahead fails, PostgreSQL is not told. Nothing more is archived ahead then until PostgreSQL
 * has asked for a file itself and got it stored.
 */
final class ArchiveLine implements Disposable {
    /**
     * PostgreSQL asks for a file as soon as it is ready. If it does not, it has another archive_command, which may come from a
     * file that {@link ServerStamp} does not know.
     */
    private static final long ASKED_LATELY_MILLIS = TimeUnit.SECONDS.toMillis(10);

    /** How many files may be stored or under way that PostgreSQL has not asked for yet. This limits the work after each file. */
    private static final int MOST_AHEAD = 128;

    private final Path dataDirectory;
    private final ReadyFiles ready;
    private final BiFunction<Path, Mono<Void>, Mono<Void>> archiver;
    private final int most;
    private final Scheduler files;
    private final TreeMap<String, Passage> passages = new TreeMap<>(ReadyFiles.ORDER);
    private final Disposable.Swap looking = Disposables.swap();
    /** Held while a file is begun, so that files ask for memory in their order. Otherwise later ones could take all of it. */
    private final Object beginning = new Object();

    /** The rest of the last listing, so that a backlog is listed and sorted once. Guarded by itself. */
    private final Deque<String> listed = new ArrayDeque<>();

    /** Set when a file has failed: the next listing begins with that file again. */
    private final AtomicBoolean listAgain = new AtomicBoolean();

    /** Until when files are archived ahead. PostgreSQL may have been told not to archive any more. */
    private long goesAheadUntil;

    /** How the server was when it last asked. Nothing is archived ahead for a server that has changed since. */
    private @Nullable ServerStamp asker;

    private boolean disposed;

    /** One file from the moment when it was begun until PostgreSQL has removed its {@code .ready} file. */
    private static final class Passage {
        private final String name;
        private final FileStamp stamp;
        private final Sinks.Empty<Void> end = Sinks.empty();
        private final Sinks.Empty<Void> visible = Sinks.empty();
        private final Disposable.Swap running = Disposables.swap();
        private State state = State.UNDER_WAY;

        private enum State {
            UNDER_WAY,
            STORED
        }

        Passage(String name, FileStamp stamp) {
            this.name = name;
            this.stamp = stamp;
        }

        boolean isUnderWay() {
            return state == State.UNDER_WAY;
        }
    }

    /**
     * @param archiver stores a file; its second argument completes when the files in front of it are stored
     * @param most how many files may be under way at a time
     */
    ArchiveLine(Path dataDirectory, BiFunction<Path, Mono<Void>, Mono<Void>> archiver, int most, Scheduler files) {
        this.dataDirectory = dataDirectory;
        this.ready = new ReadyFiles(dataDirectory);
        this.archiver = archiver;
        this.most = most;
        this.files = files;
    }

    /** Archives a file that the server itself asks for, and then archives ahead the files that are ready. */
    Mono<Void> pushAndGoOn(Path file) {
        return Mono.fromSupplier(() -> ServerStamp.of(dataDirectory))
                .subscribeOn(files)
                .flatMap(server -> push(file).doOnSuccess(stored -> goOn(server)));
    }

    /**
     * Completes when the file is durable in every required repository, which may have happened long ago. Fails with {@link
     * CancellationException} if this line is closed before.
     */
    Mono<Void> push(Path file) {
        return Mono.fromCallable(() ->
                        passage(String.valueOf(file.getFileName()), FileStamp.of(dataDirectory.resolve(file)), file))
                .subscribeOn(files)
                .flatMap(passage -> passage.end.asMono());
    }

    private void goOn(ServerStamp server) {
        synchronized (this) {
            asker = server;
            goesAheadUntil = files.now(TimeUnit.MILLISECONDS) + ASKED_LATELY_MILLIS;
        }
        lookAhead();
    }

    /** Returns the passage of this very file if there is one, and begins a new one otherwise. */
    private Passage passage(String name, FileStamp stamp, Path file) {
        synchronized (beginning) {
            return knownOrBegun(name, stamp, file);
        }
    }

    private Passage knownOrBegun(String name, FileStamp stamp, Path file) {
        Passage old;
        Passage begun;
        Mono<Void> turn;
        synchronized (this) {
            old = passages.get(name);
            if (old != null && old.stamp.equals(stamp)) {
                return old;
            }
            turn = afterThoseBefore(name);
            begun = new Passage(name, stamp);
            passages.put(name, begun);
        }
        if (old != null) {
            giveUp(old);
        }
        run(begun, file, turn);
        return begun;
    }

    private static void giveUp(Passage passage) {
        passage.running.dispose();
        var unused = passage.end.tryEmitError(new CancellationException(passage.name + " is archived again"));
    }

    private Mono<Void> afterThoseBefore(String name) {
        List<Mono<Void>> before = passages.headMap(name).values().stream()
                .filter(Passage::isUnderWay)
                .map(passage -> Mono.firstWithSignal(passage.end.asMono(), passage.visible.asMono()))
                .toList();
        return before.isEmpty() ? Mono.empty() : Mono.when(before);
    }

    private void run(Passage passage, Path file, Mono<Void> turn) {
        passage.running.update(archiver.apply(file, turn)
                .contextWrite(new Visibility(() -> {
                            var unused = passage.visible.tryEmitEmpty();
                        })
                        .asContext())
                .subscribe(nothing -> {}, failure -> ended(passage, failure), () -> ended(passage, null)));
    }

    private void ended(Passage passage, @Nullable Throwable failure) {
        synchronized (this) {
            if (failure == null) {
                passage.state = Passage.State.STORED;
            } else {
                passages.remove(passage.name, passage);
                goesAheadUntil = 0;
                listAgain.set(true);
            }
        }
        if (failure == null) {
            var unused = passage.end.tryEmitEmpty();
            lookAhead();
        } else {
            var unused = passage.end.tryEmitError(failure);
        }
    }

    /**
     * Begins to archive the files that are ready, as many as there is room for. Returns at once; may be called from any thread.
     */
    void lookAhead() {
        looking.update(files.schedule(this::begin));
    }

    private void begin() {
        synchronized (listed) {
            try {
                forgetNoted();
                boolean fresh = false;
                while (mayGoAhead(ServerStamp.of(dataDirectory))) {
                    if (listAgain.getAndSet(false) || (listed.isEmpty() && !fresh)) {
                        // The server is looked at again after the listing, so what is known of it is not older than any
                        // of these files.
                        list();
                        fresh = true;
                    } else if (!beginNext()) {
                        return;
                    }
                }
            } catch (IOException | RuntimeException notNow) {
                // PostgreSQL asks for each file itself, and gets the failure then.
                listAgain.set(true);
            }
        }
    }

    private void list() throws IOException {
        List<String> names = ready.names();
        forgetAllBut(Set.copyOf(names));
        listed.clear();
        listed.addAll(names);
    }

    /** Begins the next listed file that is not begun yet. Returns false if the listing was used up before. */
    private boolean beginNext() throws IOException {
        if (listed.isEmpty()) {
            return false;
        }
        for (String name = listed.poll(); name != null; name = listed.poll()) {
            if (!isBegun(name) && ready.has(name)) {
                Path file = Path.of("pg_wal", name);
                passage(name, FileStamp.of(dataDirectory.resolve(file)), file);
                break;
            }
        }
        return true;
    }

    private synchronized boolean isBegun(String name) {
        return passages.containsKey(name);
    }

    /** Forgets the first stored files, as far as PostgreSQL has taken note of them. It does so in their order. */
    private void forgetNoted() {
        for (Passage first = firstStored(); first != null && !ready.has(first.name); first = firstStored()) {
            synchronized (this) {
                passages.remove(first.name, first);
            }
        }
    }

    private synchronized @Nullable Passage firstStored() {
        return passages.values().stream()
                .filter(passage -> !passage.isUnderWay())
                .findFirst()
                .orElse(null);
    }

    private synchronized boolean mayGoAhead(ServerStamp server) {
        return server.equals(asker)
                && goesAheadUntil > files.now(TimeUnit.MILLISECONDS)
                && !disposed
                && passages.size() < Math.max(MOST_AHEAD, most)
                && underWay() < most;
    }

    /** Forgets the stored files that PostgreSQL no longer lists, since it has taken note of them. */
    private synchronized void forgetAllBut(Collection<String> names) {
        passages.values().removeIf(passage -> !passage.isUnderWay() && !names.contains(passage.name));
    }

    private long underWay() {
        return passages.values().stream().filter(Passage::isUnderWay).count();
    }

    ReadyFiles ready() {
        return ready;
    }

    /** Cancels the files that are under way. No repository shows anything of them, and PostgreSQL asks for them again. */
    @Override
    public void dispose() {
        List<Passage> left;
        synchronized (this) {
            disposed = true;
            left = passages.values().stream().filter(Passage::isUnderWay).toList();
            passages.clear();
        }
        looking.dispose();
        left.forEach(ArchiveLine::giveUp);
    }

    @Override
    public synchronized boolean isDisposed() {
        return disposed;
    }
}
