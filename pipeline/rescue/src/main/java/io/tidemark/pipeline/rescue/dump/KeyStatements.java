package io.tidemark.pipeline.rescue.dump;

import static io.tidemark.pipeline.postgres.SqlText.constant;
import static io.tidemark.pipeline.postgres.SqlText.quoted;

import io.tidemark.crypto.tde.keys.ProviderFile.Provider;
import io.tidemark.pipeline.repository.json.Json;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;

/** The statements that give a new database a principal key of pg_tde, before and after pg_restore runs. No dump has keys. Pure. */
record KeyStatements(List<String> before, List<String> after) {
    static final KeyStatements NONE = new KeyStatements(List.of(), List.of());

    /** @param schema of the extension */
    static KeyStatements of(String schema, String key, Provider provider) {
        String prefix = quoted(schema) + ".pg_tde_";
        String name = constant(provider.name());
        List<String> calls = new ArrayList<>();
        if (provider.id() > 0) {
            calls.add(prefix + "add_database_key_provider("
                    + constant(provider.options().type().toString()) + ", " + name + ", "
                    + constant(Json.of(new TreeMap<>(provider.options().fields()))) + ")");
        }
        calls.add(prefix + "set_key_using_" + (provider.id() > 0 ? "database" : "global") + "_key_provider("
                + constant(key) + ", " + name + ")");
        if (!schema.equals("public") && !schema.equals("pg_catalog")) {
            // pg_restore fails if the extension's schema exists already. So the default key serves for the load.
            return new KeyStatements(
                    List.of(), calls.stream().map(call -> "SELECT " + call).toList());
        }
        List<String> before = new ArrayList<>(List.of("CREATE EXTENSION pg_tde SCHEMA " + schema));
        calls.forEach(call -> before.add("SELECT " + call));
        return new KeyStatements(before, List.of());
    }
}
