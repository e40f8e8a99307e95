package io.tidemark.pipeline.postgres.conninfo;

import io.tidemark.pipeline.base.config.NearestWord;
import io.tidemark.pipeline.base.failure.UsageError;
import io.tidemark.pipeline.base.secret.KeyLikeText;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * libpq's connection parameters. Those that no other class reads have no effect, whatever their value is: this client always
 * uses UTF-8, and has no GSSAPI and no compression. Source: PostgreSQL 17, 18 and 19, libpq, Parameter Key Words; Environment
 * Variables.
 */
enum Keyword {
    APPLICATION_NAME("PGAPPNAME"),
    CHANNEL_BINDING("PGCHANNELBINDING"),
    CLIENT_ENCODING("PGCLIENTENCODING"),
    CONNECT_TIMEOUT("PGCONNECT_TIMEOUT"),
    DBNAME("PGDATABASE"),
    FALLBACK_APPLICATION_NAME(null),
    GSSDELEGATION("PGGSSDELEGATION"),
    GSSENCMODE("PGGSSENCMODE"),
    GSSLIB("PGGSSLIB"),
    HOST("PGHOST"),
    HOSTADDR("PGHOSTADDR"),
    KEEPALIVES(null),
    KEEPALIVES_COUNT(null),
    KEEPALIVES_IDLE(null),
    KEEPALIVES_INTERVAL(null),
    KRBSRVNAME("PGKRBSRVNAME"),
    LOAD_BALANCE_HOSTS("PGLOADBALANCEHOSTS"),
    MAX_PROTOCOL_VERSION("PGMAXPROTOCOLVERSION"),
    MIN_PROTOCOL_VERSION("PGMINPROTOCOLVERSION"),
    OAUTH_CLIENT_ID(null, "OAuth is not supported"),
    OAUTH_CLIENT_SECRET(null, "OAuth is not supported"),
    OAUTH_ISSUER(null, "OAuth is not supported"),
    OAUTH_SCOPE(null, "OAuth is not supported"),
    OPTIONS("PGOPTIONS"),
    PASSFILE("PGPASSFILE"),
    PASSWORD("PGPASSWORD"),
    PORT("PGPORT"),
    /** Not accepted, because Tidemark decides itself what each connection is for. */
    REPLICATION(null),
    REQUIREPEER("PGREQUIREPEER", "who owns a socket's server is not checked"),
    REQUIRE_AUTH("PGREQUIREAUTH"),
    SCRAM_CLIENT_KEY(null, "a password file or PGPASSWORD holds the password"),
    SCRAM_SERVER_KEY(null, "a password file or PGPASSWORD holds the password"),
    SERVICE("PGSERVICE"),
    SERVICEFILE("PGSERVICEFILE"),
    SSLCERT("PGSSLCERT"),
    SSLCERTMODE("PGSSLCERTMODE"),
    SSLCOMPRESSION("PGSSLCOMPRESSION"),
    SSLCRL("PGSSLCRL", "revocation lists are not read"),
    SSLCRLDIR("PGSSLCRLDIR", "revocation lists are not read"),
    SSLKEY("PGSSLKEY"),
    SSLKEYLOGFILE(null, "session keys are never logged"),
    SSLMODE("PGSSLMODE"),
    SSLNEGOTIATION("PGSSLNEGOTIATION"),
    SSLPASSWORD(null),
    SSLROOTCERT("PGSSLROOTCERT"),
    SSLSNI("PGSSLSNI"),
    SSL_MAX_PROTOCOL_VERSION("PGSSLMAXPROTOCOLVERSION"),
    SSL_MIN_PROTOCOL_VERSION("PGSSLMINPROTOCOLVERSION"),
    TARGET_SESSION_ATTRS("PGTARGETSESSIONATTRS"),
    TCP_USER_TIMEOUT(null),
    USER("PGUSER");

    private final @Nullable String variable;
    private final @Nullable String refusal;

    Keyword(@Nullable String variable) {
        this(variable, null);
    }

    Keyword(@Nullable String variable, @Nullable String refusal) {
        this.variable = variable;
        this.refusal = refusal;
    }

    /** Returns the parameter with this name. For an unknown name, the error suggests a similar one. */
    static Keyword of(String name, String where) {
        List<String> names = new ArrayList<>();
        for (Keyword keyword : values()) {
            if (keyword.toString().equals(name)) {
                return keyword;
            }
            names.add(keyword.toString());
        }
        throw new UsageError(where + ": no connection parameter \"" + KeyLikeText.hidden(name) + "\""
                + NearestWord.of(name, names).map(near -> "; nearest: " + near).orElse(""));
    }

    /**
     * Refuses parameters that this client does not support but must not ignore either, because they protect the connection. One
     * error names them all.
     */
    static void requireSupported(Map<Keyword, String> written, String where) {
        List<String> refused = new ArrayList<>();
        written.forEach((keyword, value) -> {
            if (keyword.refusal != null && !value.isEmpty()) {
                refused.add(keyword + " is not allowed here: " + keyword.refusal);
            }
        });
        if (!refused.isEmpty()) {
            throw new UsageError(
                    where + ": " + String.join("; ", refused), refused.size() == 1 ? "leave it out" : "leave them out");
        }
    }

    /**
     * Returns the value in the environment. Parameters that are not allowed here are ignored, because the environment is also
     * meant for other programs.
     */
    @Nullable
    String in(Map<String, String> environment) {
        return variable == null || refusal != null ? null : environment.get(variable);
    }

    /** Returns the name as in a connection string. */
    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT);
    }
}
