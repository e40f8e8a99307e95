package io.tidemark.pipeline.restore.start;

import static io.tidemark.pipeline.base.control.Await.await;

import io.tidemark.pipeline.base.failure.Detour;
import io.tidemark.pipeline.base.failure.HintedMessage;
import io.tidemark.pipeline.base.failure.PostgresFailed;
import io.tidemark.pipeline.base.failure.SystemWords;
import io.tidemark.pipeline.base.failure.TidemarkException;
import io.tidemark.pipeline.base.file.WholeFile;
import io.tidemark.pipeline.base.host.ShellWord;
import io.tidemark.pipeline.postgres.ConnectionSettings;
import io.tidemark.pipeline.postgres.Patience;
import io.tidemark.pipeline.postgres.PgControl;
import io.tidemark.pipeline.postgres.wal.heap.CatalogRow;
import io.tidemark.pipeline.postgres.wal.heap.HeapPage;
import io.tidemark.pipeline.postgres.wal.heap.HeapRow;
import io.tidemark.pipeline.postgres.wal.heap.NamingCatalog;
import io.tidemark.pipeline.restore.directory.DirectoryTree;
import io.tidemark.pipeline.restore.opening.Corrections;
import io.tidemark.pipeline.restore.server.LoginGate;
import io.tidemark.pipeline.restore.start.ServerStart.Access;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;

/**
 * The step between recovery and the first client: it runs the {@link Corrections} in a promoted server, and opens its {@link LoginGate}. If no superuser
 * can log in, the server runs for that time on a socket that only its owner can reach. One use. Blocks.
 */
final class ClosedServer {
    private static final String PRIVATE = "tidemark-closed";
    private static final long PG_AUTHID = 1260;
    private static final int SUPERUSER_AT = 68;
    private static final int CAN_LOGIN_AT = 72;

    /** To check or to rebuild an index may take hours. */
    private static final Patience PATIENCE = new Patience(Duration.ofDays(30), Duration.ofDays(30));

    private final StartRecord start;
    private final RecoveryWatch watch;
    private final Access access;
    private ServerProcess server;

    /** No superuser gets into a database. */
    private static final class NoLogin extends Detour {
        private static final long serialVersionUID = 1;

        NoLogin(String why) {
            super(why);
        }
    }

    ClosedServer(StartRecord start, ServerProcess server, RecoveryWatch watch, Access access) {
        this.start = start;
        this.server = server;
        this.watch = watch;
        this.access = access;
    }

    /** Returns the server, which may have been started again. */
    ServerProcess server() {
        return server;
    }

    /** Returns what the user should know. After a failure the server stays closed. */
    List<String> open(Corrections corrections) {
        try {
            List<String> notes = new ArrayList<>();
            if (server.command().stream().anyMatch(word -> word.contains(PRIVATE))
                    || !opensInPlace(corrections, notes)) {
                inPrivate(corrections, notes);
            }
            return notes;
        } catch (IOException e) {
            throw closed(new PostgresFailed("the server cannot be made ready: " + SystemWords.of(e), e));
        } catch (PostgresFailed failure) {
            throw closed(failure);
        } catch (NoLogin none) {
            throw closed(new PostgresFailed("no superuser can log in: " + none.getMessage()));
        }
    }

    private PostgresFailed closed(PostgresFailed why) {
        HintedMessage message = HintedMessage.read(String.valueOf(why.getMessage()));
        return new PostgresFailed(
                "the server has reached the target, and stays closed to clients: " + message.text(),
                why.hint().map(remedy -> remedy + ". ").orElse("") + "A superuser gets in with: PGOPTIONS='"
                        + LoginGate.PASS + "' psql -h "
                        + ShellWord.of(server.socketDirectory().isEmpty() ? "127.0.0.1" : server.socketDirectory())
                        + " -p " + server.port()
                        + ". Then run the same restore again, which only finishes this step. With --open-at-once, it leaves the indexes as they are",
                why);
    }

