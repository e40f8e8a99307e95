package io.tidemark.pipeline.postgres.conninfo;

import io.tidemark.kmip.tls.TlsFiles;
import io.tidemark.pipeline.base.failure.UsageError;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Connection parameters. Each comes from the first place that has it: connection string, service file, environment, libpq's
 * default. Never printed, because a password may be among them.
 */
public final class Conninfo {
    /** All versions that libpq knows. */
    private static final List<String> PROTOCOLS = List.of("TLSv1", "TLSv1.1", "TLSv1.2", "TLSv1.3");
    /** Older versions are not used, even if they are allowed. */
    private static final String LEAST_PROTOCOL = "TLSv1.2";

    private final Map<Keyword, String> values;
    private final Path home;
    private final String systemUser;

    private Conninfo(Map<Keyword, String> values, Path home, String systemUser) {
        this.values = values;
        this.home = home;
        this.systemUser = systemUser;
    }

    /**
     * Reads the parameters. Blocks if they name a service.
     *
     * @param text keywords or URI as for libpq, without a password
     */
    public static Conninfo read(String text, Map<String, String> environment, Path home, String systemUser) {
        Map<Keyword, String> values = ConnectionText.parse(text);
        if (values.containsKey(Keyword.PASSWORD)) {
            throw new UsageError(
                    "a password is not allowed in a connection string",
                    "put it into a password file (~/.pgpass, passfile=), or into the variable PGPASSWORD");
        }
        if (!values.getOrDefault(Keyword.SSLPASSWORD, "").isEmpty()) {
            throw new UsageError(
                    "a password is not allowed in a connection string",
                    "put sslpassword=… into a service file (~/.pg_service.conf), and service=NAME into the connection string");
        }
        Keyword.requireSupported(values, "connection string");
        String service = either(values, Keyword.SERVICE, environment);
        if (!service.isEmpty()) {
            ServiceFile.read(service, either(values, Keyword.SERVICEFILE, environment), environment, home)
                    .forEach(values::putIfAbsent);
        }
        for (Keyword keyword : Keyword.values()) {
            String value = keyword.in(environment);
            if (value != null) {
                values.putIfAbsent(keyword, value);
            }
        }
        if (environment.getOrDefault("PGREQUIRESSL", "").startsWith("1")) {
            values.putIfAbsent(Keyword.SSLMODE, "require");
        }
        values.values().removeIf(String::isEmpty);
        return new Conninfo(new EnumMap<>(values.isEmpty() ? new EnumMap<>(Keyword.class) : values), home, systemUser);
    }

    /**
     * Returns the parameters in a connection string by keyword, for a caller that takes it apart. A password may be among them.
     *
     * @throws UsageError if libpq would not accept the string
     */
    public static Map<String, String> words(String text) {
        Map<String, String> words = new TreeMap<>();
        ConnectionText.parse(text).forEach((keyword, value) -> words.put(keyword.toString(), value));
        return words;
    }

    private static String either(Map<Keyword, String> values, Keyword keyword, Map<String, String> environment) {
        String written = values.get(keyword);
        String value = written != null ? written : keyword.in(environment);
        return value == null ? "" : value;
    }

    private String get(Keyword keyword, String byDefault) {
        return values.getOrDefault(keyword, byDefault);
    }

    private @Nullable String get(Keyword keyword) {
        return values.get(keyword);
    }

    public List<HostAddress> hosts() {
        return HostAddress.of(get(Keyword.HOST, ""), get(Keyword.HOSTADDR, ""), get(Keyword.PORT, ""));
    }

    /** Returns the addresses that a connection string of libpq names itself. Unlike ours, it may have a password. */
    public static List<HostAddress> hostsIn(String text) {
        Map<Keyword, String> values = ConnectionText.parse(text);
        return Stream.of(Keyword.HOST, Keyword.HOSTADDR, Keyword.PORT).anyMatch(values::containsKey)
                ? new Conninfo(values, Path.of(""), "").hosts()
                : List.of();
    }

    public String user() {
        return get(Keyword.USER, systemUser);
    }

