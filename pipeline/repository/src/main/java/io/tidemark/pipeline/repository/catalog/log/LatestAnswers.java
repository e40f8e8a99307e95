package io.tidemark.pipeline.repository.catalog.log;

import java.util.LinkedHashMap;
import java.util.Map;
import reactor.core.publisher.Mono;

/** The answers about the last few directories of segments. Callers must not change them. Thread-safe. */
final class LatestAnswers<T> {
    /** Segments are searched in order, so only the last directories are needed again. */
    private static final int MOST = 8;

    private final Map<String, Mono<T>> answers = new LinkedHashMap<>();

    synchronized Mono<T> of(String question, Mono<T> asking) {
        Mono<T> answer = answers.computeIfAbsent(question, first -> asking.cache());
        if (answers.size() > MOST) {
            answers.remove(answers.keySet().iterator().next());
        }
        return answer;
    }
}
