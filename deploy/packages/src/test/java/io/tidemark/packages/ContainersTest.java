package io.tidemark.packages;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.testcontainers.containers.GenericContainer;

/** Runs the image under Podman in a test host. The script {@code engine} makes the other images from that host's programs. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class ContainersTest {
    private static final String PAGE = "platforms/containers.md";
    private static final String ROWS = "SELECT count(*), pg_is_in_recovery() FROM ship";
    private static final String TABLE = "CREATE TABLE ship AS SELECT * FROM generate_series(1, 1000)";
    private static final int MEMORY_MIB = 256;

    /** Runs a command, and prints the largest memory use of its Java. A test host's engine does not enforce limits. */
    private static final String MEASURED = """
            %s &
            peak=0
            while [ -d /proc/$! ]; do
                for process in $(pgrep -f 'java .*MaxRAM=[0-9]'); do
                    now=$(awk '/^VmHWM/ {print $2}' /proc/$process/status 2>/dev/null) || continue
                    [ "${now:-0}" -le $peak ] || peak=$now
                done
                sleep 0.1
            done
            wait $! && echo peak $((peak / 1024))
            """;

    private TestHost host;

    @BeforeAll
    void startEngine() throws IOException {
        host = TestHost.start(Release.ROOT + "/deploy/compose:/example");
        host.succeed("systemctl stop " + Site.UNIT + " && /scripts/engine");
        host.succeed("export BUILDAH_ISOLATION=chroot; docker build -t kms /example/kms; docker build -t server"
                + " --build-arg POSTGRES_VERSION=15 --build-arg TIDEMARK_VERSION=" + Release.VERSION
                + " /example/postgres");
    }

    @AfterEach
    void removeContainers() throws IOException {
        host.run("for name in $(podman ps -aq); do podman logs --tail 20 $name; done");
        host.succeed("podman rm --all --force --time 0 && podman volume rm --all");
    }

    @AfterAll
    void close() throws IOException {
        if (host != null) {
            host.close();
        }
    }

    @Test
    void manualsCommand_backsUpWithTheConfigurationOfSetup_andNoAdviceNamesSystemd() throws IOException {
        assertThat(host.succeed(
                        Instructions.block("start/install.md", "docker load").replace("-i ", "-i /packages/")))
                .contains("tidemark " + Release.VERSION);
        String manual = Instructions.block(PAGE, "--read-only").strip();
        String server = "docker run -d --name db -e POSTGRES_PASSWORD=test "
                + Instructions.printed(manual, "-v .*(?=:ro)").replace("/var/run", "/run") + " server";
        host.succeed("install -d -o 999 -m 700 /etc/tidemark && " + server + " && docker exec db chown 999 /backup");
        String psql = "docker exec -u 999 db psql -XAtqc ";
        awaitAnswer(psql, "SELECT 1", "1");
        host.succeed(psql + TestHost.quoted(TABLE));
        host.succeed(
                "docker exec -u 999 db tidemark setup --repository /backup --recovery-key /dev/shm --yes --set backup.checkpoint=fast && docker restart db");
        awaitAnswer(psql, "SELECT 1", "1");
        assertThat(host.succeed("docker exec -u 999 db tidemark setup"))
                .contains("tidemark daemon")
                .doesNotContain("systemctl");
        assertThat(host.run(manual.replaceFirst("backup$", "check --dry-run")).said())
                .contains("`tidemark daemon")
                .doesNotContain("systemctl");
        assertThat(host.succeed("cat /etc/tidemark/tidemark.yaml")).contains("user=postgres");

        // Older versions have written no role.
        host.succeed("sed -i 's/ user=postgres//' /etc/tidemark/tidemark.yaml");
        inLittleMemory(manual);

        host.succeed(psql + "'INSERT INTO ship VALUES (1001)' && docker stop -t 300 db && docker rm db");
        String volumes = "/etc/tidemark /var/lib/containers/storage/volumes/{backup,pgdata}/_data";
        host.succeed("rm -r /var/lib/containers/storage/volumes/pgdata/_data/* && chown -R 12345 " + volumes);
        inLittleMemory(manual.replace("--user 999", "--user 12345 --passwd=false")
                .replaceFirst("backup$", "restore --to /var/lib/postgresql/data --same-cluster"));
        host.succeed("chown -R 999 " + volumes + " && " + server);
        awaitAnswer(psql, ROWS, "1001|f");
    }

    private void inLittleMemory(String command) throws IOException {
        String limited =
                command.replace("--memory 256m", "--memory 256m -e TIDEMARK_JAVA_OPTS=-XX:MaxRAM=" + MEMORY_MIB + "m");
        assertThat(Integer.parseInt(
                        Instructions.printed(host.succeed(MEASURED.formatted(limited)), "(?<=peak )[0-9]+")))
                .isStrictlyBetween(0, MEMORY_MIB);
    }

    @Test
    void composeExample_takesAScheduledBackup_andRestoresALostVolume() throws IOException {
        host.succeed("mkdir -p compose && cp -R /example/{compose.yaml,kms,postgres} compose/");
        // Debian 12 has Compose as a program of its own.
        String shell = "cd compose; export POSTGRES_VERSION=15 COMPOSE_DOCKER_CLI_BUILD=1 BUILDAH_ISOLATION=chroot\n"
                + "docker() { if [ $1 = compose ]; then docker-compose \"${@:2}\"; else command docker \"$@\"; fi; }\n";
        String psql = "docker exec compose_postgres_1 psql -XAtqc ";

        String sheet = host.succeed(shell + Instructions.block(PAGE, "init --create-keys"));
        host.succeed(shell
                + Instructions.block(PAGE, "=ROOT")
                        .replace("=ROOT", "=" + Instructions.printed(sheet, "(?<=root: )\\w+")));
        host.succeed("grep -q PRIVATE /dev/shm/recovery.key && " + psql + TestHost.quoted(TABLE));
        host.awaitSuccess("docker logs compose_tidemark_1 2>&1 | grep TM-SCH-002");
        host.succeed(shell + Instructions.block(PAGE, "tidemark check"));
        host.succeed(psql + "'INSERT INTO ship VALUES (1001)'");

        host.succeed(shell + "docker compose down && docker volume rm compose_pgdata");
        host.succeed(shell + Instructions.block(PAGE, "tidemark restore"));

        awaitAnswer(psql, ROWS, "1001|f");
        host.succeed(psql + "'INSERT INTO ship VALUES (1002)'");
    }

    @Test
    void stackOfTestcontainers_restoresARemovedServerIntoANewContainer() throws Exception {
        try (ContainerStack stack = ContainerStack.on(host)) {
            stack.tidemark("none", "init", "--create-keys", "--without-recovery-key");
            try (GenericContainer<?> server = stack.postgres("first")) {
                ContainerStack.sql(server, TABLE);
                stack.tidemark("first", "backup", "--checkpoint", "fast");
                ContainerStack.sql(server, "INSERT INTO ship VALUES (1001)");
                ContainerStack.sql(server, "SELECT pg_create_restore_point('before')");
                ContainerStack.sql(server, "DROP TABLE ship");
                String last = ContainerStack.sql(server, "SELECT pg_walfile_name(pg_switch_wal())");
                awaitAnswer(
                        "docker exec -u 999 " + server.getContainerId() + " psql -XAtqc ",
                        "SELECT last_archived_wal >= '" + last + "' FROM pg_stat_archiver",
                        "t");
            }
            host.succeed("rm -r /srv/stack/first");

            stack.tidemark("second", "restore", "--to", ContainerStack.DATA, "--same-cluster", "--name", "before");

            try (GenericContainer<?> server = stack.postgres("second")) {
                assertThat(ContainerStack.sql(server, ROWS)).isEqualTo("1001|f");
            }
        }
    }

    private void awaitAnswer(String psql, String query, String expected) throws IOException {
        host.awaitSuccess("said=$(" + psql + TestHost.quoted(query) + " 2>&1) && [ \"$said\" = '" + expected + "' ]");
    }
}
