package io.tidemark.pipeline.rescue.dump;

import static io.tidemark.pipeline.base.control.Await.awaitList;
import static io.tidemark.pipeline.postgres.SqlText.constant;
import static io.tidemark.pipeline.postgres.SqlText.quoted;

import io.tidemark.pipeline.postgres.PostgresConnection;
import io.tidemark.pipeline.postgres.wal.encoding.ServerEncoding;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * What the cluster knows about a database. pg_restore brings that back only under the old name, and leaves no moment to give the database
 * a key of pg_tde. All texts have the bytes of the catalogs, as {@link ServerEncoding#SQL_ASCII} decodes them. Blocks.
 */
final class DatabaseDefinition {
    /** One transaction keeps a lock on each object that it creates. With PostgreSQL's defaults, a server has about 8000 for all sessions. */
    private static final int MOST_OBJECTS_OF_A_TRANSACTION = 1000;

    private static final String HERE = "(SELECT oid FROM pg_database WHERE datname = current_database())";

    /** The names of the columns for the locale depend on the version. */
    private static final String DATABASE = """
        SELECT oid, datname, pg_get_userbyid(datdba), pg_encoding_to_char(encoding), datcollate, datctype, datlocprovider,
            coalesce(j->>'datlocale', j->>'daticulocale'), j->>'daticurules',
            (SELECT spcname FROM pg_tablespace t WHERE t.oid = dattablespace AND spcname <> 'pg_default'),
            datconnlimit, datistemplate, datacl IS NOT NULL, shobj_description(oid, 'pg_database')
        FROM pg_database d, row_to_json(d) j WHERE datname = current_database()""";

    private static final String GRANTS = """
        SELECT pg_get_userbyid(grantor), CASE WHEN grantee <> 0 THEN pg_get_userbyid(grantee) END, is_grantable,
            string_agg(privilege_type, ', ' ORDER BY n)
        FROM pg_database, aclexplode(datacl) WITH ORDINALITY a (grantor, grantee, privilege_type, is_grantable, n)
        WHERE datname = current_database() GROUP BY grantor, grantee, is_grantable ORDER BY min(n)""";

    private static final String SETTINGS = "SELECT CASE WHEN setrole <> 0 THEN pg_get_userbyid(setrole) END, setting"
            + " FROM pg_db_role_setting, unnest(setconfig) WITH ORDINALITY s (setting, n) WHERE setdatabase = " + HERE
            + " ORDER BY setrole, n";

    private static final String LABELS =
            "SELECT provider, label FROM pg_shseclabel WHERE classoid = 'pg_database'::regclass AND objoid = " + HERE;

    private static final String ROLES = "SELECT rolname FROM pg_roles WHERE oid >= 16384 AND oid IN ("
            + "SELECT refobjid FROM pg_shdepend WHERE refclassid = 'pg_authid'::regclass AND (dbid = " + HERE
            + " OR classid = 'pg_database'::regclass AND objid = " + HERE
            + ") UNION SELECT setrole FROM pg_db_role_setting WHERE setdatabase = " + HERE + ") ORDER BY 1";

    /** SET quotes each element of these. Source: PostgreSQL 18, {@code variable_is_guc_list_quote} (dumputils.c). */
    private static final Set<String> LISTS = Set.of(
            "local_preload_libraries",
            "output_plugin_libraries",
            "search_path",
            "session_preload_libraries",
            "temp_tablespaces");

    private static final Pattern ELEMENT = Pattern.compile("\"((?:[^\"]|\"\")*+)\"|[^,\\s]+");

    private final PostgresConnection session;
    private final List<String> database;

    DatabaseDefinition(PostgresConnection session) {
        this.session = session;
        this.database = rows(DATABASE).get(0);
    }

    /** Returns all columns of all rows. NULL becomes an empty text. */
    private List<List<String>> rows(String query) {
        return awaitList(session.rows(query)).stream()
                .map(row -> IntStream.range(0, row.columns().size())
                        .mapToObj(column -> bytesOf(Objects.toString(row.text(column), "")))
                        .toList())
                .toList();
    }

    /** Returns a text of the session in the form that all texts of this class have. */
    String bytesOf(String text) {
        return ServerEncoding.SQL_ASCII.decode(session.encoding().encode(text));
    }

    /** Returns the superusers that can log in. */
    List<String> superusers() {
        return texts("SELECT rolname FROM pg_roles WHERE rolsuper AND rolcanlogin ORDER BY oid");
    }

    /** @param objects a query for the number of objects that a load creates */
    boolean fitsOneTransaction(String objects) {
        return Long.parseLong(texts(objects).get(0)) <= MOST_OBJECTS_OF_A_TRANSACTION;
    }

    /** Returns the first column of a query. */
    List<String> texts(String query) {
        return rows(query).stream().map(row -> row.get(0)).toList();
    }

    long oid() {
        return Long.parseLong(database.get(0));
    }

    String name() {
        return database.get(1);
    }

    private String owner() {
        return database.get(2);
    }

    /** Returns the roles that the database and its objects name, without those that every cluster has. */
    List<String> roles() {
        return texts(ROLES);
    }

    List<String> optionsOfCreatedb() {
        List<String> options = new ArrayList<>(List.of(
                "--template=template0",
                "--owner=" + owner(),
                "--encoding=" + database.get(3),
                "--lc-collate=" + database.get(4),
                "--lc-ctype=" + database.get(5)));
        options.addAll(
                switch (database.get(6)) {
                    case "i" -> List.of("--locale-provider=icu", "--icu-locale=" + database.get(7));
                    case "b" -> List.of("--locale-provider=builtin", "--builtin-locale=" + database.get(7));
                    default -> List.of("--locale-provider=libc");
                });
        if (!database.get(8).isEmpty()) {
            options.add("--icu-rules=" + database.get(8));
        }
        if (!database.get(9).isEmpty()) {
            options.add("--tablespace=" + database.get(9));
        }
        return options;
    }

    /** Returns the statements that give a new database the rest. They come after the load, which settings could disturb. */
    List<String> statements(String newName) {
        String named = "DATABASE " + quoted(newName);
        List<String> statements = new ArrayList<>();
        if (database.get(12).equals("t")) {
            statements.add("REVOKE ALL ON " + named + " FROM PUBLIC, " + quoted(owner()));
            rows(GRANTS).forEach(grant -> statements.add(grant(named, grant)));
        }
        for (List<String> setting : rows(SETTINGS)) {
            String role = setting.get(0).isEmpty() ? "" : "ROLE " + quoted(setting.get(0)) + " IN ";
            statements.add("ALTER " + role + named + " SET " + assignment(setting.get(1)));
        }
        if (!database.get(13).isEmpty()) {
            statements.add("COMMENT ON " + named + " IS " + constant(database.get(13)));
        }
        for (List<String> label : rows(LABELS)) {
            statements.add(
                    "SECURITY LABEL FOR " + quoted(label.get(0)) + " ON " + named + " IS " + constant(label.get(1)));
        }
        statements.add("ALTER " + named + " CONNECTION LIMIT " + database.get(10)
                + (database.get(11).equals("t") ? " IS_TEMPLATE true" : ""));
        return statements;
    }

    /** A superuser grants in the name of the owner. */
    private String grant(String named, List<String> row) {
        String grant = "GRANT " + row.get(3) + " ON " + named + " TO "
                + (row.get(1).isEmpty() ? "PUBLIC" : quoted(row.get(1)))
                + (row.get(2).equals("t") ? " WITH GRANT OPTION" : "");
        return row.get(0).equals(owner()) ? grant : "SET ROLE " + quoted(row.get(0)) + "; " + grant + "; RESET ROLE";
    }

    /** @param stored as {@code name=value} */
    private static String assignment(String stored) {
        String[] parts = stored.split("=", 2);
        String value = !LISTS.contains(parts[0].toLowerCase(Locale.ROOT)) || parts[1].isBlank()
                ? constant(parts[1])
                : ELEMENT.matcher(parts[1])
                        .results()
                        .map(element -> constant(
                                element.group(1) == null
                                        ? element.group()
                                        : element.group(1).replace("\"\"", "\"")))
                        .collect(Collectors.joining(", "));
        return quoted(parts[0]) + " TO " + value;
    }
}
