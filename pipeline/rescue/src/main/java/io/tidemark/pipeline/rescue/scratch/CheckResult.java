package io.tidemark.pipeline.rescue.scratch;

import java.util.List;

/**
 * The result of one check of a scratch server.
 *
 * @param name says which check it is, and contains nothing from the tables
 * @param findings what the check returned, or what is wrong. They may contain values from the tables
 */
public record CheckResult(String name, String database, boolean passed, List<String> findings) {
    public CheckResult {
        findings = List.copyOf(findings);
    }
}
