package io.tidemark.it.manual;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.it.child.PostgresClients;
import io.tidemark.it.cluster.Fuse;
import io.tidemark.it.cluster.TestEnvironment;
import io.tidemark.pipeline.demo.scratch.Account;
import io.tidemark.pipeline.demo.scratch.ChildServer;
import io.tidemark.pipeline.demo.scratch.Programs;
import io.tidemark.pipeline.demo.scratch.ScratchDirectory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Clock;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.locks.LockSupport;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A machine as the manual assumes it, below a scratch directory. The directory has its own {@code /etc}, {@code /var} and
 * others, and commands are changed to use them. Servers listen only on Unix sockets, so that no port can be in use already.
 */
final class ManualHost implements AutoCloseable {
    private static final Duration LIMIT = Duration.ofMinutes(10);
    private static final Pattern OUR_PLACES = Pattern.compile("(?<![\\w./])/(etc|var|backup|srv|run|dev/shm)\\b");
    private static final Pattern PORT_OF_A_COPY = Pattern.compile("(?<=(?:-p|--port) )543[34]\\b");
    private static final Pattern ENDS_WITH = Pattern.compile("ends with ([0-9]+)");

    static final String DATA = "/var/lib/postgresql/17/main";

    /** Where the configuration of PostgreSQL is. */
    enum Layout {
        /** In {@code /etc/postgresql}, as in Debian's packages, managed by {@code pg_ctlcluster}. */
        DEBIAN,
        /** In the data directory. */
        PLAIN
    }

    private final Layout layout;
    private final ScratchDirectory scratch;
    private final Path root;
    private final Path launcher;
    private final Programs asCaller;
    private final String user;

    /** {@code restore --start} refuses a port that is in use, even if the server will only name its socket after it. */
    private final String portOfCopies = Integer.toString(ChildServer.freePort());

    private Programs programs;
    private boolean isNew;
    private boolean mayMount;

    ManualHost(TestEnvironment environment, Layout layout) throws IOException {
        this(environment, layout, Map.of());
    }

    /** @param more further variables of all programs, with the manual's paths */
    ManualHost(TestEnvironment environment, Layout layout, Map<String, String> more) throws IOException {
        this.layout = layout;
        this.scratch = environment.scratch();
        this.root = scratch.readable(environment.nextName());
        this.launcher = environment.product().launcher();
        String name = root.getFileName() + "/";
        for (String directory : List.of("etc", "var", "var/lib", "var/run", "bin", "backup", "outputs", "dev")) {
            scratch.readable(name + directory);
        }
        for (String directory :
                List.of("etc/postgresql", "var/lib/postgresql", "var/run/postgresql", "srv", "run", "dev/shm")) {
            scratch.given(name + directory);
        }
        Path postgres = PostgresClients.programs();
        Map<String, String> variables = new HashMap<>(Map.of(
                "PATH", root.resolve("bin") + ":" + launcher.getParent() + ":" + postgres + ":/usr/bin:/bin",
                "HOME", root.resolve("run").toString(),
                "PGHOST", place("/var/run/postgresql"),
                "PG_CLUSTER_CONF_ROOT", place("/etc/postgresql"),
                "TIDEMARK_CONFIG", place("/etc/tidemark/tidemark.yaml")));
        more.forEach((variable, value) -> variables.put(variable, place(value)));
        this.programs = environment.programs().with(variables).with(environment.warmJava());
        this.asCaller = new Programs(
                new Account(0, List.of()), root.resolve("outputs"), Map.of("PATH", "/usr/bin:/bin"), Clock.systemUTC());
        this.user = run("id -un").output().strip();
        program("pg_ctl", """
                case $1 in
                    stop) exec %1$s/pg_ctl "$@" ;;
                    *) exec %1$s/pg_ctl "$@" -o "-c listen_addresses='' -c unix_socket_directories=%2$s" ;;
                esac
                """.formatted(postgres, place("/var/run/postgresql")));
        program("pg_ctlcluster", """
                etc=%s/$1/$2
                data=$(sed -n "s/^data_directory = '\\(.*\\)'/\\1/p" $etc/postgresql.conf)
                exec pg_ctl $3 -s -w -D $data -l %s/$2.log \
                    -o "-c config_file=$etc/postgresql.conf -c hba_file=$etc/pg_hba.conf -c ident_file=$etc/pg_ident.conf"
                """.formatted(place("/etc/postgresql"), place("/run")));
    }

