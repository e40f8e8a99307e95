package io.tidemark.pipeline.base.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.pipeline.base.config.reading.ConfigurationReader;
import io.tidemark.pipeline.base.failure.TidemarkException;
import io.tidemark.sinks.cloud.CloudSettings;
import io.tidemark.sinks.cloud.CloudSettings.Login;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class AzureAndGoogleSettingsTest {
    private static final String AZURE = "azure.account=shop azure.container=backups ";

    @TempDir
    Path directory;

    private RepositoryPlace.Cloud read(String settings) throws IOException {
        Path file = Files.setPosixFilePermissions(
                Files.writeString(directory.resolve("tidemark.yaml"), ""),
                PosixFilePermissions.fromString("rw-------"));
        List<String> set = Stream.of(settings.split(" "))
                .map(setting -> "repository.far." + setting)
                .toList();
        return (RepositoryPlace.Cloud) ConfigurationReader.read(file.toString(), set, Map.of(), directory)
                .configuration()
                .repositories()
                .get("far")
                .place();
    }

    @Test
    void places_haveTheirVendorsAddress_andTheLoginThatIsNamed() throws IOException {
        assertThat(read(AZURE + "azure.identity=managed").settings())
                .returns("https://shop.blob.core.windows.net", CloudSettings::address)
                .returns(Login.METADATA, CloudSettings::login);
        assertThat(read(AZURE + "azure.identity=environment").settings().login())
                .isEqualTo(Login.SERVICE_PRINCIPAL);
        assertThat(read(AZURE + "azure.identity=workload").settings().login()).isEqualTo(Login.WORKLOAD);
        assertThat(read(AZURE + "azure.sas=env:SAS").settings().login()).isEqualTo(Login.SAS);
        assertThat(read("gcs.bucket=backups gcs.identity=metadata").settings())
                .returns("https://storage.googleapis.com", CloudSettings::address)
                .returns(Login.METADATA, CloudSettings::login);
        assertThat(read("gcs.bucket=backups gcs.prefix=a gcs.credentials=file:/a")
                        .of("prod"))
                .isEqualTo("gs://backups/a/prod");
    }

    @Test
    void mistakes_areNamed() {
        Map.of(
                        AZURE.strip(),
                        "expected exactly one of key, sas and identity",
                        AZURE + "azure.key=file:/a azure.sas=file:/b",
                        "expected exactly one of key, sas and identity",
                        AZURE + "azure.sas=file:/b azure.endpoint=http://blobs.example.com",
                        "expected https",
                        AZURE + "azure.key=file:/a azure.access-tier=Archive",
                        "Cold",
                        AZURE + "azure.key=file:/a gcs.bucket=backups",
                        "expected either azure or gcs",
                        "azure.account=shop azure.key=file:/a",
                        "azure.container",
                        "gcs.bucket=gs://backups gcs.identity=none",
                        "without gs://",
                        "gcs.bucket=backups",
                        "expected exactly one of credentials and identity",
                        "gcs.bucket=backups gcs.identity=none gcs.part-size=5200KiB",
                        "a multiple of 256 KiB")
                .forEach((settings, said) -> assertThatThrownBy(() -> read(settings))
                        .as(settings)
                        .isInstanceOf(TidemarkException.class)
                        .hasMessageContaining(said));
    }

    @Test
    void keyInPlaceOfItsFile_isNotRepeated() {
        assertThatThrownBy(() -> read(AZURE + "azure.key=c2VjcmV0")).hasMessageNotContaining("c2VjcmV0");
    }
}
