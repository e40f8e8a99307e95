package io.tidemark.pipeline.repository.catalog.damage;

import static io.tidemark.pipeline.base.control.Await.await;
import static io.tidemark.pipeline.base.control.Await.awaitList;
import static io.tidemark.pipeline.base.control.Await.awaitOptional;
import static java.util.Objects.requireNonNull;

import io.tidemark.pipeline.base.failure.Busy;
import io.tidemark.pipeline.repository.catalog.layout.CatalogName;
import io.tidemark.pipeline.repository.catalog.layout.ObjectNames;
import io.tidemark.pipeline.repository.catalog.layout.ProofName;
import io.tidemark.pipeline.repository.catalog.layout.SystemIdentifier;
import io.tidemark.pipeline.repository.catalog.sealed.SealedObjects;
import io.tidemark.pipeline.repository.catalog.sealed.SmallDocuments;
import io.tidemark.pipeline.repository.catalog.sealed.Unreadable;
import io.tidemark.pipeline.repository.catalog.text.JsonFields;
import io.tidemark.pipeline.repository.catalog.text.JsonLines;
import io.tidemark.pipeline.repository.catalog.text.UtcTime;
import io.tidemark.sinks.ObjectName;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import reactor.core.publisher.Flux;

/**
 * When {@code verify} last read each object of one system: the content of {@code verified/<n>}. It decides only what a run with a time
 * limit reads first, and shows WAL that has vanished from the end of the archive. So a list that is lost or does not open does no harm.
 */
public record VerifiedTimes(SealedObjects objects, SystemIdentifier system) {
    /** A pack takes about fifty bytes, so this is enough for 80 TB. */
    private static final int MAX_BYTES = 64 << 20;

    private static final int NAMES_IN_LINE = 1000;
    private static final int MOST_TRIES = 10;

    /** Returns the times by the names of the objects. A stretch of WAL has the name of its last segment. */
    public Map<String, Instant> read() {
        return read(awaitList(lists()));
    }

    private Flux<ProofName.Verified> lists() {
        return objects.names(ProofName.Verified.prefix(system))
                .mapNotNull(name -> ObjectNames.parse(name).orElse(null))
                .ofType(ProofName.Verified.class);
    }

    private Map<String, Instant> read(List<ProofName.Verified> lists) {
        return lists.isEmpty()
                ? new HashMap<>()
                : awaitOptional(objects.smallFile(lists.get(lists.size() - 1).objectName(), MAX_BYTES, facts -> {})
                                .map(this::parse)
                                .onErrorComplete(why ->
                                        Unreadable.isAboutOneObject(why) || why instanceof IllegalArgumentException))
                        .orElseGet(HashMap::new);
    }

    private Map<String, Instant> parse(ByteBuffer text) {
        Map<String, Instant> times = new HashMap<>();
        StandardCharsets.UTF_8.decode(text).toString().lines().forEach(line -> {
            JsonFields fields = JsonFields.parse("line", StandardCharsets.UTF_8.encode(line));
            fields.whole("format", 1, 1);
            Instant time = fields.time("verified");
            fields.texts("objects", name -> system + "/" + name).forEach(name -> times.put(name, time));
        });
        return times;
    }

    /**
     * Stores a new list. If another run has stored one meanwhile, the two are joined.
     *
     * @param needed which names of the earlier list stay in it
     */
    public void add(Collection<String> verified, Instant time, Predicate<String> needed) {
        for (int tries = 0; tries < MOST_TRIES; tries++) {
            List<ProofName.Verified> lists = awaitList(lists());
            Map<String, Instant> times = read(lists);
            times.keySet().removeIf(needed.negate());
            verified.forEach(name -> times.put(name, time));
            int number = lists.isEmpty() ? 1 : lists.get(lists.size() - 1).number() + 1;
            if (await(SmallDocuments.put(
                    objects, new ProofName.Verified(system, number).objectName(), "verified", text(times), time))) {
                return;
            }
        }
        throw new Busy("other runs of verify are storing their lists right now");
    }

    /** Returns the lists that newer ones have replaced. One of them is left out, because another run may be reading it. */
    public Flux<ObjectName> outdated() {
        return lists().skipLast(2).map(CatalogName::objectName);
    }

    private byte[] text(Map<String, Instant> times) {
        ByteArrayOutputStream text = new ByteArrayOutputStream();
        Map<Instant, List<String>> byTime = times.keySet().stream()
                .sorted()
                .collect(Collectors.groupingBy(
                        name -> requireNonNull(times.get(name)), TreeMap::new, Collectors.toList()));
        int prefix = system.toString().length() + 1;
        byTime.forEach((time, names) -> {
            for (int from = 0; from < names.size(); from += NAMES_IN_LINE) {
                List<String> some = names.subList(from, Math.min(names.size(), from + NAMES_IN_LINE));
                text.writeBytes(JsonLines.line(out -> {
                    out.name("format")
                            .value(1)
                            .name("verified")
                            .value(UtcTime.format(time))
                            .name("objects")
                            .beginArray();
                    for (String name : some) {
                        out.value(name.substring(prefix));
                    }
                    out.endArray();
                }));
            }
        });
        return text.toByteArray();
    }
}
