package io.tidemark.sinks.upload;

import io.netty.buffer.ByteBuf;
import io.tidemark.sinks.DamagedObject;
import io.tidemark.sinks.ObjectBody;
import io.tidemark.sinks.ObjectName;
import io.tidemark.sinks.PutOutcome;
import io.tidemark.sinks.StoreUnsuitable;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.reactivestreams.Subscription;
import reactor.core.CoreSubscriber;
import reactor.core.Disposable;
import reactor.core.Disposables;
import reactor.core.publisher.Mono;
import reactor.core.publisher.MonoSink;
import reactor.util.context.Context;
import reactor.util.retry.Retry;

/**
 * Uploads one object, whose length is usually not known. It collects the bytes in parts. If the first part holds the whole
 * object, one request uploads it. Otherwise this becomes a multipart upload, with several parts on their way at once. It asks
 * for the memory of a part before it requests the bytes, so when memory is short, only the source waits.
 *
 * <p>Each event (bytes, answers, memory, cancel) runs as a step. Steps run one after the other and never block.
 */
public final class Upload<R> implements CoreSubscriber<ByteBuf> {

    /** When an upload fails, all its running parts fail. Reactor would log every error except the first. */
    private static final Context ONLY_THE_FIRST_ERROR =
            Context.of("reactor.onErrorDropped.local", (Consumer<Throwable>) later -> {});

    private final UploadRequests<R> requests;
    private final Object object;
    private final PartPlan plan;
    private final PartMemory memory;
    private final Supplier<Retry> retry;
    private final MonoSink<PutOutcome> sink;
    private final Context context;
    private final Serial steps = new Serial();
    private final Disposable.Composite running = Disposables.composite();

    // Only steps use the fields below.
    private @Nullable Subscription source;
    private @Nullable Part current;
    private @Nullable ByteBuf rest;
    private @Nullable Mono<String> upload;
    private final TreeMap<Integer, R> done = new TreeMap<>();
    private final List<Part> sent = new ArrayList<>();
    private int number;
    private long received;
    private long offset;
    private State state = State.READING;
    private Needed needed = Needed.NONE;

    private enum State {
        READING,
        /** The body has been read completely, but parts are still on their way. */
        READ,
        /** The last request is on its way: the one for the whole object, or the completion. */
        FINISHING,
        ENDED
    }

    /** Whether another part is needed, but must wait because too many are on their way. */
    private enum Needed {
        NONE,
        PART
    }

    /** The object to upload. */
    public record Object(ObjectName name, ObjectBody body, Form form) {}

    /** Whether an object goes up in one request or in parts. */
    public enum Form {
        /** One request, if a single part holds the whole object. */
        WHOLE_IF_SHORT,
        /** Always a multipart upload. */
        IN_PARTS
    }

    private Upload(
            UploadRequests<R> requests,
            Object object,
            PartPlan plan,
            PartMemory memory,
            Supplier<Retry> retry,
            MonoSink<PutOutcome> sink) {
        this.requests = requests;
        this.object = object;
        this.plan = plan;
        this.memory = memory;
        this.retry = retry;
        this.sink = sink;
        this.context = Context.of(sink.contextView());
    }

    /** Returns one outcome once the store has answered. After an error or a cancel, the uploaded parts are deleted. */
    public static <R> Mono<PutOutcome> of(
            UploadRequests<R> requests, Object object, PartPlan plan, PartMemory memory, Supplier<Retry> retry) {
        return Mono.create(sink -> {
            Upload<R> put = new Upload<>(requests, object, plan, memory, retry, sink);
            var unused = sink.onCancel(() -> put.steps.execute(put::cancel));
            put.steps.execute(put::requestPart);
        });
    }

    @Override
    public Context currentContext() {
        return context;
    }

    @Override
    public void onSubscribe(Subscription subscription) {
        steps.execute(() -> {
            if (state == State.ENDED) {
                subscription.cancel();
            } else {
                source = subscription;
                subscription.request(1);
            }
        });
    }

    @Override
    public void onNext(ByteBuf buffer) {
        steps.execute(() -> receive(buffer));
    }

    @Override
    public void onComplete() {
        steps.execute(this::read);
    }

    @Override
    public void onError(Throwable error) {
        steps.execute(() -> fail(error));
    }

    private void requestPart() {
        if (sent.size() >= requests.mostInFlight()) {
            needed = Needed.PART;
            return;
        }
        needed = Needed.NONE;
        memory.request(capacity(), part -> steps.execute(() -> useMemory(part)));
    }

    private int capacity() {
        int whole = plan.bytesOf(Math.min(number + 1, PartPlan.MOST_PARTS));
        long left = object.body().sizeBytes().isPresent()
                ? object.body().sizeBytes().getAsLong() - received
                : Long.MAX_VALUE;
        // If the length is known, the last part need not be longer than what is left. {@code rest} counts as received
        // already.
        long rests = rest == null ? 0 : rest.readableBytes();
        return (int) Math.max(1, Math.min(whole, left == Long.MAX_VALUE ? left : left + rests));
    }

