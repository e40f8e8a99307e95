package io.tidemark.pipeline.cli;

import static io.tidemark.pipeline.base.control.Await.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.pipeline.base.config.reading.ConfigurationReader;
import io.tidemark.pipeline.base.event.EventLog;
import io.tidemark.pipeline.maintenance.init.Owners;
import io.tidemark.pipeline.repository.catalog.Repository;
import io.tidemark.pipeline.repository.catalog.layout.SystemIdentifier;
import io.tidemark.pipeline.runtime.Engine;
import io.tidemark.pipeline.runtime.Occasion;
import io.tidemark.pipeline.runtime.Site;
import io.tidemark.pipeline.version.ProductBuild;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Clock;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** See {@code src/test/resources/released/README.md}. */
final class ReleasedOwnerTest {
    private static final Owners.Owner OWNER = new Owners.Owner(
            SystemIdentifier.parse("7723512127349270324"), 15, "shop", "5f0c8a0e-6d0b-4c57-9a55-0d6f6c1f2b7e");

    @Test
    void storedOwner_keepsOtherNamespacesOut_andKnowsItsUpgrade(@TempDir Path directory) throws IOException {
        Site site = new ReleasedRepository(directory, "65ff78c-owner")
                .commands
                .site(new Engine(Clock.systemUTC(), Map.of(), ProductBuild::line), EventLog.silent())
                .forFile(
                        ConfigurationReader.read("tidemark.yaml", List.of(), Map.of(), directory),
                        Occasion.COMMAND,
                        EventLog.silent());
        SystemIdentifier other = SystemIdentifier.parse("7723512127349270325");
        try (Repository repository = await(site.open(
                site.configuration().cluster("shop"),
                site.configuration().repositories(List.of()).get(0)))) {
            Owners owners = Owners.of(repository);

            assertThat(owners.known()).containsExactly(OWNER);
            assertThatThrownBy(() -> owners.requireOpenTo("staging", other))
                    .hasMessageContaining("in the namespace shop");
            assertThat(owners.isUpgrade(new Owners.Owner(other, 18, "shop", OWNER.uid())))
                    .isTrue();
            assertThat(owners.isUpgrade(new Owners.Owner(other, 18, "shop", "another-cluster")))
                    .isFalse();
            assertThat(owners.isUpgrade(new Owners.Owner(other, 15, "shop", OWNER.uid())))
                    .isFalse();
        }
    }

    @Test
    void repository_isSound(@TempDir Path directory) throws IOException {
        new ReleasedRepository(directory, "65ff78c-owner").run(0, "verify");
    }
}
