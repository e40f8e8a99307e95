package io.tidemark.pipeline.archive.receive;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.crypto.postgres.Lsn;
import io.tidemark.pipeline.postgres.Standbys;
import io.tidemark.pipeline.postgres.SynchronousStandbys;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class CommitRoleTest {
    private static final List<Standbys.Standby> CONNECTED = List.of(
            new Standbys.Standby("tidemark", new Lsn(90), null, true),
            new Standbys.Standby("other_receiver", new Lsn(80), null, true),
            new Standbys.Standby("DB2", new Lsn(20), null, false),
            new Standbys.Standby("db3", new Lsn(30), null, false));

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        ''                      | NONE     | 0
        db2                     | NONE     | 20
        *                       | YIELDS   | 20
        db3, *                  | YIELDS   | 30
        FIRST 2 (*)             | YIELDS   | 20
        ANY 1 (*)               | YIELDS   | 30
        any 2 ("*")             | YIELDS   | 20
        3 (*)                   | CONFIRMS | 0
        ANY 3 (db2, *)          | CONFIRMS | 0
        tidemark, *             | CONFIRMS | 20
        db2, tidemark           | RESERVE  | 20
        away, tidemark, db2     | CONFIRMS | 20
        FIRST 2 (db2, tidemark) | CONFIRMS | 0
        ANY 1 (db2, Tidemark)   | CONFIRMS | 20
        """)
    void roleAndPosition_followTheServersRules(String setting, CommitRole role, long reached) {
        Standbys standbys = new Standbys(SynchronousStandbys.parse(setting), CONNECTED);

        assertThat(CommitRole.of(standbys, "tidemark")).isEqualTo(role);
        assertThat(standbys.reachedWithout("tidemark", Standbys.Standby::flushed)
                        .orElse(Lsn.INVALID))
                .isEqualTo(new Lsn(reached));
    }
}
