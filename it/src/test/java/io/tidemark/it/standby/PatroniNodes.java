package io.tidemark.it.standby;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.Gson;
import com.google.gson.JsonObject;
import io.tidemark.it.child.CondaProgram;
import io.tidemark.it.child.PostgresClients;
import io.tidemark.it.child.Signals;
import io.tidemark.it.child.VirtualEnvironment;
import io.tidemark.it.cluster.Cluster;
import io.tidemark.pipeline.demo.scratch.ChildServer;
import io.tidemark.pipeline.demo.scratch.Programs;
import io.tidemark.pipeline.postgres.RunningServer;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.snakeyaml.engine.v2.api.Load;
import org.snakeyaml.engine.v2.api.LoadSettings;

/** Real Patroni and etcd on this host, configured from the blocks of the manual. */
final class PatroniNodes implements AutoCloseable {
    static final String WITH_KMS = "docs/platforms/patroni-with-a-kms.md";

    private static final Path ROOT = Path.of(System.getProperty("tidemark.root"));
    private static final VirtualEnvironment PATRONI =
            new VirtualEnvironment("patroni", "patroni.dcs.etcd3, psycopg2", "patroni[etcd3,psycopg2-binary]==4.1.5");
    private static final CondaProgram ETCD = new CondaProgram("etcd", "etcd=3.4.16");
    private static final Duration LIMIT = Duration.ofMinutes(3);

    private final Cluster cluster;
    private final Path python;
    private final Path programs;
    private final Path home;
    private final int etcdPort = ChildServer.freePort();
    private final ChildServer etcd;
    private final Map<String, Integer> ports = new ConcurrentHashMap<>();
    private final Map<String, Path> passwords = new ConcurrentHashMap<>();
    private final Map<String, Programs.Running> running = new HashMap<>();
    private Function<String, Map<String, String>> variables = node -> Map.of();

    PatroniNodes(Cluster cluster) throws IOException {
        this.cluster = cluster;
        Path clients = PostgresClients.programs();
        python = PATRONI.interpreter();
        Path etcdProgram = ETCD.file();
        home = cluster.newDirectory("nodes");
        programs = cluster.isEncrypted() ? withPgTde(clients) : clients;
        String url = "http://127.0.0.1:" + etcdPort;
        String peer = "http://127.0.0.1:" + ChildServer.freePort();
        etcd = new ChildServer(
                List.of(
                        etcdProgram.toString(),
                        "--data-dir",
                        cluster.directory().resolve("etcd").toString(),
                        "--listen-client-urls",
                        url,
                        "--advertise-client-urls",
                        url,
                        "--listen-peer-urls",
                        peer,
                        "--initial-advertise-peer-urls",
                        peer,
                        "--initial-cluster",
                        "default=" + peer),
                Map.of(),
                List.of(etcdPort),
                cluster.directory().resolve("etcd.out"));
        etcd.start();
    }

    /** Patroni needs pg_isready, which an installation with pg_tde may lack. */
    private Path withPgTde(Path clients) throws IOException {
        Path bin = cluster.newDirectory("bin");
        Path own = Path.of(System.getProperty("tidemark.pg_tde"), "bin");
        for (String name : List.of("initdb", "postgres", "pg_ctl", "pg_controldata", "pg_isready")) {
            Files.createSymbolicLink(
                    bin.resolve(name), Files.exists(own.resolve(name)) ? own.resolve(name) : clients.resolve(name));
        }
        Files.copy(
                ROOT.resolve("deploy/bin/tidemark-waldump"),
                bin.resolve("tidemark-waldump"),
                StandardCopyOption.COPY_ATTRIBUTES);
        return bin;
    }

    ChildServer etcd() {
        return etcd;
    }

    Path programs() {
        return programs;
    }

    /** Returns the data directory, whose parent does not exist on a new node. */
    Path data(String node) {
        return home.resolve(node).resolve("main");
    }

    /** Gives each node's processes these variables, in place of the cluster's one configuration of Tidemark. */
    void giveEach(Function<String, Map<String, String>> own) {
        variables = own;
    }