    public String database() {
        return get(Keyword.DBNAME, user());
    }

    /**
     * Whether somebody has chosen the database. Otherwise the name is libpq's default, which is the role's name, or {@code
     * replication}, which walreceiver shows for its connection. Neither database need exist.
     */
    public boolean hasDatabase() {
        return !get(Keyword.DBNAME, "replication").equals("replication");
    }

    /** Returns a password from the environment or a service file; null if the password file has to be read. */
    public @Nullable String password() {
        return get(Keyword.PASSWORD);
    }

    public PasswordFile passwordFile() {
        String named = get(Keyword.PASSFILE);
        return new PasswordFile(named == null ? home.resolve(".pgpass") : Path.of(named));
    }

    public String applicationName() {
        return get(Keyword.APPLICATION_NAME, get(Keyword.FALLBACK_APPLICATION_NAME, "tidemark"));
    }

    /** Returns the server's command-line options for the session; null for none. */
    public @Nullable String options() {
        return get(Keyword.OPTIONS);
    }

    /** Returns the same for one of the hosts, with an application name. Unless a time is given, a host that is silent is soon given up. */
    public Conninfo forReceiver(HostAddress host, String applicationName) {
        Map<Keyword, String> one = new HashMap<>(values);
        one.put(Keyword.HOST, host.host());
        one.put(Keyword.HOSTADDR, Objects.requireNonNullElse(host.hostaddr(), ""));
        one.put(Keyword.PORT, Integer.toString(host.port()));
        one.put(Keyword.APPLICATION_NAME, applicationName);
        one.putIfAbsent(Keyword.CONNECT_TIMEOUT, "5");
        return new Conninfo(one, home, systemUser);
    }

    /** Returns the time limit for one address, until the session has started. */
    public Duration connectTimeout() {
        int seconds = number(Keyword.CONNECT_TIMEOUT, 0);
        return Duration.ofSeconds(seconds <= 0 ? 30 : Math.max(2, seconds));
    }

    public AuthenticationRules authentication() {
        return AuthenticationRules.of(get(Keyword.CHANNEL_BINDING, "prefer"), get(Keyword.REQUIRE_AUTH, ""));
    }

    /** Returns the value of {@code target_session_attrs}. */
    public String targetSessionAttributes() {
        return get(Keyword.TARGET_SESSION_ATTRS, "any");
    }

    /** Whether hosts are tried in random order. */
    public boolean isLoadBalanced() {
        return switch (get(Keyword.LOAD_BALANCE_HOSTS, "disable")) {
            case "disable" -> false;
            case "random" -> true;
            default -> throw new UsageError("load_balance_hosts: expected disable or random");
        };
    }

    public KeepAlive keepAlive() {
        return new KeepAlive(
                number(Keyword.KEEPALIVES, 1) == 0 ? KeepAlive.Probes.OFF : KeepAlive.Probes.ON,
                seconds(Keyword.KEEPALIVES_IDLE),
                seconds(Keyword.KEEPALIVES_INTERVAL),
                values.containsKey(Keyword.KEEPALIVES_COUNT) ? number(Keyword.KEEPALIVES_COUNT, 0) : null,
                values.containsKey(Keyword.TCP_USER_TIMEOUT)
                        ? Duration.ofMillis(number(Keyword.TCP_USER_TIMEOUT, 0))
                        : null);
    }

    private @Nullable Duration seconds(Keyword keyword) {
        return values.containsKey(keyword) ? Duration.ofSeconds(number(keyword, 0)) : null;
    }

    private int number(Keyword keyword, int byDefault) {
        String text = get(keyword);
        if (text == null) {
            return byDefault;
        }
        try {
            return Integer.parseInt(text.strip());
        } catch (NumberFormatException e) {
            throw new UsageError(keyword + ": expected a number", e);
        }
    }