    /** Installs a shell script as a command. */
    void program(String name, String script) throws IOException {
        Path file = root.resolve("bin").resolve(name);
        Files.writeString(file, "#!/bin/sh\n" + script);
        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rwxr-xr-x"));
    }

    /** Starts Java anew for each later command. Only then do its two streams arrive in the order of a terminal. */
    void useOwnProcesses(TestEnvironment environment) {
        programs = programs.with(environment.realJava());
    }

    /** Lets later commands mount with FUSE. They need processes of their own, because the file system is their child. */
    void allowMounts() throws IOException {
        programs = Fuse.allow(root, programs);
        mayMount = true;
    }

    /** Returns whether the first machine has been replaced by this one. */
    boolean isNew() {
        return isNew;
    }

    /** Replaces paths and ports of the manual by those of this machine. */
    String place(String text) {
        String withPort = PORT_OF_A_COPY.matcher(text).replaceAll(portOfCopies);
        return OUR_PLACES.matcher(withPort).replaceAll(root + "/$1").replace("/usr/bin/tidemark", launcher.toString());
    }

    Path path(String text) {
        return Path.of(place(text));
    }

    /** Makes and starts a cluster, as the distribution's package would. */
    void createCluster() throws IOException {
        createCluster("");
    }

    /** @param settings further lines for {@code postgresql.auto.conf} */
    void createCluster(String settings) throws IOException {
        run("mkdir -p /var/lib/postgresql/17 && initdb -k -N -A trust -D " + DATA);
        run("echo \"checkpoint_timeout = 30s\" >> " + DATA + "/postgresql.conf");
        // `restore --start` does not call this host's pg_ctl. In both layouts, copies get this file from the backup.
        write(
                DATA + "/postgresql.auto.conf",
                "listen_addresses = ''\nunix_socket_directories = '/var/run/postgresql'\n" + settings);
        if (layout == Layout.DEBIAN) {
            run("mkdir -p /etc/postgresql/17/main && mv " + DATA + "/*.conf /etc/postgresql/17/main"
                    + " && mv /etc/postgresql/17/main/postgresql.auto.conf " + DATA);
            run("echo \"data_directory = '" + DATA + "'\" >> /etc/postgresql/17/main/postgresql.conf");
        }
        run(layout == Layout.DEBIAN ? "pg_ctlcluster 17 main start" : "pg_ctl start -w -D " + DATA);
    }

    /** Replaces the machine by a new one, which has only PostgreSQL's package. */
    void replaceMachine() throws IOException {
        isNew = true;
        run("pg_ctl stop -D " + DATA);
        run("tidemark daemon stop");

        run("rm -r /var/lib/postgresql/17/* /etc/tidemark/* /etc/postgresql/*"
                .replace(" /etc/postgresql/*", layout == Layout.DEBIAN ? " /etc/postgresql/17" : ""));
        if (layout == Layout.DEBIAN) {
            createCluster();
        }
    }

    /** Inserts a line at the beginning of one of PostgreSQL's configuration files. */
    void configure(String file, String line) {
        String directory = layout == Layout.DEBIAN ? "/etc/postgresql/17/main/" : DATA + "/";
        // The manual tells readers to write the name of their own system user there.
        String here = line.replaceFirst("^(tidemark +)postgres ", "$1" + user + " ");
        run(
                "{ printf '%s\\n' \"$LINE\"; cat " + directory + file + "; } > " + directory + "new && mv " + directory
                        + "new " + directory + file,
                Map.of("LINE", place(here)));
    }

