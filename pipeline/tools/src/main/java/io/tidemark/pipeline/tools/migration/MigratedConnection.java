package io.tidemark.pipeline.tools.migration;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Builds a libpq connection string from single settings. */
final class MigratedConnection {
    private MigratedConnection() {}

    /**
     * @param words values by keyword, in the order in which they are written; empty ones are left out, so that libpq uses its
     *     default
     */
    static void set(String cluster, Map<String, Optional<ToolSetting>> words, TranslationTarget target) {
        List<String> text = new ArrayList<>();
        ToolSetting first = null;
        for (Map.Entry<String, Optional<ToolSetting>> word : words.entrySet()) {
            ToolSetting written = word.getValue().orElse(null);
            if (written != null) {
                first = first == null ? written : first;
                text.add(word.getKey() + "=" + quoted(written.value()));
            }
        }
        if (first != null) {
            if (words.getOrDefault("dbname", Optional.empty()).isEmpty()) {
                text.add("dbname=postgres");
            }
            tls(cluster, words, target).ifPresent(text::add);
            String key = "cluster." + cluster + ".connection";
            boolean isFirst = !target.draft().has(key);
            if (target.set(key, first, String.join(" ", text)) && isFirst) {
                words.values().forEach(word -> word.ifPresent(target::used));
            }
        }
    }

    /**
     * Without sslmode, libpq tries TLS and checks nothing, while Tidemark insists on a certificate that it can verify. Returns
     * libpq's mode for a connection that stays on this host, and adds a remark for any other one.
     */
    private static Optional<String> tls(
            String cluster, Map<String, Optional<ToolSetting>> words, TranslationTarget target) {
        Optional<ToolSetting> host = words.getOrDefault("hostaddr", Optional.empty())
                .or(() -> words.getOrDefault("host", Optional.empty()))
                .filter(one -> !one.value().matches("([/@].*)?"));
        if (host.isEmpty() || words.getOrDefault("sslmode", Optional.empty()).isPresent()) {
            return Optional.empty();
        }
        if (host.get().value().matches("localhost|127\\.0\\.0\\.1|::1")) {
            return Optional.of("sslmode=prefer");
        }
        target.remark(
                host.get(),
                "connects over TCP without checking the server's certificate, but Tidemark checks it: add sslrootcert=FILE to cluster."
                        + cluster + ".connection, or sslmode=prefer to connect as before");
        return Optional.empty();
    }

    /** Quotes a value for libpq: values with blanks need quotes, and quotes and backslashes need a backslash. */
    static String quoted(String value) {
        boolean plain = !value.isEmpty() && value.chars().noneMatch(c -> c <= ' ' || c == '\'' || c == '\\');
        return plain ? value : "'" + value.replace("\\", "\\\\").replace("'", "\\'") + "'";
    }
}