    /** Returns how TLS is used for connections over TCP; null if it is switched off. */
    public @Nullable TlsSettings tls() {
        switch (get(Keyword.GSSENCMODE, "disable")) {
            case "disable", "prefer" -> {}
            case "require" -> throw new UsageError("gssencmode=require: GSSAPI is not supported");
            default -> throw new UsageError("gssencmode: expected disable or prefer");
        }
        SslMode mode = SslMode.parse(get(Keyword.SSLMODE, "verify-full"));
        if (mode == SslMode.DISABLE) {
            return null;
        }
        String roots = get(Keyword.SSLROOTCERT);
        Path own = home.resolve(".postgresql");
        boolean system = "system".equals(roots);
        if (system && mode != SslMode.VERIFY_FULL) {
            throw new UsageError(
                    "sslrootcert=system proves nothing with sslmode=" + mode
                            + ": anybody can get a certificate for some name",
                    "write sslmode=verify-full");
        }
        // If a file with root certificates is given, libpq checks the certificate even for "require".
        boolean verified = mode != SslMode.PREFER
                && (mode != SslMode.REQUIRE || roots != null || Files.exists(own.resolve("root.crt")));
        Path file = system || !verified ? null : roots != null ? Path.of(roots) : own.resolve("root.crt");
        if (file != null && !Files.exists(file)) {
            throw new UsageError(
                    "sslmode=" + mode + ": the file of trusted certificates " + file + " does not exist",
                    "name the file of your certificate authority (sslrootcert=FILE), or sslrootcert=system for the system's; if"
                            + " the network to the server is trusted, write sslmode=disable");
        }
        String keyPassword = get(Keyword.SSLPASSWORD);
        Path certificate = isCertificateSent() ? present(Keyword.SSLCERT, own.resolve("postgresql.crt")) : null;
        return new TlsSettings(
                mode == SslMode.REQUIRE && verified ? SslMode.VERIFY_CA : mode,
                file,
                certificate,
                certificate == null ? null : present(Keyword.SSLKEY, own.resolve("postgresql.key")),
                keyPassword == null ? TlsFiles.Password.NONE : keyPassword::toCharArray,
                negotiation(),
                get(Keyword.SSLSNI, "1").equals("0") ? TlsSettings.ServerName.NOT_SENT : TlsSettings.ServerName.SENT,
                protocols());
    }

    private boolean isCertificateSent() {
        return switch (get(Keyword.SSLCERTMODE, "allow")) {
            case "allow" -> true;
            case "disable" -> false;
            case "require" ->
                throw new UsageError("sslcertmode=require: whether the server asks for a certificate is not checked");
            default -> throw new UsageError("sslcertmode: expected allow or disable");
        };
    }

    private @Nullable Path present(Keyword keyword, Path byDefault) {
        String named = get(keyword);
        if (named != null && !Files.exists(Path.of(named))) {
            throw new UsageError(keyword + ": " + named + " does not exist");
        }
        return named != null ? Path.of(named) : Files.exists(byDefault) ? byDefault : null;
    }

    private TlsSettings.Negotiation negotiation() {
        return switch (get(Keyword.SSLNEGOTIATION, "postgres")) {
            case "postgres" -> TlsSettings.Negotiation.POSTGRES;
            case "direct" -> TlsSettings.Negotiation.DIRECT;
            default -> throw new UsageError("sslnegotiation: expected postgres or direct");
        };
    }

    private List<String> protocols() {
        int from = protocol(get(Keyword.SSL_MIN_PROTOCOL_VERSION, LEAST_PROTOCOL));
        int to = protocol(get(Keyword.SSL_MAX_PROTOCOL_VERSION, "TLSv1.3"));
        int least = PROTOCOLS.indexOf(LEAST_PROTOCOL);
        if (from < 0 || to < from || to < least) {
            throw new UsageError("ssl_min_protocol_version and ssl_max_protocol_version: expected TLSv1.2 or TLSv1.3");
        }
        return PROTOCOLS.subList(Math.max(from, least), to + 1);
    }

    private static int protocol(String written) {
        for (int i = 0; i < PROTOCOLS.size(); i++) {
            if (PROTOCOLS.get(i).equalsIgnoreCase(written)) {
                return i;
            }
        }
        return -1;
    }
}
