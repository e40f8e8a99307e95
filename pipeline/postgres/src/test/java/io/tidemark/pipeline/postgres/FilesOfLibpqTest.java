package io.tidemark.pipeline.postgres;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.pipeline.base.failure.UsageError;
import io.tidemark.pipeline.postgres.conninfo.HostAddress;
import io.tidemark.pipeline.postgres.conninfo.SslMode;
import io.tidemark.pipeline.postgres.conninfo.TlsSettings;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Service files, password files and connection strings that psql accepts, as people, editors and PostgreSQL's own tools write
 * them.
 */
final class FilesOfLibpqTest {
    private static final String BYTE_ORDER_MARK = "\ufeff";

    @TempDir
    Path directory;

    private ConnectionSettings ofService(String content) throws IOException {
        Path file = Files.write(directory.resolve("services"), content.getBytes(StandardCharsets.ISO_8859_1));
        return ConnectionSettings.parse("service=prod", Map.of("PGSERVICEFILE", file.toString()));
    }

    private Optional<String> password(String content) throws IOException {
        return password(content.getBytes(StandardCharsets.UTF_8));
    }

    private Optional<String> password(byte[] content) throws IOException {
        Path file = Files.write(directory.resolve("pass"), content);
        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-------"));
        return ConnectionSettings.parse("user=me passfile=" + file, Map.of())
                .password(new HostAddress("db1", null, 5432), "db");
    }

