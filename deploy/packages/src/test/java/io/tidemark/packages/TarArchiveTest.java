package io.tidemark.packages;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import org.junit.jupiter.api.Test;

/** Installs the tar archive on a system without Java, as docs/start/install.md says. */
final class TarArchiveTest {
    @Test
    void tarArchive_backsUpAndRestores_withNothingElseInstalled() throws IOException {
        try (TestHost host = TestHost.start()) {
            assertThat(host.run("command -v java").code()).isNotZero();
            host.succeed("mkdir -p /opt/tidemark && tar -xzf " + Release.packaged(".tar.gz")
                    + " -C /opt/tidemark && ln -sfn $(ls /opt/tidemark) /opt/tidemark/current");
            String tidemark = "/opt/tidemark/current/bin/tidemark";
            assertThat(host.asPostgres("TIDEMARK_JAVA_OPTS=-Xlog:class+load " + tidemark + " archive-push --help"))
                    .as("the class-data archive fits where it is unpacked")
                    .contains("io.tidemark.pipeline.Main source: shared objects file");

            FirstSteps steps = new FirstSteps(host, tidemark);
            steps.archive();
            steps.backUpAndRestore();
        }
    }
}