    private boolean opensInPlace(Corrections corrections, List<String> notes) {
        Logins logins = new Logins(server, access);
        Corrections.Sessions sessions = sessions(logins.pastTheGate(), logins.firstDatabases());
        try {
            notes.addAll(corrections.run(sessions));
        } catch (NoLogin refused) {
            return false;
        }
        start.open();
        // The postmaster reads its configuration before it tells its sessions to do so.
        sessions.in(null, session -> {
            String before = await(session.query("SELECT pg_conf_load_time(), pg_reload_conf()"))
                    .single()
                    .text(0);
            while (Objects.equals(
                    before,
                    await(session.query("SELECT pg_conf_load_time(), pg_sleep(0.005)"))
                            .single()
                            .text(0))) {
                Thread.onSpinWait();
            }
        });
        return true;
    }

    private void inPrivate(Corrections corrections, List<String> notes) throws IOException {
        Path place = Files.createTempDirectory(PRIVATE);
        Path rules = Files.writeString(place.resolve("pg_hba.conf"), "local all all trust\n");
        List<String> words = new ArrayList<>(server.command());
        Stream.of("listen_addresses=", "unix_socket_directories=" + place, "hba_file=" + rules)
                .forEach(setting -> words.addAll(List.of("-c", setting)));
        restart(words);
        Logins logins = new Logins(server, access);
        List<DatabaseTrial.Login> trusted =
                superusers().stream().map(role -> trusted(logins, role)).toList();
        notes.addAll(corrections.run(sessions(trusted, logins.firstDatabases())));
        start.open();
        restart(start.words());
        DirectoryTree.remove(place);
    }

    private void restart(List<String> words) {
        watch.shutDown(server);
        server = ServerProcess.launch(words, start.directory(), start.log());
        watch.awaitReady(server);
    }

    /** Reads {@code pg_authid} from its file, which the shutdown has brought up to date. Source: PostgreSQL 15 to 19, catalog/pg_authid.h. */
    private List<String> superusers() throws IOException {
        Path global = start.directory().resolve("global");
        Long file = NamingCatalog.allFilesIn(ByteBuffer.wrap(WholeFile.SMALL.bytes(global.resolve(NamingCatalog.MAP))))
                .get(PG_AUTHID);
        int pageBytes = PgControl.read(start.directory()).blockSize();
        List<String> names = new ArrayList<>();
        try (InputStream in = Files.newInputStream(global.resolve(String.valueOf(file)))) {
            for (byte[] page = in.readNBytes(pageBytes); page.length == pageBytes; page = in.readNBytes(pageBytes)) {
                new HeapPage(ByteBuffer.wrap(page))
                        .rows().stream()
                                .map(HeapRow::columns)
                                .filter(row -> row.limit() > CAN_LOGIN_AT
                                        && row.get(SUPERUSER_AT) != 0
                                        && row.get(CAN_LOGIN_AT) != 0)
                                .forEach(row -> CatalogRow.ofOther(row).ifPresent(role -> names.add(role.name())));
            }
        }
        return names;
    }

    private DatabaseTrial.Login trusted(Logins logins, String role) {
        return logins.login(() -> ConnectionSettings.of(
                        Map.of(
                                "host",
                                server.socketDirectory(),
                                "port",
                                server.port(),
                                "user",
                                role,
                                "options",
                                LoginGate.PASS),
                        Map.of())
                .withoutConversion());
    }

    private static Corrections.Sessions sessions(List<DatabaseTrial.Login> logins, List<String> first) {
        return (database, steps) -> {
            String refusal = "";
            for (String one : database == null ? first : List.of(database)) {
                for (DatabaseTrial.Login login : logins) {
                    AtomicBoolean isIn = new AtomicBoolean();
                    try {
                        login.in(one, session -> {
                            isIn.set(true);
                            steps.accept(session.within(PATIENCE));
                        });
                        return;
                    } catch (TidemarkException failure) {
                        if (isIn.get()) {
                            throw failure;
                        } else if (database != null && DatabaseTrial.keepsEverybodyOut(failure)) {
                            return;
                        }
                        refusal = refusal.isEmpty()
                                ? HintedMessage.inOneLine(String.valueOf(failure.getMessage()))
                                : refusal;
                    }
                }
            }
            throw new NoLogin(refusal);
        };
    }
}
