package io.tidemark.pipeline.runtime;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.pipeline.base.config.reading.ConfigurationReader;
import io.tidemark.pipeline.base.event.EventLog;
import io.tidemark.sinks.AccessRefused;
import io.tidemark.sinks.ObjectBody;
import io.tidemark.sinks.ObjectName;
import io.tidemark.sinks.ObjectStore;
import io.tidemark.sinks.testing.cloud.ScriptedHttp;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Which objects get the storage class of their repository. */
@Tag("slow")
final class StorageClassTest {
    private static final List<String> NAMES = List.of(
            "7/wal/00000001/0000000100000000/000000010000000000000003",
            "7/stream/00000001/0000000003000000-0000000003000100",
            "index/check/00",
            "7/verified/00000001");

    @TempDir
    Path directory;

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        s3: { bucket: bucket, storage-class: GLACIER_IR, access-key: 'env:KEY', secret-key: 'env:KEY' | GLACIER_IR | STANDARD
        azure: { account: account, container: backups, access-tier: Cold, key: 'env:KEY'              | Cold       | Hot
        gcs: { bucket: bucket, storage-class: COLDLINE, identity: none                                | COLDLINE   | STANDARD
        azure: { account: account, container: backups, key: 'env:KEY'                                 | ''         | ''
        """)
    void objectsThatAreSoonDeleted_getNoColdClass(String place, String configured, String hot) throws IOException {
        List<String> classes = new CopyOnWriteArrayList<>();
        try (ScriptedHttp server = new ScriptedHttp(call -> {
            Matcher inBody = Pattern.compile("\"storageClass\":\"(\\w+)").matcher(call.text());
            classes.add(call.header("x-amz-storage-class")
                    + call.header("x-ms-access-tier")
                    + (inBody.find() ? inBody.group(1) : ""));
            return ScriptedHttp.Reply.of(403, "");
        })) {
            Path file = Files.writeString(
                    directory.resolve("tidemark.yaml"),
                    "repository: { far: { " + place + ", endpoint: '" + server.endpoint() + "' } } }");
            Site site = TestSite.in(directory, Map.of("KEY", "a2V5"))
                    .with(
                            ConfigurationReader.read(file.toString(), List.of(), Map.of(), directory),
                            Occasion.COMMAND,
                            EventLog.silent());
            ObjectStore store = site.store(
                    site.configuration().cluster("prod"),
                    site.configuration().repositories(List.of()).get(0));

            for (String name : NAMES) {
                assertThatThrownBy(store.putIfAbsent(ObjectName.of(name), ObjectBody.of(new byte[] {1}))::block)
                        .isInstanceOf(AccessRefused.class);
            }
            site.close();
            site.settle();
        }

        assertThat(classes).containsExactly(configured, hot, hot, hot);
    }
}
