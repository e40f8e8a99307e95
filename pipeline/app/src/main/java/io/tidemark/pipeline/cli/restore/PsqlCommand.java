package io.tidemark.pipeline.cli.restore;

import io.tidemark.pipeline.base.config.ClusterSettings;
import io.tidemark.pipeline.base.host.ShellWord;
import io.tidemark.pipeline.postgres.PostmasterPid;
import io.tidemark.pipeline.postgres.conninfo.Conninfo;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** Prints how psql reaches a database of production, for the commands that a person copies. */
final class PsqlCommand {
    /** These are secret, or meant only for Tidemark's own sessions. */
    private static final Set<String> LEFT_OUT = Set.of(
            "password",
            "sslpassword",
            "scram_client_key",
            "scram_server_key",
            "oauth_client_secret",
            "replication",
            "application_name",
            "fallback_application_name",
            "target_session_attrs");

    private PsqlCommand() {}

    /** Returns the option {@code -d} with the configured connection. Without one, it has the socket and the port of the running server. */
    static String connection(ClusterSettings cluster, String database) {
        return connection(words(cluster), database);
    }

    static Map<String, String> words(ClusterSettings cluster) {
        Map<String, String> words = new TreeMap<>(Conninfo.words(Objects.toString(cluster.connection(), "")));
        if (words.isEmpty()) {
            Optional.ofNullable(cluster.dataDirectory())
                    .flatMap(PostmasterPid::ifReadable)
                    .ifPresent(server -> words.putAll(Map.of("host", server.socketDirectory(), "port", server.port())));
        }
        return words;
    }

    static String connection(Map<String, String> configured, String database) {
        return "-d " + ShellWord.of(conninfo(configured, database));
    }

    /** Returns the connection string, without the quotes of the shell. */
    static String conninfo(Map<String, String> configured, String database) {
        Map<String, String> words = new TreeMap<>(configured);
        words.keySet().removeAll(LEFT_OUT);
        words.values().removeIf(String::isEmpty);
        // Of several hosts, only the primary can load a script.
        if (words.getOrDefault("host", words.getOrDefault("hostaddr", "")).contains(",")) {
            words.put("target_session_attrs", "primary");
        }
        words.put("dbname", database);
        return words.entrySet().stream()
                .map(word -> word.getKey() + "=" + quoted(word.getValue()))
                .collect(Collectors.joining(" "));
    }

    /** A backslash keeps the value readable within the quotes of the shell. */
    private static String quoted(String value) {
        return value.replaceAll("[\\s'\\\\]", "\\\\$0");
    }
}
