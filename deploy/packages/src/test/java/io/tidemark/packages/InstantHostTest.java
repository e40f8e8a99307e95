package io.tidemark.packages;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import org.junit.jupiter.api.Test;

/** An instant recovery of Debian's cluster goes through an update of the package, a reboot, and the death of its host. */
final class InstantHostTest {
    @Test
    void filling_survivesAnUpdateAndReboots_andKeepsItsPackage() throws IOException {
        try (TestHost host = TestHost.start()) {
            new Site(host).install();
            new FirstSteps(host, "tidemark").archive();
            InstantRecovery recovery = new InstantRecovery(host, Site.UNIT, Site.DATA);
            String ballast = recovery.prepare();
            recovery.commit();
            recovery.begin("");
            recovery.commit();

            TestHost.Outcome removal = host.run("dpkg --remove tidemark");
            assertThat(removal.said()).contains("its instant recovery has not ended");
            assertThat(removal.code()).isNotZero();
            host.succeed("dpkg -i " + Release.packaged(".deb"));
            recovery.killFiller();
            host.sql("UPDATE dropped SET g = 0 WHERE g = 400000");
            assertThat(host.shutDown(Site.DATA)).isEmpty();
            recovery.boot(2);
            recovery.commit();
            assertThat(host.shutDown(Site.DATA)).isEmpty();
            recovery.boot(3);
            assertThat(host.succeed("cat /var/log/postgresql/*.log | sed -n '/selected new timeline/,$p'"))
                    .doesNotContain("was not properly shut down", "PANIC");
            host.sql("DROP TABLE dropped");
            recovery.commit();
            host.kill();
            recovery.boot(4);
            recovery.finish(ballast);
        }
    }
}
