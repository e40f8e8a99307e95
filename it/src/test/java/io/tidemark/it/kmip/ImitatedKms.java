package io.tidemark.it.kmip;

import io.tidemark.kmip.testing.Dialect;
import io.tidemark.kmip.testing.Pki;
import io.tidemark.kmip.testing.ScriptedKmipServer;
import io.tidemark.kmip.testing.ScriptedKms;
import io.tidemark.kmip.testing.ServerTls;
import java.nio.file.Path;

/** The scripted key server of the module {@code kmip}, which imitates a real one. */
public final class ImitatedKms implements KmsServer {
    private final ServerBehaviour behaviour;
    private final Pki pki;
    private final ScriptedKmipServer server;

    public ImitatedKms(Path directory, Dialect dialect, ServerBehaviour behaviour) {
        this.behaviour = behaviour;
        pki = Pki.in(directory);
        server = ScriptedKmipServer.start(pki, ServerTls.good(), new ScriptedKms(dialect));
    }

    @Override
    public String name() {
        return "scripted " + behaviour;
    }

    @Override
    public ServerBehaviour behaviour() {
        return behaviour;
    }

    @Override
    public String host() {
        return "127.0.0.1";
    }

    @Override
    public int port() {
        return server.port();
    }

    @Override
    public Pki pki() {
        return pki;
    }

    @Override
    public String lastLog() {
        return server.requests() + " on " + server.connections() + " connections";
    }

    @Override
    public void close() {
        server.close();
    }
}
