package io.tidemark.pipeline.repository.catalog.log;

import io.tidemark.crypto.postgres.WalSegmentName;
import io.tidemark.sinks.ObjectName;
import io.tidemark.sinks.StoredObject;
import java.util.LinkedHashMap;
import java.util.Map;
import reactor.core.publisher.Mono;

/**
 * Caches the index and the listings of WAL directories for one system. The plan of a restore searches the same
 * directories of segments several times. Thread-safe.
 */
final class IndexMemory {
    /** Asks the store each time. */
    static final IndexMemory NONE = new IndexMemory(0);

    /** Segments are searched in order, so only the last directories are needed again. */
    static final int MOST_DIRECTORIES = 8;

    final Latest<LogIndex.Contents> contents;
    final Latest<Map<WalSegmentName, IndexLine>> lines;
    final Latest<Map<ObjectName, StoredObject>> listings;

    IndexMemory() {
        this(MOST_DIRECTORIES);
    }

    private IndexMemory(int most) {
        this.contents = new Latest<>(most);
        this.lines = new Latest<>(most);
        this.listings = new Latest<>(most);
    }

    /** The last few answers of one kind. Callers must not change them. */
    static final class Latest<T> {
        private final Map<String, Mono<T>> answers = new LinkedHashMap<>();
        private final int most;

        Latest(int most) {
            this.most = most;
        }

        synchronized Mono<T> of(String question, Mono<T> asking) {
            if (most == 0) {
                return asking;
            }
            Mono<T> answer = answers.computeIfAbsent(question, first -> asking.cache());
            if (answers.size() > most) {
                answers.remove(answers.keySet().iterator().next());
            }
            return answer;
        }
    }
}
