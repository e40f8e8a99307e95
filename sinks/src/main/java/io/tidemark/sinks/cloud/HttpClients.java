package io.tidemark.sinks.cloud;

import java.net.http.HttpClient;
import java.util.Collections;
import java.util.Set;
import java.util.WeakHashMap;

/** The clients that some connections have made. Closing this ends their threads and sockets. Any thread may use it. */
public final class HttpClients implements AutoCloseable {
    /** Each renewal of a token may make a client, which Java ends when it is no longer used. */
    private final Set<HttpClient> open = Collections.newSetFromMap(new WeakHashMap<>());

    synchronized Http add(Http http) {
        open.add(http.client());
        return http;
    }

    @Override
    public synchronized void close() {
        try {
            for (HttpClient client : open) {
                HttpClient.class.getMethod("shutdownNow").invoke(client);
            }
        } catch (ReflectiveOperationException beforeJava21) {
            // There, a client ends only when it is collected.
        }
        open.clear();
    }
}