    /** Returns the programs of a node's administrator. */
    Programs on(String node) {
        return cluster.programs()
                .with(variables.apply(node))
                .with(Map.of(
                        "PGHOST",
                        home.toString(),
                        "PGPORT",
                        Integer.toString(port(node)),
                        "PATRONICTL_CONFIG_FILE",
                        cluster.directory().resolve(node + ".yml").toString(),
                        "PATH",
                        cluster.product().launcher().getParent() + ":"
                                + cluster.postgres(cluster.major()).resolve("bin") + ":" + python.getParent()
                                + ":/usr/bin:/bin"));
    }

    int port(String name) {
        return ports.computeIfAbsent(name, any -> ChildServer.freePort());
    }

    static String block(String name) throws IOException {
        Matcher block = Pattern.compile("(?ms)^( *)```yaml\n *# " + Pattern.quote(name) + "\n(.*?)^ *```")
                .matcher(Files.readString(ROOT.resolve("docs/platforms/patroni.md"))
                        + Files.readString(ROOT.resolve(WITH_KMS)));
        assertThat(block.find()).as(name + " is in the manual").isTrue();
        return block.group(2).replaceAll("(?m)^" + block.group(1), "");
    }

    /** Returns the manual's block for a recovery, with other keys in the place of its time. */
    String recovery(String target) throws IOException {
        return block("patroni-recovery.yml").replaceFirst("time: .*", target + "\n    pg-bin: " + programs);
    }

    /** Writes the manual's configuration and these blocks over it. Only addresses, paths and pauses are changed. */
    private Path configure(String node, String... over) throws IOException {
        List<String> blocks = new ArrayList<>(
                List.of(
                        block("patroni.yml"),
                        "bootstrap: {dcs: {ttl: 20, loop_wait: 1, retry_timeout: 8, postgresql: {parameters: {track_commit_timestamp: 'on', shared_buffers: 32MB}}}}"));
        blocks.add(block("patroni-receive.yml"));
        if (cluster.isEncrypted()) {
            blocks.add(block("patroni-pg_tde.yml"));
        }
        // The servers' user is not called postgres here.
        blocks.add(
                "postgresql: {pg_hba: ['local all,replication all trust', 'host all,replication all samenet scram-sha-256']}");
        blocks.addAll(List.of(over));
        JsonObject all = new JsonObject();
        for (String block : blocks) {
            String local = block.replace("db1:8008", "127.0.0.1:" + port(node + " api"))
                    .replace("db1:5432", "127.0.0.1:" + port(node))
                    .replace("name: db1", "name: " + node)
                    .replaceFirst("etcd1:.*", "127.0.0.1:" + etcdPort)
                    .replace("/var/lib/postgresql/17/main", data(node).toString())
                    .replace("/usr/lib/postgresql/17/bin", programs.toString())
                    .replace("/var/lib/postgresql/patroni", home.resolve(node).toString())
                    .replace("/var/run/postgresql", home.toString())
                    .replace("change-me", "scratch")
                    .replace(
                            "--prepare-only",
                            variables.apply(node).isEmpty()
                                    ? "--prepare-only --set cluster.prod.data-directory=" + data(node)
                                            + " --set cluster.prod.connection=user=postgres"
                                    : "--prepare-only")
                    .replace(
                            "/usr/bin/tidemark",
                            cluster.product().launcher()
                                    + (variables.apply(node).isEmpty()
                                            ? " --config " + cluster.product().configuration()
                                            : ""))
                    .replace("/usr/lib/tidemark/current/bin", programs.toString());
            merge(
                    all,
                    new Gson()
                            .toJsonTree(new Load(LoadSettings.builder().build()).loadFromString(local))
                            .getAsJsonObject());
        }
        Path file = Files.writeString(cluster.directory().resolve(node + ".yml"), all.toString());
        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-r--r--"));
        return file;
    }

