package io.tidemark.packages;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/** The life of a host whose repository is on a share, and whose commits wait for the service. Each test leaves it in that state. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class ServiceTest {
    /** mount runs this program for the type "share". As with NFS, it hangs while the share is away. */
    private static final String MOUNT = """
            #!/bin/sh
            while [ -e /srv/away ]; do sleep 1; done
            [ ! -e /srv/slow ] || sleep 15
            exec mount --bind /srv/disk "$2"
            """;

    private TestHost host;
    private Site site;

    @BeforeAll
    void setUp() throws IOException {
        host = TestHost.start();
        site = new Site(host);
        host.write("/sbin/mount.share", MOUNT);
        host.succeed("""
                chmod +x /sbin/mount.share
                install -d -o postgres /srv/disk
                echo 'nas /mnt/pg-backups share _netdev,nofail,x-systemd.mount-timeout=30 0 0' >>/etc/fstab
                systemctl daemon-reload && systemctl start /mnt/pg-backups
                """);
        String setup = site.fiveCommands(
                "",
                "--repository /mnt/pg-backups/tidemark --set backup.checkpoint=fast"
                        + " --set cluster.main.receive.in-daemon=true --set cluster.main.receive.synchronous=true");
        host.type(Instructions.dropIns(setup));
        site.synchronise();
        // A restore brings back the settings of its backup.
        site.tidemark("backup");
    }

    @AfterAll
    void close() throws IOException {
        if (host != null) {
            host.close();
        }
    }

    @Test
    void commands_workInADirectoryThatCannotBeReadOrIsGone_andRelativePathsMeanNoOtherFile() throws IOException {
        for (String directory : List.of(
                "cd /root",
                "mkdir -p /root/open && cd /root/open",
                "install -d -m 711 /srv/blind && cd /srv/blind",
                "mkdir /tmp/gone && cd /tmp/gone && rmdir /tmp/gone")) {
            String tidemark = directory + " && sudo -u postgres tidemark ";
            assertThat(host.succeed(tidemark + "info")).contains("main");
            TestHost.Outcome relative = host.run(tidemark + "info --config etc/tidemark/tidemark.yaml");
            assertThat(relative.code()).as(relative.said()).isEqualTo(2);
        }
    }

    @Test
    void check_warnsWithoutTheDropIns_andItsHintWritesThem() throws IOException {
        host.succeed("rm /etc/systemd/system/*.d/tidemark.conf && systemctl daemon-reload");
        String said = site.tidemark("check --dry-run");
        assertThat(said).containsPattern("WARN +systemd +the units are not ordered");

        host.type(Instructions.dropIns(said));

        assertThat(site.tidemark("check --dry-run")).containsPattern("OK +systemd");
    }

    @Test
    void reboot_archivesTheLastSegment_andJobsThatAreDueWaitForShareAndServer() throws IOException {
        // The service gets a schedule at the next boot, and both jobs are overdue then.
        host.write(
                "/etc/systemd/system/tidemark.service.d/slow.conf",
                "[Service]\nEnvironment='TIDEMARK_CLUSTER__MAIN__BACKUP__SCHEDULE=%1$s' 'TIDEMARK_CLUSTER__MAIN__REHEARSE__SCHEDULE=%1$s'\n"
                        .formatted(scheduleThatIsDue()));
        host.succeed("touch /srv/slow");
        host.write("/etc/systemd/system/postgresql@.service.d/slow.conf", "[Service]\nExecStartPre=sleep 15\n");
        host.sql("INSERT INTO ship VALUES (0)");

        List<String> notArchived = host.shutDown(Site.DATA);
        host.boot();

        assertThat(notArchived).isEmpty();
        host.succeed("rm /srv/slow /etc/systemd/system/*.d/slow.conf && systemctl daemon-reload");
        String shutdown = host.succeed("journalctl -b -1 -o cat _PID=1 | grep -E '^(Stop|Unmount)'");
        assertThat(shutdown)
                .containsSubsequence("Stopped postgresql@15-main", "Stopping tidemark", "Unmounting mnt-pg");
        String log = "journalctl -b -u tidemark -o cat";
        host.awaitSuccess(log + " | grep -E 'TM-SCH-0(09|1[012]).*job=rehearse'");
        assertThat(host.succeed(log)).contains("TM-SCH-002", "TM-SCH-009").doesNotContain("ERROR");
        host.succeed("systemctl restart tidemark");
        site.awaitReceiver();
        site.tidemark("check");
    }

    @Test
    void shareThatIsAway_andABrokenTidemark_neitherStopTheServerNorKeepItFromStarting() throws IOException {
        String started = host.sql("SELECT pg_postmaster_start_time()");
        host.succeed("systemctl stop tidemark && umount -l /mnt/pg-backups");
        assertThat(host.sql("SELECT pg_postmaster_start_time()")).isEqualTo(started);
        host.succeed("touch /srv/away && echo 'no: such setting' >>/etc/tidemark/tidemark.yaml");

        host.shutDown(Site.DATA);
        host.boot();

        site.requireInUnit(Site.UNIT, Site.DATA);
        assertThat(host.sql("SELECT count(*) >= 1000 FROM ship")).isEqualTo("t");
        assertThat(host.run("systemctl is-active tidemark /mnt/pg-backups").code())
                .isNotZero();
        host.succeed("rm /srv/away && systemctl start /mnt/pg-backups && sed -i '$d' /etc/tidemark/tidemark.yaml");
        site.awaitReceiver();
        host.sql("SELECT pg_reload_conf()");
        host.awaitSuccess("! ls " + Site.DATA + "/pg_wal/archive_status | grep -q ready");
    }

    @Test
    void update_letsARunningBackupEnd_andRestartsTheServiceOnceWithoutAPause() throws IOException {
        String log = site.logFromNow();
        String old = host.succeed("systemctl show -P MainPID tidemark");
        site.tidemark("config set cluster.main.backup.schedule=" + TestHost.quoted(scheduleThatIsDue()));
        host.type("sudo systemctl reload tidemark");
        host.succeed(
                "until " + log + " | grep -q TM-SCH-001; do sleep 0.2; done; kill -STOP $(pgrep -P " + old + " java)");

        host.type("sudo apt install -y --reinstall " + Release.packaged(".deb"));

        host.awaitSuccess(log + " | grep -E 'TM-DMN-0(02|10)'");
        String segment = host.sql("INSERT INTO ship VALUES (0); SELECT pg_walfile_name(pg_switch_wal())");
        host.awaitSql("SELECT last_archived_wal >= '" + segment + "' FROM pg_stat_archiver", "t");
        assertThat(host.succeed("systemctl show -P MainPID tidemark")).isEqualTo(old);
        host.succeed("kill -CONT $(pgrep -P " + old + " java)");
        host.awaitSuccess(log + " | grep TM-DMN-001");
        site.awaitReceiver();
        host.sql("INSERT INTO ship VALUES (0)");
        assertThat(host.succeed(log.replace("-o cat", "-o short-precise")))
                .containsSubsequence("TM-DMN-010", "TM-SCH-002", "TM-DMN-002", "TM-DMN-001")
                .containsOnlyOnce("TM-DMN-001")
                .doesNotContain("Failed with result");
        assertThat(host.succeed("systemctl show -P RestartUSec tidemark")).isEqualTo("100ms");
    }

    @Test
    void restoreInPlace_printsTheHandOver_whichAlsoWorksAfterAFailedRestart() throws IOException {
        host.sql("INSERT INTO ship VALUES (0)");
        String rows = host.sql("SELECT count(*) FROM ship");
        String time = host.sql("SELECT now()");
        host.sql("DROP TABLE ship");
        String manual = Instructions.block("recover/on-call.md", "--in-place")
                .replaceAll("--time '.*'", "--time '" + time + "'");

        String said =
                host.type("sudo -u postgres bash -ec " + TestHost.quoted(manual.replaceFirst(".*--dry-run\n", "")));

        assertThat(host.run("sudo -u postgres tidemark check --dry-run").said())
                .containsPattern("WARN +systemd +the server runs outside")
                .contains(Instructions.handOver(said));
        assertThat(host.run("systemctl restart " + Site.UNIT).code()).isNotZero();
        host.type(Instructions.handOver(said));
        site.requireInUnit(Site.UNIT, Site.DATA);
        assertThat(host.succeed("pg_lsclusters")).contains("online");
        assertThat(host.sql("SELECT count(*) FROM ship")).isEqualTo(rows);
        host.sql("INSERT INTO ship VALUES (0)");
        assertThat(site.tidemark("check --verbose")).containsPattern("OK +systemd");
    }

    @Test
    void removal_isRefusedWhileCommitsWaitForTheService_andAPurgeKeepsTheKeys() throws IOException {
        TestHost.Outcome refused = host.run("apt remove -y tidemark");
        assertThat(refused.code()).isNotZero();
        assertThat(refused.said()).contains("synchronous_standby_names");
        host.sql("INSERT INTO ship VALUES (0)");

        host.sql("ALTER SYSTEM RESET synchronous_standby_names");
        host.sql("SELECT pg_reload_conf()");
        host.type("sudo apt purge -y tidemark");

        host.sql("INSERT INTO ship VALUES (0)");
        new Update(host).awaitEndOf("/usr/lib/tidemark");
        assertThat(host.succeed("find /etc/systemd -name tidemark.service")).isEmpty();
        site.install();
        host.type("sudo systemctl enable --now tidemark");
        site.synchronise();
    }

    /**
     * Waits for the full minute after the next one, and returns it as a daily schedule. A backup from the minute before would count as the
     * scheduled one, because the clocks of nodes may differ.
     */
    private String scheduleThatIsDue() throws IOException {
        return host.succeed("sleep $((120 - $(date +%-S))); date '+%-M %-H * * *'");
    }
}
