package io.tidemark.pipeline.server.start;

import io.tidemark.pipeline.base.failure.HintedMessage;
import io.tidemark.pipeline.base.failure.TidemarkException;
import io.tidemark.pipeline.postgres.ConnectionSettings;
import io.tidemark.pipeline.postgres.Patience;
import io.tidemark.pipeline.postgres.PgControl;
import io.tidemark.pipeline.postgres.PostgresConnection;
import io.tidemark.pipeline.postgres.wal.heap.CatalogRow;
import io.tidemark.pipeline.restore.settings.Gate;
import io.tidemark.pipeline.server.corrections.Corrections;
import io.tidemark.pipeline.server.corrections.LocalCatalogs;
import io.tidemark.pipeline.server.corrections.NoLogin;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** A superuser's sessions in a server whose {@link Gate} is closed. They fire no login trigger. Blocks. */
final class SuperuserSessions implements Corrections.Sessions {
    private static final long PG_AUTHID = 1260;
    private static final int SUPERUSER_AT = 68;
    private static final int CAN_LOGIN_AT = 72;

    /** To check or to rebuild an index may take hours. */
    private static final Patience PATIENCE = new Patience(Duration.ofDays(30), Duration.ofDays(30));

    private final List<DatabaseTrial.Login> logins;
    private final List<String> firstDatabases;

    private SuperuserSessions(List<DatabaseTrial.Login> logins, List<String> firstDatabases) {
        this.logins = logins;
        this.firstDatabases = firstDatabases;
    }

    /** Uses the configured login, which {@code pg_hba.conf} may refuse. */
    static SuperuserSessions withOwnRules(Logins logins) {
        return new SuperuserSessions(logins.pastTheGate(), logins.firstDatabases());
    }

    /** Takes another role where no superuser gets in. That is enough to read the catalogs. */
    static SuperuserSessions orAnyRole(Logins logins) {
        return new SuperuserSessions(
                Stream.concat(logins.pastTheGate().stream(), logins.plain().stream())
                        .toList(),
                logins.firstDatabases());
    }

    /** Logs in as any superuser to a promoted server, which trusts each login on its private socket. */
    static SuperuserSessions trusting(Logins logins) throws IOException {
        ServerProcess server = logins.server();
        return new SuperuserSessions(
                superusers(server.data(), logins.postgres()).stream()
                        .map(role -> logins.login(() -> ConnectionSettings.of(
                                        Map.of(
                                                "host",
                                                server.socketDirectory(),
                                                "port",
                                                server.port(),
                                                "user",
                                                role,
                                                "options",
                                                Gate.PASS),
                                        Map.of())
                                .withoutConversion()))
                        .toList(),
                logins.firstDatabases());
    }

    /** The checkpoint at the end of recovery has brought the file up to date. Source: PostgreSQL 15 to 19, catalog/pg_authid.h. */
    private static List<String> superusers(Path data, int postgres) throws IOException {
        List<String> names = new ArrayList<>();
        new LocalCatalogs(data.resolve("global"), PgControl.read(data).blockSize(), postgres)
                .eachRow(PG_AUTHID, row -> {
                    if (row.limit() > CAN_LOGIN_AT && row.get(SUPERUSER_AT) != 0 && row.get(CAN_LOGIN_AT) != 0) {
                        CatalogRow.ofOther(row).ifPresent(role -> names.add(role.name()));
                    }
                });
        return names;
    }

    @Override
    public Optional<String> in(@Nullable String database, Consumer<PostgresConnection> steps) {
        String refusal = "";
        for (String one : database == null ? firstDatabases : List.of(database)) {
            for (DatabaseTrial.Login login : logins) {
                AtomicBoolean isIn = new AtomicBoolean();
                try {
                    login.in(one, session -> {
                        isIn.set(true);
                        steps.accept(session.within(PATIENCE));
                    });
                    return Optional.empty();
                } catch (TidemarkException failure) {
                    String why = HintedMessage.inOneLine(String.valueOf(failure.getMessage()));
                    if (isIn.get()) {
                        throw failure;
                    } else if (database != null && DatabaseTrial.keepsEverybodyOut(failure)) {
                        return Optional.of(why);
                    }
                    refusal = refusal.isEmpty() ? why : refusal;
                }
            }
        }
        throw new NoLogin(refusal);
    }
}