    void write(String file, String text) {
        run("printf %s \"$TEXT\" > " + file, Map.of("TEXT", place(text)));
    }

    /** Runs a command of the manual. Does nothing if the command is for the other layout. */
    Optional<Programs.Outcome> run(String command, String comment) {
        if (comment.startsWith("as root")) {
            String text =
                    command.replace("-o postgres", "-o " + scratch.account().uid());
            return Optional.of(succeed(text, asCaller.run(List.of("sh", "-c", place(text)), root, LIMIT)));
        }
        Matcher ends = ENDS_WITH.matcher(comment);
        if (ends.lookingAt()) {
            Programs.Outcome outcome = attempt(command, Map.of());
            assertThat(outcome.exit()).as(command + "\n" + outcome.said()).isEqualTo(Integer.parseInt(ends.group(1)));
            return Optional.of(outcome);
        }
        if (layout == Layout.DEBIAN) {
            return Optional.of(run(command));
        }
        if (comment.startsWith("not on Debian: ")) {
            return Optional.of(run(comment.substring("not on Debian: ".length())));
        }
        return comment.startsWith("only on Debian") ? Optional.empty() : Optional.of(run(command));
    }

    Programs.Outcome run(String command) {
        return run(command, Map.of());
    }

    private Programs.Outcome run(String command, Map<String, String> environment) {
        return succeed(command, attempt(command, environment));
    }

    /** Runs a command that may fail. */
    Programs.Outcome attempt(String command, Map<String, String> environment) {
        Programs.Outcome outcome =
                programs.with(environment).run(List.of("bash", "-c", place(command)), path("/run"), LIMIT);
        System.out.println(layout + ", " + outcome.took().toMillis() + " ms$ " + command);
        return outcome;
    }

    /** Replaces the paths and the user of this machine by those of the manual. */
    String asInTheManual(String output) {
        return output.replace(launcher.toString(), "/usr/bin/tidemark")
                .replace(root.toString(), "")
                .replace("user=" + user, "user=postgres");
    }

    private static Programs.Outcome succeed(String command, Programs.Outcome outcome) {
        assertThat(outcome.exit()).as(command + "\n" + outcome.said()).isZero();
        return outcome;
    }

    /** Runs a query on the production server, and returns the first column of the first row. */
    String ask(String database, String sql) {
        return run("psql -XAtq -d " + database + " -c \"" + sql + "\"").output().strip();
    }

    /** Returns the label of the oldest backup. */
    String oldestBackup() {
        return run("find /backup/tidemark/main -mindepth 3 -maxdepth 3 -path '*backup/2*Z-*' -printf '%f\\n' | sort | head -1")
                .output()
                .strip();
    }

    /** Waits until a query on the production server returns this answer. The server may still be starting. */
    void await(String database, String sql, String answer) {
        String last = "";
        for (int tenths = 0; tenths < 1_200; tenths++) {
            Programs.Outcome outcome =
                    programs.run(List.of("psql", "-XAtq", "-d", database, "-c", sql), path("/run/"), LIMIT);
            last = outcome.said();
            if (last.equals(answer)) {
                return;
            }
            LockSupport.parkNanos(100_000_000);
        }
        throw new AssertionError("not within two minutes: " + sql + " = " + answer + ", but " + last);
    }

    @Override
    public void close() throws IOException {
        for (String data : List.of(DATA, "/var/lib/postgresql/18/main", "/srv/copy", "/srv/some", "/srv/staging")) {
            if (Files.exists(path(data + "/postmaster.pid"))) {
                programs.run(List.of("pg_ctl", "stop", "-m", "immediate", "-D", place(data)), path("/run/"), LIMIT);
            }
        }
        programs.run(List.of("tidemark", "daemon", "stop"), path("/run/"), LIMIT);
        if (mayMount) {
            Fuse.release(root, programs);
        }
        ScratchDirectory.delete(root);
    }
}
