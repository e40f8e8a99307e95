package io.tidemark.pipeline.cli.restore;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.pipeline.postgres.conninfo.Conninfo;
import java.util.Map;
import org.junit.jupiter.api.Test;

final class PsqlCommandTest {
    @Test
    void connection_hasTheDatabase_andNoPassword() {
        Map<String, String> words = Conninfo.words("postgresql://ann:secret@db1:5433/postgres?sslpassword=secret");

        assertThat(PsqlCommand.connection(words, "crm")).isEqualTo("-d 'dbname=crm host=db1 port=5433 user=ann'");
    }

    @Test
    void severalHosts_leadToThePrimary() {
        assertThat(PsqlCommand.connection(Conninfo.words("host=a,b target_session_attrs=standby"), "crm"))
                .isEqualTo("-d 'dbname=crm host=a,b target_session_attrs=primary'");
    }

    @Test
    void nameThatLooksLikeAConnection_staysAName() {
        assertThat(PsqlCommand.connection(Map.of(), "a host=b")).isEqualTo("-d 'dbname=a\\ host=b'");
    }
}
