package io.tidemark.pipeline.setup.units;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.pipeline.base.config.ReceiveRules;
import io.tidemark.pipeline.base.config.RepositoryPlace;
import io.tidemark.pipeline.postgres.ServerUnit;
import io.tidemark.pipeline.restore.config.DebianClusters;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The sites that the test hosts do not have. The answers have the form of those of systemd 252. */
final class UnitsTest {
    private static final String SERVER = "postgresql-17.service";
    private static final String SERVICE = "tidemark.service";

    @TempDir
    Path root;

    private final Map<String, String> units = new HashMap<>();
    private final Systemctl systemd = new Systemctl(words -> Optional.of(
            words.get(0).equals("show")
                    ? units.getOrDefault(words.get(words.size() - 1), "LoadState=not-found\n")
                    : "postgres-exporter.service enabled enabled\n" + SERVER + " disabled enabled\n"));

    @BeforeEach
    void install() {
        unit(
                SERVER,
                "Before=postgresql.service",
                "UnitFileState=disabled",
                "Environment=A=b PGDATA=" + root + "/",
                "ExecStart={ path=/usr/pgsql-17/bin/postgres ; argv[]=/usr/pgsql-17/bin/postgres -D ${PGDATA} ; }");
        unit("postgres-exporter.service", "Environment=PGDATA=" + root, "ExecStart={ path=/bin/postgres_exporter ; }");
        unit(SERVICE);
    }

    private void unit(String name, String... lines) {
        units.put(name, "Id=" + name.replace("/nas", "nas.mount") + "\nLoadState=loaded\n" + String.join("\n", lines));
    }

    private UnitOrder order(ReceiveRules.Runner receiver) {
        return UnitOrder.of(
                systemd, Optional.of(SERVER), List.of(new RepositoryPlace.Directory(Path.of("/nas/pg"))), receiver);
    }

    private ServerService serverIn(String group) throws IOException {
        Files.writeString(root.resolve("postmaster.pid"), "4711\n");
        Files.writeString(Files.createDirectories(root.resolve("4711")).resolve("cgroup"), "0::" + group + "\n");
        return new ServerService(
                root, systemd, new ServerUnit(root, asked -> Optional.of("MainPID=1\n")), new DebianClusters(root));
    }

    @Test
    void filling_isNamedAsSystemdEscapesItsDirectory_andOrderedBeforeAServerThatItDoesNotKnow() {
        Path data = Path.of("/.srv/pg-17/my d\u00e4ta.1");
        String filling = "tidemark-filling@\\x2esrv-pg\\x2d17-my\\x20d\\xc3\\xa4ta.1.service";
        assertThat(FillingUnit.commands(systemd, data, Optional.of(SERVER))).isEmpty();

        unit(filling, "Before=system-postgresql.slice " + SERVER);
        unit("postgresql@17-main.service", "Slice=system-postgresql.slice");
        unit("our-postgres.service", "Slice=system.slice");
        String enable = "sudo systemctl enable '" + filling + "'";
        for (String known : List.of(SERVER, "postgresql@17-main.service")) {
            assertThat(FillingUnit.commands(systemd, data, Optional.of(known))).containsExactly(enable);
        }
        assertThat(String.join("\n", FillingUnit.commands(systemd, data, Optional.of("our-postgres.service"))))
                .contains("our-postgres.service.d", "'After=" + filling + "'", "daemon-reload")
                .endsWith(enable);
    }

    @Test
    void localDisk_needsNoDropIn() {
        unit("/nas", "Before=umount.target local-fs.target");

        assertThat(order(ReceiveRules.Runner.COMMAND).commands()).isEmpty();
    }

    @Test
    void shareWithoutATimeLimit_getsOne() {
        unit("/nas", "TimeoutUSec=infinity", "JobRunningTimeoutUSec=infinity");

        assertThat(order(ReceiveRules.Runner.SERVICE).missing())
                .isEqualTo(Map.of(
                        SERVER,
                        List.of("After=nas.mount", "After=" + SERVICE),
                        SERVICE,
                        List.of("After=nas.mount"),
                        "nas.mount",
                        List.of("JobRunningTimeoutSec=90")));
    }

    @Test
    void serviceThatComesAfterTheServer_getsNoDropInThatWouldMakeACycle() {
        unit(SERVICE, "After=postgresql.service");

        assertThat(order(ReceiveRules.Runner.SERVICE)).isEqualTo(new UnitOrder(Map.of(), SERVER));
    }

    @ParameterizedTest
    @ValueSource(strings = {"/user.slice/user-1000.slice/session-3.scope", "/system.slice/cron.service"})
    void serverOfALoginOrAJob_isHandedOver_andItsUnitIsEnabled(String group) throws IOException {
        assertThat(serverIn(group).neededHandOver().orElseThrow())
                .endsWith(root + " && sudo systemctl enable --now " + SERVER);
    }

    @ParameterizedTest
    @ValueSource(strings = {SERVER, "patroni.service", "pacemaker.service"})
    void serverOfItsUnitOrOfAClusterManager_staysThere(String unit) throws IOException {
        ServerService server = serverIn("/system.slice/" + unit);

        assertThat(server.neededHandOver()).isEmpty();
        assertThat(server.unit()).contains(unit);
    }
}
