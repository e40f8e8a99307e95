package io.tidemark.pipeline.server.start;

import static io.tidemark.pipeline.base.control.Await.await;

import io.tidemark.pipeline.base.failure.PostgresFailed;
import io.tidemark.pipeline.postgres.ClusterIdentity;
import io.tidemark.pipeline.postgres.RunningServer;
import io.tidemark.pipeline.server.corrections.Corrections;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;

/** A server on this host that another program has started. The methods block. */
public final class ManagedServer {
    private final Logins logins;

    public ManagedServer(Path data, Access access) throws IOException {
        if (!RunningServer.runsIn(data)) {
            throw new PostgresFailed("no server runs on " + data, "start it, and run this command again");
        }
        this.logins = new Logins(
                ServerProcess.running(List.of(), data, data.resolve("server.log")),
                access,
                ClusterIdentity.read(data).postgres());
    }

    public Corrections.Sessions asSuperuser() {
        return SuperuserSessions.withOwnRules(logins);
    }

    /** Returns a superuser's sessions where one gets in, and otherwise those of the configured role. */
    public Corrections.Sessions asAnyRole() {
        return SuperuserSessions.orAnyRole(logins);
    }

    /** Returns the value of an expression in a superuser's new session. */
    public String value(String expression) {
        AtomicReference<String> value = new AtomicReference<>();
        var unused = asSuperuser()
                .in(
                        null,
                        session -> value.set(String.valueOf(await(session.query("SELECT " + expression))
                                .single()
                                .text(0))));
        return String.valueOf(value.get());
    }

    public void reload() {
        logins.server().reload();
    }
}