    @Test
    void connectionStringOfPgBasebackup_isAccepted() {
        ConnectionSettings settings = ConnectionSettings.parse(
                "user=replicator passfile='/home/replicator/.pgpass' channel_binding=prefer host=db1 port=5433"
                        + " sslmode=prefer sslnegotiation=postgres sslcompression=0 sslcertmode=allow sslsni=1"
                        + " ssl_min_protocol_version=TLSv1.2 gssencmode=prefer krbsrvname=postgres gssdelegation=0"
                        + " target_session_attrs=any load_balance_hosts=disable",
                Map.of("HOME", directory.toString()));

        assertThat(settings).hasToString("replicator at [db1:5433], database replicator");
        assertThat(settings.tls()).extracting(TlsSettings::mode).isEqualTo(SslMode.PREFER);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "client_encoding=LATIN1",
                "replication=database",
                "gsslib=gssapi",
                "sslcompression=1",
                "ssl_min_protocol_version=tlsv1",
                "min_protocol_version=3.0 max_protocol_version=latest",
                "requirepeer='' sslcrl=''",
                "fallback_application_name=walreceiver",
                "requiressl=0",
            })
    void parametersWithoutEffect_areAccepted(String parameters) {
        assertThat(ConnectionSettings.parse("host=a user=me sslmode=require " + parameters, Map.of()))
                .hasToString("me at [a:5432], database me");
    }

    @Test
    void parametersThatWouldProtectSomebody_areRefusedInOneError() {
        assertThatThrownBy(() -> ConnectionSettings.parse("sslcrl=/x requirepeer=postgres host=a", Map.of()))
                .isInstanceOf(UsageError.class)
                .hasMessageContaining("requirepeer is not allowed here")
                .hasMessageContaining("sslcrl is not allowed here");
    }

    @Test
    void serviceFile_withTwoHosts_meansTheFirst() throws IOException {
        assertThat(ofService("[prod]\nhost=/first\nuser=me\n# before the move\nhost=/second\n"))
                .hasToString("me at [/first/.s.PGSQL.5432], database me");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "# Sicherung f\u00fcr die Kasse\n[prod]\nhost=/s\nuser=me\n",
                "[prod]\r\nhost=/s\r\nuser=me\r\n",
                "\t[prod] # the shop\n host=/s  \n\tuser=me\f",
                "[production]\nhost=/wrong\n[prod]\nhost=/s\nuser=me\n\n[prod]\nhost=/later\n",
            })
    void serviceFile_isReadByBytes(String content) throws IOException {
        assertThat(ofService(content)).hasToString("me at [/s/.s.PGSQL.5432], database me");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "host = localhost|:2: there is a space before \"=\"",
                "host= localhost|:2: host begins with a space or a quote",
                "host=\"localhost\"|:2: host begins with a space or a quote",
                "user=j\u00fcrgen|:2: the value has bytes that are not UTF-8",
                "sslcrl=/x|sslcrl is not allowed here",
            })
    void serviceFile_thatPsqlReadsOtherwiseThanMeant_isRefusedByLine(String line, String words) {
        assertThatThrownBy(() -> ofService("[prod]\n" + line + "\n"))
                .isInstanceOf(UsageError.class)
                .hasMessageContaining(words);
    }

    @Test
    void serviceFile_withAByteOrderMark_isNamed_whereItHidesTheService() throws IOException {
        Path file = Files.writeString(directory.resolve("marked"), BYTE_ORDER_MARK + "[prod]\nhost=/s\n");

        assertThatThrownBy(() -> ConnectionSettings.parse("service=prod", Map.of("PGSERVICEFILE", file.toString())))
                .hasMessageContaining(file + " begins with a byte order mark");
        Files.writeString(file, BYTE_ORDER_MARK + "# services\n[prod]\nhost=/s\nuser=me\n");
        assertThat(ConnectionSettings.parse("service=prod", Map.of("PGSERVICEFILE", file.toString()))
                        .user())
                .isEqualTo("me");
    }

    @Test
    void serviceInsideOfAUri_andAServiceFileThatIsNamedButMissing() throws IOException {
        Path file = Files.writeString(directory.resolve("s"), "[prod]\nhost=/s\nuser=me\ndbname=shop\n");

        assertThat(ConnectionSettings.parse("postgresql://?service=prod", Map.of("PGSERVICEFILE", file.toString())))
                .hasToString("me at [/s/.s.PGSQL.5432], database shop");
        assertThat(ConnectionSettings.parse("service=prod servicefile=" + file, Map.of()))
                .hasToString("me at [/s/.s.PGSQL.5432], database shop");
        assertThatThrownBy(() -> ConnectionSettings.parse("service=prod", Map.of("PGSERVICEFILE", "/no/such")))
                .hasMessageContaining("service file /no/such does not exist");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "db1:5432:db:me:first\\n*:*:*:*:second|first",
                "db1:5432:db:me:windows\\r\\n|windows",
                "db1:5432:db:me:pa\\\\:ss\\\\\\\\word|pa:ss\\word",
                "db1:5432:db:me:up to:a colon|up to",
                "db1:5432:db:me\\n*:*:*:*:none has no password|none has no password",
                "'db1:5432:db:me: blanks stay '|' blanks stay '",
            })
    void passwordFile_isReadAsPsqlReadsIt(String content, String expected) throws IOException {
        String text = content.replace("\\n", "\n").replace("\\r", "\r").replace("\\\\", "\\");

        assertThat(password(text)).contains(expected);
    }

    @Test
    void passwordFile_withACommentInLatin1_isRead() throws IOException {
        assertThat(password("# f\u00fcr uns\ndb1:5432:db:me:secret\n".getBytes(StandardCharsets.ISO_8859_1)))
                .contains("secret");
    }

    @Test
    void passwordInLatin1_isRefusedWithItsLine_butOnlyIfItIsOurs() throws IOException {
        String others = "db2:5432:db:me:f\u00fcr\n";

        assertThat(password((others + "*:*:*:*:secret").getBytes(StandardCharsets.ISO_8859_1)))
                .contains("secret");
        assertThatThrownBy(() -> password((others + "*:*:*:*:geh\u00e4im").getBytes(StandardCharsets.ISO_8859_1)))
                .hasMessageContaining("pass:2: the value has bytes that are not UTF-8")
                .hasMessageNotContaining("geh");
    }

    @Test
    void passwordFile_withAByteOrderMark_isNamed_whereItHidesThePassword() throws IOException {
        assertThatThrownBy(() -> password(BYTE_ORDER_MARK + "db1:5432:db:me:secret\n"))
                .isInstanceOf(UsageError.class)
                .hasMessageContaining("begins with a byte order mark")
                .hasMessageNotContaining("secret");
        assertThat(password(BYTE_ORDER_MARK + "# ours\ndb1:5432:db:me:secret\n"))
                .contains("secret");
    }

    @Test
    void files_areThoseOfTheHomeThatTheEnvironmentNames() throws IOException {
        Files.writeString(directory.resolve(".pg_service.conf"), "[prod]\nhost=/s\nuser=me\n");
        Path file = Files.writeString(directory.resolve(".pgpass"), "*:*:*:*:secret\n");
        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-------"));
        ConnectionSettings settings =
                ConnectionSettings.parse("service=prod", Map.of("HOME", directory.toString(), "PGSYSCONFDIR", "/none"));

        assertThat(settings.user()).isEqualTo("me");
        assertThat(settings.password(settings.hosts().get(0), "db")).contains("secret");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '"',
            value = {
                "host=/s\u00a0user=me|a no-break space (U+00A0)",
                "host=\u201c/s\u201d|a left double quotation mark (U+201C)",
                "postgresql://me@db1/shop\u200b|a zero width space (U+200B)",
                "jdbc:postgresql://db1/shop|a URL for Java programs",
            })
    void connectionStrings_withInvisibleCharactersFromWebPages_areRefused(String conninfo, String words) {
        assertThatThrownBy(() -> ConnectionSettings.parse(conninfo, Map.of()))
                .isInstanceOf(UsageError.class)
                .hasMessageContaining(words);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '"',
            value = {
                "host=/first host=/second user=me|me at [/second/.s.PGSQL.5432], database me",
                "host=/s user=me\\|me at [/s/.s.PGSQL.5432], database me",
                "  postgresql://me@db1/shop?sslmode=disable  |me at [db1:5432], database shop",
                "postgresql://me@a,b/shop?sslmode=disable&port=6|me at [a:6, b:6], database shop",
                "postgresql://me@[::1]:7/?sslmode=disable&|me at [[::1]:7], database me",
                "host=a,b hostaddr=10.0.0.1,10.0.0.2 port=1,2 user=me sslmode=disable|me at [a (10.0.0.1):1, b (10.0.0.2):2], database me",
            })
    void connectionStrings_meanWhatTheyMeanToPsql(String conninfo, String expected) {
        assertThat(ConnectionSettings.parse(conninfo, Map.of())).hasToString(expected);
    }
}
