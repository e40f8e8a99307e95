package io.tidemark.pipeline.postgres;

import io.tidemark.pipeline.base.failure.PostgresFailed;
import io.tidemark.pipeline.postgres.conninfo.HostAddress;
import io.tidemark.pipeline.postgres.conninfo.TlsSettings;
import io.tidemark.pipeline.postgres.message.ServerErrors;
import io.tidemark.pipeline.postgres.startup.Login;
import io.tidemark.pipeline.postgres.startup.SessionStart;
import io.tidemark.pipeline.postgres.wire.EventLoops;
import io.tidemark.pipeline.postgres.wire.PostgresDialer;
import io.tidemark.pipeline.postgres.wire.TlsClient;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Scheduler;

/** Connects to PostgreSQL. Tries the hosts in the settings until one answers and is suitable. */
public final class PostgresClient {
    /** Name of the database in a replication connection, as libpq uses it in password files. */
    private static final String REPLICATION = "replication";

    private static final String NO_DATABASE = "3D000";

    private static final String TRANSACTION_TIMEOUT = "25P04";

    /** A table, a function or a type was not found. */
    private static final Set<String> UNDEFINED = Set.of("42P01", "42883", "42704");

    private final EventLoops loops;
    private final Scheduler files;
    private final SecureRandom random;

    /**
     * @param loops threads of all connections; the caller closes them
     * @param files resolves names, reads small files and derives keys
     */
    public PostgresClient(EventLoops loops, Scheduler files, SecureRandom random) {
        this.loops = loops;
        this.files = files;
        this.random = random;
    }

    /**
     * Opens a session with the first suitable host. The caller closes it. Each address of each host has {@code
     * connect_timeout}. A wrong password or role ends the search, because it would be wrong on all hosts. If nobody has chosen
     * the database and the default one does not exist, the session uses {@code postgres}.
     */
    public Mono<PostgresConnection> connect(ConnectionSettings settings, SessionMode mode) {
        return connect(settings, mode, () -> {});
    }

    /** @param accepted runs on an event loop whenever a host accepts a connection, also if no session follows */
    public Mono<PostgresConnection> connect(ConnectionSettings settings, SessionMode mode, Runnable accepted) {
        return search(settings, mode, accepted).onErrorResume(PostgresFailed.class, failure -> {
            boolean absent = failure.sqlState().filter(NO_DATABASE::equals).isPresent();
            return absent && settings.elsewhere().isPresent()
                    ? search(settings.elsewhere().get(), mode, accepted)
                    : Mono.error(failure);
        });
    }

    private Mono<PostgresConnection> search(ConnectionSettings settings, SessionMode mode, Runnable accepted) {
        return Mono.defer(() -> {
            List<HostAddress> hosts = new ArrayList<>(settings.hosts());
            if (settings.isLoadBalanced()) {
                Collections.shuffle(hosts, random);
            }
            TargetSessionAttributes target = settings.targetSessionAttributes();
            Mono<PostgresConnection> found = new Search(settings, mode, target, accepted).among(hosts);
            return target == TargetSessionAttributes.PREFER_STANDBY
                    ? found.onErrorResume(
                            PostgresFailed.class,
                            none -> new Search(settings, mode, TargetSessionAttributes.ANY, accepted).among(hosts))
                    : found;
        });
    }

    /** Goes through the hosts once. */
    private final class Search {
        private final ConnectionSettings settings;
        private final SessionMode mode;
        private final TargetSessionAttributes target;
        private final Runnable accepted;
        private final List<PostgresFailed> failures = new ArrayList<>();

        Search(ConnectionSettings settings, SessionMode mode, TargetSessionAttributes target, Runnable accepted) {
            this.accepted = accepted;
            this.settings = settings;
            this.mode = mode;
            this.target = target;
        }

        Mono<PostgresConnection> among(List<HostAddress> hosts) {
            return hosts.isEmpty()
                    ? Mono.error(this::nowhere)
                    : at(hosts.get(0)).switchIfEmpty(Mono.defer(() -> among(hosts.subList(1, hosts.size()))));
        }

        /** Connects to one host. Empty if the next host is to be tried. */
        private Mono<PostgresConnection> at(HostAddress host) {
            if (host.isSocket()) {
                return tried(host, PostgresDialer.unix(loops, host.socketPath(), settings.connectTimeout()));
            }
            return Mono.fromCallable(() -> found(host))
                    .subscribeOn(files)
                    .onErrorResume(PostgresFailed.class, failure -> {
                        failures.add(failure);
                        return Mono.empty();
                    })
                    .flatMap(found -> at(host, found));
        }

        private Mono<PostgresConnection> at(HostAddress host, Found found) {
            if (found.addresses().isEmpty()) {
                return Mono.empty();
            }
            PostgresDialer dialer = PostgresDialer.tcp(
                    loops,
                    found.addresses().get(0),
                    host.port(),
                    host.toString(),
                    settings.keepAlive(),
                    settings.connectTimeout(),
                    found.tls());
            return tried(host, dialer).switchIfEmpty(Mono.defer(() -> at(host, found.withoutFirst())));
        }

