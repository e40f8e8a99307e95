package io.tidemark.pipeline.postgres;

import io.tidemark.pipeline.base.failure.UsageError;
import io.tidemark.pipeline.postgres.conninfo.AuthenticationRules;
import io.tidemark.pipeline.postgres.conninfo.Conninfo;
import io.tidemark.pipeline.postgres.conninfo.HostAddress;
import io.tidemark.pipeline.postgres.conninfo.KeepAlive;
import io.tidemark.pipeline.postgres.conninfo.TlsSettings;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** How to reach a server, and with which role. Immutable; never prints passwords. */
public final class ConnectionSettings {
    private static final String MAINTENANCE = "postgres";

    private final Conninfo conninfo;
    private final List<HostAddress> hosts;
    private final TargetSessionAttributes target;
    private final String database;
    private final AuthenticationRules authentication;
    private final KeepAlive keepAlive;
    private final Duration connectTimeout;
    private final boolean loadBalanced;
    private final @Nullable TlsSettings tls;
    private final String clientEncoding;

    private ConnectionSettings(
            Conninfo conninfo, TargetSessionAttributes target, String database, String clientEncoding) {
        this.clientEncoding = clientEncoding;
        this.conninfo = conninfo;
        this.target = target;
        this.database = database;
        this.hosts = conninfo.hosts();
        this.authentication = conninfo.authentication();
        this.keepAlive = conninfo.keepAlive();
        this.connectTimeout = conninfo.connectTimeout();
        this.loadBalanced = conninfo.isLoadBalanced();
        this.tls = hosts.stream().allMatch(HostAddress::isSocket) ? null : conninfo.tls();
    }

    /**
     * Reads a connection string and the environment. Blocks if they name a service file.
     *
     * @param conninfo keywords or URI as for libpq; empty for the defaults
     * @param environment contains the PG* variables
     * @throws UsageError if something cannot be read, is unknown, or is not allowed here, such as a password
     */
    public static ConnectionSettings parse(String conninfo, Map<String, String> environment) {
        String home = environment.getOrDefault("HOME", "");
        Conninfo read = Conninfo.read(
                conninfo,
                environment,
                Path.of(home.isEmpty() ? System.getProperty("user.home") : home),
                System.getProperty("user.name"));
        return new ConnectionSettings(
                read, TargetSessionAttributes.parse(read.targetSessionAttributes()), read.database(), "UTF8");
    }

    /** Does the same as {@link #parse} for keywords and their values, which may contain any character. */
    public static ConnectionSettings of(Map<String, String> words, Map<String, String> environment) {
        return parse(text(words), environment);
    }

    /** Returns a connection string with these keywords, in their alphabetical order. */
    public static String text(Map<String, String> words) {
        return new TreeMap<>(words)
                .entrySet().stream()
                        .map(word -> word.getKey() + "="
                                + (word.getValue().matches("[A-Za-z0-9/._-]+")
                                        ? word.getValue()
                                        : "'"
                                                + word.getValue()
                                                        .replace("\\", "\\\\")
                                                        .replace("'", "\\'") + "'"))
                        .collect(Collectors.joining(" "));
    }

    public ConnectionSettings withDatabase(String other) {
        return new ConnectionSettings(conninfo, target, other, clientEncoding);
    }

    /** Returns settings with which the server converts no text. {@link PostgresConnection#encoding} then reads and writes every byte. */
    public ConnectionSettings withoutConversion() {
        return new ConnectionSettings(conninfo, target, database, "SQL_ASCII");
    }

    String clientEncoding() {
        return clientEncoding;
    }

    /**
     * Returns settings for the database {@code postgres}, which every server has. Used if the default database does not exist
     * and nobody has chosen one.
     */
    Optional<ConnectionSettings> elsewhere() {
        boolean chosen = conninfo.hasDatabase() || !database.equals(conninfo.database());
        return chosen || database.equals(MAINTENANCE) ? Optional.empty() : Optional.of(withDatabase(MAINTENANCE));
    }

    public ConnectionSettings withTargetSessionAttributes(TargetSessionAttributes attributes) {
        return new ConnectionSettings(conninfo, attributes, database, clientEncoding);
    }

    /** Returns the settings with which a receiver of WAL asks one of the hosts. It finds out by itself whether that one is the primary. */
    public ConnectionSettings forReceiver(HostAddress host, String applicationName) {
        return new ConnectionSettings(
                conninfo.forReceiver(host, applicationName), TargetSessionAttributes.ANY, database, clientEncoding);
    }

    /** Returns the hosts in the order in which they are written. */
    public List<HostAddress> hosts() {
        return hosts;
    }

    public TargetSessionAttributes targetSessionAttributes() {
        return target;
    }

    public String user() {
        return conninfo.user();
    }

    public String database() {
        return database;
    }

    boolean isLoadBalanced() {
        return loadBalanced;
    }

    AuthenticationRules authentication() {
        return authentication;
    }

    KeepAlive keepAlive() {
        return keepAlive;
    }

    Duration connectTimeout() {
        return connectTimeout;
    }

    @Nullable
    TlsSettings tls() {
        return tls;
    }

    String applicationName() {
        return conninfo.applicationName();
    }

    @Nullable
    String options() {
        return conninfo.options();
    }

    /** Returns the password. Blocks to read the password file. */
    Optional<String> password(HostAddress host, String databaseInFile) {
        String given = conninfo.password();
        return given != null ? Optional.of(given) : conninfo.passwordFile().password(host, databaseInFile, user());
    }

    @Override
    public String toString() {
        return user() + " at " + hosts + ", database " + database;
    }
}
