package io.tidemark.pipeline.check.replication;

import static io.tidemark.pipeline.base.control.Await.await;

import io.tidemark.pipeline.check.probe.Probe;
import io.tidemark.pipeline.check.probe.ProbeReport;
import io.tidemark.pipeline.check.probe.ServerState;
import io.tidemark.pipeline.check.server.ServerAccess;
import io.tidemark.pipeline.postgres.QueryResult;
import io.tidemark.pipeline.postgres.SessionMode;
import reactor.core.publisher.Mono;

/**
 * Warns if {@code postgresql.auto.conf} hides the delay, the primary or the slot that another file gives a standby. A restore may have
 * written that line. The probe says nothing if there is no such line.
 */
public record HiddenSettingsProbe(ServerAccess access, Mono<ServerState> server) implements Probe {
    public static final String NAME = "hidden settings";

    private static final String CONNECTION = "primary_conninfo";

    private static final String THREE = "name IN ('recovery_min_apply_delay', 'primary_conninfo', 'primary_slot_name')";

    /** A role without pg_read_all_settings does not see the file that a value comes from. */
    private static final String ACCESS = """
            SELECT pg_catalog.has_table_privilege('pg_catalog.pg_file_settings', 'SELECT')
                   AND pg_catalog.has_function_privilege('pg_catalog.pg_show_all_file_settings()', 'EXECUTE') AS readable,
                   pg_catalog.quote_ident(current_user) AS role,
                   EXISTS (SELECT FROM pg_catalog.pg_settings
                           WHERE source = 'configuration file' AND coalesce(sourcefile ~ '/postgresql[.]auto[.]conf$', true)
                             AND %s) AS overridden""".replace("%s", THREE);

    /** Of the lines for one setting, the last one counts. */
    private static final String HIDDEN = """
            WITH lines AS (SELECT seqno, pg_catalog.lower(name) AS name, setting, sourcefile || ':' || sourceline AS place,
                                  sourcefile ~ '/postgresql[.]auto[.]conf$' AS automatic
                           FROM pg_catalog.pg_file_settings),
                 latest AS (SELECT DISTINCT ON (name, automatic) * FROM lines WHERE %s ORDER BY name, automatic, seqno DESC)
            SELECT name, shown.setting AS shown, hidden.setting AS hidden, hidden.place
            FROM latest shown JOIN latest hidden USING (name)
            WHERE shown.automatic AND NOT hidden.automatic AND hidden.setting <> shown.setting
              AND hidden.setting !~ '^(0+ *(us|ms|s|min|h|d)?)?$'
            ORDER BY name""".replace("%s", THREE);

    @Override
    public void examine(ProbeReport report) {
        Probe.known(server)
                .ifPresent(state -> access.with(SessionMode.SQL, connection -> {
                    QueryResult.Row role = await(connection.query(ACCESS)).single();
                    if ("t".equals(role.text("readable"))) {
                        await(connection.query(HIDDEN)).rows().forEach(row -> warn(report, row));
                    } else if ("t".equals(role.text("overridden"))) {
                        report.skip(
                                "the role may not read pg_file_settings, which shows whether postgresql.auto.conf hides the delay, the primary or the slot of a standby",
                                "on the primary, in database " + state.database()
                                        + ": GRANT SELECT ON pg_catalog.pg_file_settings TO " + role.text("role")
                                        + "; GRANT EXECUTE ON FUNCTION pg_catalog.pg_show_all_file_settings() TO "
                                        + role.text("role") + ";");
                    }
                }));
    }

    private static void warn(ProbeReport report, QueryResult.Row row) {
        String name = String.valueOf(row.text("name"));
        // A connection string may contain a password.
        String what = name.equals(CONNECTION)
                ? name + " in postgresql.auto.conf hides another value"
                : name + " = '" + row.text("shown") + "' in postgresql.auto.conf hides '" + row.text("hidden") + "'";
        report.warn(
                what + " in " + row.text("place"),
                "remove that line if it is outdated. To make it count: ALTER SYSTEM RESET " + name
                        + "; SELECT pg_catalog.pg_reload_conf();");
    }
}