    /** Lets the running Patroni read a configuration with these blocks. */
    void reload(String node, String... over) throws Exception {
        configure(node, over);
        Signals.send("HUP", running.get(node).process().pid());
    }

    /** Starts Patroni with the manual's configuration and these blocks over it. */
    void start(String node, String... over) throws IOException {
        Path file = configure(node, over);
        running.put(
                node,
                cluster.programs()
                        .with(variables.apply(node))
                        .start(
                                List.of(
                                        "sh",
                                        "-c",
                                        "exec \"$0\" -m patroni \"$1\" >>\"$2\" 2>&1",
                                        python.toString(),
                                        file.toString(),
                                        logFile(node).toString()),
                                home));
    }

    private static void merge(JsonObject into, JsonObject over) {
        over.asMap().forEach((key, value) -> {
            if (value instanceof JsonObject inner && into.get(key) instanceof JsonObject present) {
                merge(present, inner);
            } else {
                into.add(key, value);
            }
        });
    }

    private Path logFile(String node) {
        return cluster.directory().resolve("log/" + node + ".log");
    }

    String log(String node) {
        try {
            return Files.readString(logFile(node));
        } catch (IOException none) {
            return "";
        }
    }

    /** Runs patronictl with these answers to its questions. */
    void control(String answers, String... words) {
        List<String> command = new ArrayList<>(List.of(
                "sh",
                "-c",
                "printf \"$0\" | \"$@\"",
                answers,
                python.toString(),
                "-c",
                "from patroni.ctl import ctl; ctl()",
                "-c",
                cluster.directory().resolve("db1.yml").toString()));
        command.addAll(List.of(words));
        Programs.Outcome outcome = cluster.programs().run(command, home, LIMIT);
        assertThat(outcome.exit()).as(outcome.said()).isZero();
    }

    /** Waits until Patroni's API says that the node is {@code primary}, or a {@code replica}. */
    void awaitRole(String node, String role) {
        await(node, node + " is " + role, () -> hasRole(node, role));
    }

    boolean hasRole(String node, String role) {
        try (InputStream answer = URI.create("http://127.0.0.1:" + port(node + " api") + "/" + role)
                .toURL()
                .openStream()) {
            return answer.read() >= 0;
        } catch (IOException notYet) {
            return false;
        }
    }

    void await(String node, String what, BooleanSupplier done) {
        for (int fifths = 0; !done.getAsBoolean(); fifths++) {
            assertThat(fifths < 450 && running.get(node).process().isAlive())
                    .as(() -> what + "\n" + log(node))
                    .isTrue();
            LockSupport.parkNanos(200_000_000);
        }
    }

    Connection connect(String node) throws SQLException {
        return DriverManager.getConnection(
                "jdbc:postgresql://127.0.0.1:" + port(node) + "/postgres", "postgres", "scratch");
    }

    String connection(String node) {
        return "host=127.0.0.1 port=" + port(node) + " user=postgres dbname=postgres sslmode=disable passfile="
                + passwords.computeIfAbsent(
                        node,
                        name -> cluster.newFile(
                                name + ".password", "*:*:*:*:scratch\n".getBytes(StandardCharsets.UTF_8)));
    }

    /** Starts a receiver of WAL that knows both nodes. */
    Programs.Running receive() {
        return cluster.start(
                "receive",
                "--set",
                "cluster.prod.receive.connection=" + connection("db2") + " host=127.0.0.1,127.0.0.1 port=" + port("db1")
                        + "," + port("db2"));
    }

    /** Stops Patroni, which shuts its server down. */
    void stop(String node) {
        Programs.Running patroni = running.remove(node);
        patroni.process().destroy();
        patroni.outcome(LIMIT);
    }

    /** Ends Patroni and its server as the loss of the host does. */
    void kill(String node) {
        running.remove(node).killNow();
        try {
            if (RunningServer.on(data(node)).isPresent()) {
                Cluster.kill(cluster.serverOn(
                        cluster.directory().relativize(data(node)).toString()));
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public void close() {
        List.copyOf(running.keySet()).forEach(this::kill);
        etcd.kill();
    }
}
