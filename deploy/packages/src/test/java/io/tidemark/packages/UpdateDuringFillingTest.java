package io.tidemark.packages;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import org.junit.jupiter.api.Test;

/** The last release begins an instant recovery, and the package is updated before the filling has ended. */
final class UpdateDuringFillingTest {
    private static final String FILE_SYSTEM = "$(pgrep -x tidemark-fs)";

    /** The file system starts the launcher, which starts Java. */
    private static final String FILLER = "$(pgrep -x java -P $(pgrep -P " + FILE_SYSTEM + "))";

    /** The old filler loads the classes for the end of a filling only after the update, so its jars must still be there. */
    @Test
    void olderFiller_goesOnAfterTheUpdate_andEndsTheFilling() throws IOException {
        try (TestHost host = TestHost.start(Update.olderPackage() + ":/older.deb")) {
            host.succeed("dpkg -i /older.deb");
            new FirstSteps(host, "tidemark").archive();
            InstantRecovery recovery = new InstantRecovery(host, Site.UNIT, Site.DATA);
            String ballast = recovery.prepare();
            recovery.begin("");
            recovery.commit();

            update(host, recovery);

            // If this filler failed, a later one would end the filling, and the files would still be there.
            host.succeed("tail --pid " + FILLER + " -f /dev/null && test ! -e " + Site.DATA + "/tidemark.filling");
            recovery.requireEnd(ballast);
            assertThat(host.sql("SELECT count(*) / 100 FROM notes")).isEqualTo("2");
            new Site(host).tidemark("verify --deep");
        }
    }

    /** The new filler speaks with the old file system, and decrypts the old one's keys. The new file system reads the old map. */
    @Test
    void encryptedFilling_ofTheOlderVersion_isContinuedByTheNewFiller_andAfterTheHostHasDied() throws IOException {
        EncryptedServer server = EncryptedServer.assumed();
        try (TestHost host = server.boot(Update.olderPackage())) {
            server.start(host);
            host.succeed("dpkg -i /older.deb");
            EncryptedServer.archive(host);
            InstantRecovery recovery = new InstantRecovery(host, EncryptedServer.UNIT, EncryptedServer.DATA);
            String ballast = recovery.prepare();
            String first = host.sql(rowsOfPage(13_000));
            String second = host.sql(rowsOfPage(16_000));
            recovery.begin("--pg-bin " + server.programs() + "/bin");
            recovery.commit();

            String older = update(host, recovery);
            assertThat(host.sql(rowsOfPage(13_000))).isEqualTo(first).startsWith("4|");

            recovery.killFiller();
            assertThat(host.sql(rowsOfPage(16_000))).isEqualTo(second).startsWith("4|");
            assertThat(versionOf(host, FILLER)).isEqualTo(current(host));
            assertThat(versionOf(host, FILE_SYSTEM)).isEqualTo(older);

            host.kill();
            recovery.boot(2);
            assertThat(versionOf(host, FILE_SYSTEM)).isEqualTo(current(host));
            recovery.finish(ballast);
            assertThat(host.sql("SELECT pg_tde_is_encrypted('ballast')")).isEqualTo("t");
            EncryptedServer.requireNoPlaintext(host);
        }
    }

    /** Installs the new package, which must leave both processes alone. Returns the directory of their version. */
    private static String update(TestHost host, InstantRecovery recovery) throws IOException {
        String older = current(host);
        String said = host.succeed("tidemark --version");
        String processes = host.succeed("echo " + FILE_SYSTEM + " " + FILLER);

        host.succeed("dpkg -i " + Release.packaged(".deb"));

        assertThat(host.succeed("tidemark --version")).isNotEqualTo(said);
        recovery.requireFilling();
        recovery.commit();
        assertThat(host.succeed("echo " + FILE_SYSTEM + " " + FILLER)).isEqualTo(processes);
        assertThat(versionOf(host, FILLER)).isEqualTo(older).isNotEqualTo(current(host));
        host.succeed("test -d " + older);
        return older;
    }

    /** The slow filling reaches these pages last, so the filler must fetch them for the query. */
    private static String rowsOfPage(int page) {
        return "SELECT count(*), sum(hashtext(noise::text)) FROM ballast WHERE ctid >= '(%d,0)' AND ctid < '(%d,0)'"
                .formatted(page, page + 1);
    }

    private static String current(TestHost host) throws IOException {
        return host.succeed("readlink -f /usr/lib/tidemark/current");
    }

    private static String versionOf(TestHost host, String process) throws IOException {
        return host.succeed("readlink /proc/" + process + "/exe | cut -d/ -f1-5");
    }
}