    private void useMemory(Part part) {
        if (state == State.ENDED) {
            part.release();
            return;
        }
        current = part;
        ByteBuf held = rest;
        if (held != null) {
            rest = null;
            fill(part, held);
        } else {
            object.body().bytes().subscribe(this);
        }
    }

    private void receive(ByteBuf buffer) {
        Part part = current;
        if (state != State.READING) {
            buffer.release();
            return;
        }
        if (part == null) {
            buffer.release();
            fail(new IllegalStateException("the body delivered bytes that were not requested"));
            return;
        }
        received += buffer.readableBytes();
        long said = object.body().sizeBytes().orElse(Long.MAX_VALUE);
        if (received > said) {
            buffer.release();
            fail(otherLength(said));
            return;
        }
        fill(part, buffer);
    }

    /** @param buffer is released here, now or after its rest has been copied */
    private void fill(Part part, ByteBuf buffer) {
        part.append(buffer);
        if (buffer.isReadable()) {
            rest = buffer;
            current = null;
            send(part, /* last= */ false);
            if (state != State.ENDED) {
                requestPart();
            }
            return;
        }
        buffer.release();
        if (state == State.READ) {
            finish();
        } else if (source != null) {
            // Even if the part is full: only the next bytes, or the end, show whether it is the last one.
            source.request(1);
        }
    }

    private void read() {
        if (state != State.READING) {
            return;
        }
        long said = object.body().sizeBytes().orElse(received);
        if (received != said) {
            fail(otherLength(said));
            return;
        }
        state = State.READ;
        source = null;
        if (rest == null && current != null) {
            finish();
        }
    }

    /** Uploads the last part, after all bytes have been copied into parts. */
    private void finish() {
        Part last = current;
        current = null;
        if (last == null) {
            return;
        }
        if (number == 0 && object.form() == Form.WHOLE_IF_SHORT) {
            state = State.FINISHING;
            sent.add(last);
            run(requests.whole(last), outcome -> {
                last.release();
                sent.remove(last);
                end(outcome);
            });
            return;
        }
        if (last.size() > 0) {
            send(last, /* last= */ true);
        } else {
            last.release();
        }
        complete();
    }

    private void send(Part part, boolean last) {
        int mine = ++number;
        sent.add(part);
        if (mine > PartPlan.MOST_PARTS) {
            fail(new StoreUnsuitable(
                    "put " + object.name() + ": it is longer than the " + plan.largestObject()
                            + " bytes that an object can have in 10 000 parts of this size"
                            + "\nHINT: a larger part-size of the repository allows longer ones",
                    null));
            return;
        }
        Mono<String> begun = upload;
        if (begun == null) {
            begun = requests.begin().retryWhen(retry.get()).cache();
            upload = begun;
        }
        UploadRequests.Position position = new UploadRequests.Position(mine, offset, last);
        offset += part.size();
        Mono<R> request = requests.part(begun, part, position);
        run(begun.then(request.retryWhen(retry.get())), completed -> uploaded(mine, part, completed));
    }

    /** Sends a request, and runs a step with its answer. */
    private <T> void run(Mono<T> request, Consumer<T> step) {
        running.add(request.subscribe(
                answer -> steps.execute(() -> step.accept(answer)), this::onError, null, ONLY_THE_FIRST_ERROR));
    }

    private void uploaded(int mine, Part part, R completed) {
        if (state == State.ENDED) {
            return;
        }
        part.release();
        sent.remove(part);
        done.put(mine, completed);
        if (needed == Needed.PART) {
            requestPart();
        }
        complete();
    }

    private void complete() {
        Mono<String> begun = upload;
        if (state != State.READ || current != null || rest != null || !sent.isEmpty() || begun == null) {
            return;
        }
        state = State.FINISHING;
        List<R> parts = List.copyOf(done.values());
        run(begun.flatMap(id -> requests.complete(id, parts)), this::end);
    }

    private void end(PutOutcome outcome) {
        if (state != State.ENDED) {
            state = State.ENDED;
            sink.success(outcome);
        }
    }

    private void fail(Throwable error) {
        if (state == State.ENDED) {
            return;
        }
        var unused = drop(error).subscribe(ignored -> {}, aborting -> sink.error(error), () -> sink.error(error));
    }

    private void cancel() {
        if (state != State.ENDED) {
            var unused = drop(null).subscribe(ignored -> {}, ignored -> {});
        }
    }

    /**
     * Releases all resources. Completes after the store has deleted the parts, or has failed to.
     *
     * @param why null for a cancel
     */
    private Mono<Void> drop(@Nullable Throwable why) {
        State before = state;
        state = State.ENDED;
        if (source != null) {
            source.cancel();
            source = null;
        }
        if (rest != null) {
            rest.release();
            rest = null;
        }
        if (current != null) {
            current.release();
            current = null;
        }
        running.dispose();
        sent.forEach(Part::abandon);
        sent.clear();
        Mono<String> begun = upload;
        if (begun == null) {
            return Mono.empty();
        }
        return begun.flatMap(id -> before == State.FINISHING ? requests.abortCompleting(id, why) : requests.abort(id))
                .onErrorComplete();
    }

    private DamagedObject otherLength(long said) {
        return new DamagedObject(
                "put " + object.name() + ": the body has " + received + " bytes, but announced " + said, null);
    }
}