        private Found found(HostAddress host) {
            TlsSettings tls = settings.tls();
            return new Found(
                    addresses(host), tls == null ? null : TlsClient.of(tls, host, settings.connectTimeout(), files));
        }

        private Mono<PostgresConnection> tried(HostAddress host, PostgresDialer dialer) {
            return started(host, dialer, SessionSettings.of(mode, settings.options()))
                    .onErrorResume(PostgresFailed.class, failure -> {
                        failures.add(failure);
                        return isTheSameEverywhere(failure) ? Mono.error(failure) : Mono.empty();
                    });
        }

        private Mono<PostgresConnection> started(HostAddress host, PostgresDialer dialer, Map<String, String> first) {
            SessionStart start = new SessionStart(login(host, first), settings.connectTimeout(), files, random);
            return dialer.dial(accepted)
                    .flatMap(wire -> start.on(wire).flatMap(parameters -> {
                        Mono<PostgresConnection> session = Mono.fromCallable(() -> {
                            ServerFacts server = ServerFacts.of(wire.where(), parameters);
                            requireOwnSession(server, first);
                            target.refusal(server).ifPresent(refusal -> {
                                throw refusal;
                            });
                            return new PostgresConnection(wire, server, null);
                        });
                        return session.delayUntil(begun -> setTheRest(begun, first))
                                .onErrorResume(refusal -> wire.close().then(Mono.error(refusal)));
                    }))
                    .onErrorResume(PostgresFailed.class, failure -> {
                        Map<String, String> next = new LinkedHashMap<>(first);
                        String state = failure.sqlState().orElse("");
                        if (state.equals(TRANSACTION_TIMEOUT)) {
                            // The timeout is so short that it has ended the statement that turns it off.
                            next.put("transaction_timeout", "0");
                        } else if (UNDEFINED.contains(state)) {
                            // A login trigger needs the database's search path. Ours is set after the login then.
                            next.remove("search_path");
                        }
                        return next.equals(first) ? Mono.error(failure) : started(host, dialer, next);
                    });
        }

        /** Sets what the startup message could not. The long commands of a replication connection run outside of transactions. */
        private Mono<?> setTheRest(PostgresConnection session, Map<String, String> first) {
            List<String> statements = new ArrayList<>();
            if ((mode == SessionMode.SQL || mode == SessionMode.USER_SQL)
                    && session.server().majorVersion() >= SessionSettings.WITH_TRANSACTION_TIMEOUT) {
                statements.add("SET transaction_timeout = 0");
            }
            if (mode == SessionMode.SQL && !first.containsKey("search_path")) {
                statements.add("SET search_path = " + SessionSettings.SEARCH_PATH);
            }
            return statements.isEmpty() ? Mono.empty() : session.query(String.join("; ", statements));
        }

        private Login login(HostAddress host, Map<String, String> first) {
            Map<String, String> parameters = new LinkedHashMap<>(first);
            parameters.put("client_encoding", settings.clientEncoding());
            parameters.put("application_name", settings.applicationName());
            String database = switch (mode) {
                case REPLICATION, STREAMING -> {
                    parameters.put("replication", "true");
                    yield REPLICATION;
                }
                case SQL, USER_SQL -> {
                    parameters.put("database", settings.database());
                    yield settings.database();
                }
            };
            return new Login(
                    settings.user(), parameters, settings.authentication(), () -> settings.password(host, database));
        }

        private PostgresFailed nowhere() {
            PostgresFailed last = failures.get(failures.size() - 1);
            if (failures.size() == 1) {
                return last;
            }
            return new PostgresFailed(
                    "no host of " + settings.hosts() + " is suitable",
                    last.hint().orElse(null),
                    null,
                    failures.stream().map(Throwable::getMessage).distinct().toList(),
                    last);
        }
    }

    /** A host's addresses, and how to use TLS with it; null for no TLS. */
    private record Found(
            List<InetAddress> addresses, @Nullable TlsClient tls) {
        Found withoutFirst() {
            return new Found(addresses.subList(1, addresses.size()), tls);
        }
    }

    /**
     * Fails before the first statement if a pooler has dropped our settings: they keep our SQL safe, and what we set afterwards would
     * stay in a session that others use. PostgreSQL reports DateStyle in its own spelling, and PgBouncer sends ours back.
     */
    private static void requireOwnSession(ServerFacts server, Map<String, String> sent) {
        String style = sent.get("datestyle");
        if (style != null && style.equals(server.parameters().get("DateStyle"))) {
            throw new PostgresFailed(
                    server.where() + " has not passed the settings of the session on to PostgreSQL",
                    ServerErrors.POOLER);
        }
    }

    private static boolean isTheSameEverywhere(PostgresFailed failure) {
        @Nullable String state = failure.sqlState().orElse(null);
        return state != null && (state.startsWith("28") || state.equals(NO_DATABASE));
    }

    private static List<InetAddress> addresses(HostAddress host) {
        String name = host.hostaddr() == null ? host.host() : host.hostaddr();
        try {
            return List.of(InetAddress.getAllByName(name));
        } catch (UnknownHostException e) {
            throw new PostgresFailed(
                    "no address is known for host " + name, "check its spelling and its DNS record", e);
        }
    }
}
