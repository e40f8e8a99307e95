package io.tidemark.it.manual;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.it.cluster.Cluster;
import io.tidemark.it.cluster.Ledger;
import io.tidemark.it.cluster.PlaintextSearch;
import io.tidemark.it.cluster.TestEnvironment;
import io.tidemark.it.keys.Vault;
import io.tidemark.it.kmip.PyKmip;
import java.io.IOException;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** With the defaults of {@code setup}, the KMS protects the backups, and neither its outage nor its loss costs a commit. */
@ExtendWith(TestEnvironment.Provided.class)
final class KmsDefaultsTest {
    private final TestEnvironment environment;
    private final Cluster cluster;
    private final Ledger ledger = new Ledger(134_001);
    private final String setup;

    KmsDefaultsTest(TestEnvironment environment) throws IOException {
        this.environment = environment;
        cluster = Cluster.encrypted(environment)
                .withKeysSetUpLater()
                .withOwnProcesses()
                .withClock(environment.clock());
        setup = "tidemark setup --yes --data-directory $PGDATA --recovery-key $SAFE --repository "
                + cluster.newDirectory("backups");
    }

    @AfterEach
    void close() throws IOException {
        cluster.close();
        environment.clock().reset();
    }

    @Test
    void onPyKmip() throws Exception {
        try (PyKmip kms = PyKmip.startedIn(environment.scratch().readable(environment.nextName()));
                ShellNode primary = new ShellNode(cluster, "data").withNewServer()) {
            primary.loadPgTde();
            primary.add(kms);
            live(primary, "kms", kms::kill);
        }
    }

    @Test
    void onVault_whichRefusesTheKeyAtFirst() throws Exception {
        try (Vault vault = Vault.startedIn(environment.scratch().readable(environment.nextName()));
                ShellNode primary = new ShellNode(cluster, "data").withNewServer()) {
            primary.loadPgTde();
            primary.add(vault, vault.token("pg", "secret", "\"create\", \"read\", \"list\""));
            primary.rotate("trial", "vault");
            vault.token("pg", "secret", "\"read\", \"list\"");

            assertThat(primary.ended(5, setup)).contains("cannot be made in Vault", "--key-file");
            assertThat(primary.etc().toFile().list()).doesNotContain("box.key", "tidemark.yaml", "recovery.key.pub");
            assertThat(primary.must(setup + " --dry-run --key-file $ETC/own.key"))
                    .containsPattern("repository key .*/own.key");

            vault.token("pg", "secret", "\"create\", \"read\", \"list\"");
            live(primary, "vault", vault::restart);
        }
    }

    private void live(ShellNode primary, String provider, Runnable outage) throws Exception {
        primary.rotate("first", provider);
        primary.encryptAll();
        try (Connection session = primary.connect()) {
            ledger.create(session);
        }
        String sheet = primary.must(setup);
        primary.write(ledger);
        primary.rotate("second", provider);
        primary.must("tidemark keys rotate");
        primary.write(ledger);
        try (ShellNode standby = standbyOf(primary)) {
            outage.run();
            requireThatTheDiskOpensNothing(primary);
            failOverInALongOutage(primary, standby);
            primary.lose();
            standby.lose();
        }
        try (ShellNode next = new ShellNode(cluster, "next")) {
            next.takeOver(sheet, LostHost.withoutKms(sheet));
            next.requireRowsOf(ledger);
            next.must(LostHost.line("tidemark setup .*", sheet) + " --yes --trust-saved yes --data-directory $PGDATA");
            next.write(ledger);
            next.must("tidemark verify");
        }
    }

    private ShellNode standbyOf(ShellNode primary) throws SQLException {
        ShellNode standby = new ShellNode(cluster, "standby");
        standby.must("cp -p " + primary.etc() + "/*.* $ETC; sed -i 's#" + primary.data() + "$#'$PGDATA'#; s/port="
                + primary.port() + "/port='$PGPORT/ $TIDEMARK_CONFIG");
        standby.must("tidemark restore --standby --to $PGDATA --primary \"host=$PGHOST user=postgres port="
                + primary.port() + "\"");
        standby.must("sed -i 's#" + primary.etc() + "#'$ETC# $PGDATA/postgresql.auto.conf");
        standby.start();
        awaitReplay(primary, standby);
        // This daemon begins after the replay of the rotation, and gets no call.
        standby.must("tidemark daemon stop; tidemark daemon --background >/dev/null 2>&1 &");
        Cluster.await(
                cluster.serverOn("standby"),
                () -> standby.run("tidemark daemon status")
                        .said()
                        .contains("the repository key and pg_tde's principal key"),
                "its daemon has the keys");
        return standby;
    }

    private static void awaitReplay(ShellNode primary, ShellNode standby) throws SQLException {
        try (Connection ahead = primary.connect();
                Connection behind = standby.connect()) {
            String flushed = Cluster.text(ahead, "SELECT pg_current_wal_flush_lsn()");
            Cluster.await(
                    behind, "SELECT pg_last_wal_replay_lsn() >= '" + flushed + "'", "the standby has all commits");
        }
    }

    /** The thief has all files of the host, and the repository. No file there is a recipient of the keyset. */
    private void requireThatTheDiskOpensNothing(ShellNode primary) throws IOException {
        try (ShellNode thief = new ShellNode(cluster, "thief")) {
            thief.must("cp -p " + primary.etc() + "/*.* $ETC");
            String said = thief.ended(
                    5,
                    "tidemark restore --to $PGDATA --principal-key own:key --create-principal-key --set keys.provider.own.file=$ETC/ring");
            assertThat(said).contains("--set keys.recovery-key=");
        }
        assertThat(primary.etc().toFile().list())
                .containsOnly("tidemark.yaml", "recovery.key.pub", "recovery.key.pub.private-half", "state");
        assertThat(PlaintextSearch.in(primary.etc(), Pattern.compile("PRIVATE KEY")))
                .isEmpty();
        assertThat(PlaintextSearch.in(cluster.directory().resolve("backups"), Pattern.compile("\"kind\": ?\"file\"")))
                .isEmpty();
    }

    private void failOverInALongOutage(ShellNode primary, ShellNode standby) throws SQLException, IOException {
        environment.clock().passDays(2);
        primary.write(ledger);
        String before = read(primary);
        primary.must("tidemark config set cluster.main.retention.window=15d");
        Cluster.await(cluster.serverOn("data"), () -> !read(primary).equals(before), "the daemon has read the file");
        primary.write(ledger);
        primary.ended(5, "tidemark backup");
        awaitReplay(primary, standby);
        primary.must("pg_ctl stop -s -m immediate");

        assertThat(standby.must("tidemark promote")).contains("with every commit");

        standby.requireRowsOf(ledger);
        standby.write(ledger);
    }

    /** Returns when the daemon has read its configuration. */
    private static String read(ShellNode node) {
        return node.must("tidemark daemon status | grep '^configuration'");
    }
}
