package io.tidemark.pipeline.restore.dump;

import static io.tidemark.pipeline.restore.dump.SqlText.constant;
import static io.tidemark.pipeline.restore.dump.SqlText.quoted;

import io.tidemark.crypto.tde.keys.ProviderFile.Provider;
import io.tidemark.pipeline.json.Json;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** The statements that give a new database a principal key of pg_tde, before and after pg_restore runs. No dump has keys. Pure. */
record KeyStatements(List<String> before, List<String> after) {
    static final KeyStatements NONE = new KeyStatements(List.of(), List.of());

    private static final String OWN = "tidemark_load";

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
            return duringTheLoad(calls);
        }
        List<String> before = new ArrayList<>(List.of("CREATE EXTENSION pg_tde SCHEMA " + schema));
        calls.forEach(call -> before.add("SELECT " + call));
        return new KeyStatements(before, List.of());
    }

    /** pg_restore fails if the extension's schema exists already. So a trigger sets the key when pg_restore has created the extension. */
    private static KeyStatements duringTheLoad(List<String> calls) {
        String body =
                "BEGIN IF EXISTS (SELECT FROM pg_event_trigger_ddl_commands() WHERE object_identity = $n$pg_tde$n$) THEN "
                        + calls.stream().map(call -> "PERFORM " + call + "; ").collect(Collectors.joining())
                        + "END IF; END";
        String quote = "$f$";
        while (body.contains(quote)) {
            quote = "$f" + quote.substring(1);
        }
        return new KeyStatements(
                List.of(
                        "CREATE SCHEMA " + OWN,
                        "CREATE FUNCTION " + OWN + ".set_key() RETURNS event_trigger LANGUAGE plpgsql AS " + quote
                                + body + quote,
                        "CREATE EVENT TRIGGER " + OWN
                                + " ON ddl_command_end WHEN TAG IN ($$CREATE EXTENSION$$) EXECUTE FUNCTION " + OWN
                                + ".set_key()"),
                List.of("DROP EVENT TRIGGER " + OWN, "DROP FUNCTION " + OWN + ".set_key()", "DROP SCHEMA " + OWN));
    }
}
