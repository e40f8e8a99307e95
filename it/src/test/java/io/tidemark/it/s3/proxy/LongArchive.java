package io.tidemark.it.s3.proxy;

import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Base64;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Lets the listings of a MinIO bucket show further objects, which come before the real ones of their directory. A page of them takes 150 ms. */
public final class LongArchive implements Gate {
    private static final Duration EACH_PAGE = Duration.ofMillis(150);
    private static final int PAGE = 1000;

    private final String directory;
    private final NavigableSet<String> keys;
    private final AtomicInteger listed = new AtomicInteger();

    /** @param directory the keys are in it, and only listings of it or of its parts show them */
    public LongArchive(String directory, Collection<String> keys) {
        this.directory = directory;
        this.keys = new TreeSet<>(keys);
    }

    /** Returns how many of the further objects the listings have shown so far. */
    public int listed() {
        return listed.get();
    }

    @Override
    public @Nullable String listing(HttpHead request) {
        Map<String, String> query = new HashMap<>();
        for (String pair : request.query().split("&", -1)) {
            String[] parts = pair.split("=", 2);
            query.put(parts[0], URLDecoder.decode(parts[parts.length - 1], StandardCharsets.UTF_8));
        }
        String prefix = query.getOrDefault("prefix", "");
        if (!query.containsKey("list-type") || !prefix.startsWith(directory)) {
            return null;
        }
        // MinIO's token is the last key in Base64, so the server itself continues after the last page.
        String after = query.containsKey("continuation-token")
                ? new String(Base64.getDecoder().decode(query.get("continuation-token")), StandardCharsets.UTF_8)
                : query.getOrDefault("start-after", "");
        List<String> page = keys.tailSet(after, false).stream()
                .filter(key -> key.startsWith(prefix))
                .limit(Math.min(PAGE, Integer.parseInt(query.getOrDefault("max-keys", "" + PAGE))))
                .toList();
        if (page.isEmpty()) {
            return null;
        }
        listed.addAndGet(page.size());
        LockSupport.parkNanos(EACH_PAGE.toNanos());
        return "<ListBucketResult><IsTruncated>true</IsTruncated><NextContinuationToken>"
                + Base64.getEncoder().encodeToString(page.get(page.size() - 1).getBytes(StandardCharsets.UTF_8))
                + "</NextContinuationToken>"
                + page.stream()
                        .map(key ->
                                "<Contents><Key>" + key + "</Key><LastModified>2026-01-01T00:00:00.000Z</LastModified>"
                                        + "<ETag>\"0\"</ETag><Size>1000</Size></Contents>")
                        .collect(Collectors.joining())
                + "</ListBucketResult>";
    }

    @Override
    public Verdict on(HttpHead request) {
        return OPEN.on(request);
    }

    @Override
    public @Nullable Refusal onMissing(HttpHead request) {
        return null;
    }
}
