package io.tidemark.it.restore;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.it.cluster.Cluster;
import io.tidemark.it.cluster.TestEnvironment;
import io.tidemark.pipeline.demo.scratch.PostgresServer;
import java.nio.file.Files;
import java.nio.file.StandardOpenOption;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** A standby on a host with another version of a collation is promoted while a superuser tries to write. */
@ExtendWith(TestEnvironment.Provided.class)
final class PromotedStandbyTest {
    private final Hazards hazards;
    private final Cluster cluster;
    private final PostgresServer standby;

    PromotedStandbyTest(TestEnvironment environment) {
        hazards = new Hazards(environment);
        cluster = hazards.cluster;
        standby = hazards.newCopy("standby");
    }

    @AfterEach
    void close() {
        hazards.close();
    }

    private void replacePrimaryByStandby() throws SQLException {
        cluster.backup(hazards.origin);
        hazards.origin.stop();
        cluster.run("restore", "--standby", "--to=" + standby.dataDirectory());
        standby.start();
        cluster.killDaemons();
    }

    private String[] onStandby(String... options) {
        return Stream.concat(
                        Stream.of(options),
                        Stream.of(
                                "--set=cluster.prod.data-directory=" + standby.dataDirectory(),
                                "--set=cluster.prod.connection=" + cluster.connection(standby)))
                .toArray(String[]::new);
    }

    private String promote(String... options) throws Exception {
        return Hazards.besideWriter(
                standby::connect,
                List.of(Hazards.INSERT_AGAIN),
                () -> cluster.run("promote", onStandby(options)).said());
    }

    private String value(String sql) throws SQLException {
        try (Connection session = standby.connect()) {
            return Cluster.text(session, sql);
        }
    }

    private void write() throws SQLException {
        value("INSERT INTO letters VALUES (gen_random_uuid()) RETURNING 1");
    }

    private String check() {
        return cluster.product().run("check", onStandby("--dry-run")).said();
    }

    @Test
    void provedDamage_isCorrectedWithoutARestart_beforeAnyWriterOrSubscription(TestEnvironment environment)
            throws Exception {
        try (Publisher publisher = new Publisher(environment)) {
            hazards.sortInAnotherOrder(publisher.subscription());
            replacePrimaryByStandby();
            publisher.updateAll();
            String started = value("SELECT pg_postmaster_start_time()");

            String said = promote();

            Hazards.requireRightOrder(standby);
            publisher.requireNoUpdateLost(standby);
            assertThat(said).contains("public.words_pkey", "rows of public.shelves had to move");
            assertThat(value("SELECT pg_postmaster_start_time()")).isEqualTo(started);
            write();
            assertThat(standby.dataDirectory().resolve("postgresql.auto.conf"))
                    .content()
                    .doesNotContain("tidemark_until_open", "pgsql_tmp");
            standby.stop();
        }
    }

    @Test
    void doubt_delaysNoWriter_andCheckAsksForTheRest() throws Exception {
        hazards.sortInAnotherOrder("TRUNCATE words, shelves");
        replacePrimaryByStandby();
        assertThat(cluster.fails(8, "promote", onStandby("--finish"))).contains("still in recovery");

        assertThat(cluster.run("promote", onStandby()).said()).contains("another version of a collation", "--finish");
        write();

        assertThat(check()).contains("not checked yet", "--finish");
        assertThat(cluster.fails(8, "promote", onStandby())).contains("--finish");
        assertThat(cluster.run("promote", onStandby("--finish")).said()).contains("0 of 2 indexes had to be rebuilt");
        assertThat(check()).doesNotContain("not checked yet");
    }

    @Test
    void indexThatCannotBeRebuilt_keepsWritersOut_alsoAfterACrash_untilTheUserDecides() throws Exception {
        hazards.sortInAnotherOrder(Hazards.ADD_A_DUPLICATE);
        replacePrimaryByStandby();

        assertThat(cluster.fails(7, "promote", onStandby()))
                .contains("stays closed to writers", "delete the duplicates", "--finish");
        Cluster.kill(standby);
        standby.start();
        assertThatThrownBy(this::write).hasMessageContaining("read-only");

        cluster.run("promote", onStandby("--finish", "--force"));
        write();
        assertThat(check()).contains("not checked yet");
        try (Connection session = standby.connect()) {
            Cluster.execute(session, Hazards.DELETE_THE_DUPLICATE);
        }
        assertThat(cluster.run("promote", onStandby("--finish")).said()).contains("words_pkey");
        Hazards.requireRightOrder(standby);
    }

    @Test
    void textInsideOtherTypes_isCorrectedToo_andAReaderDoesNotHoldThatUp() throws Exception {
        List<String> values = List.of(
                "ROW(w, 1)::pair", "ARRAY[ROW(w, 1)::pair]", "span(w, w, '[]')", "span_multirange(span(w, w, '[]'))");
        String words = " FROM (" + Hazards.WORDS + " LIMIT 3000) words (w)";
        StringBuilder tables = new StringBuilder("""
                TRUNCATE words, shelves; CREATE TYPE pair AS (a text COLLATE aged, n int); CREATE TYPE span AS RANGE (subtype = text, collation = aged);
                CREATE TABLE plain (during int4range, doc jsonb); CREATE INDEX ON plain USING gist (during); CREATE INDEX ON plain USING gin (doc);
                CREATE TABLE parted (v pair) PARTITION BY RANGE (v); CREATE TABLE rest PARTITION OF parted DEFAULT;
                CREATE TABLE first PARTITION OF parted FOR VALUES FROM (MINVALUE) TO ('(c500,1)'); INSERT INTO parted SELECT ROW(w, 1)::pair %1$s;
                CREATE TABLE mails AS SELECT w COLLATE aged AS v %1$s; CREATE UNIQUE INDEX ON mails (lower(v), length(v) DESC) WHERE v <> '';
                """.formatted(words));
        for (int i = 0; i < values.size(); i++) {
            tables.append("CREATE TABLE t%1$d AS SELECT %2$s AS v %3$s; CREATE INDEX ON t%1$d (v);"
                    .formatted(i, values.get(i), words));
        }
        hazards.sortInAnotherOrder(tables.toString());
        replacePrimaryByStandby();

        try (Connection reader = standby.connect()) {
            Cluster.execute(reader, "BEGIN; SELECT count(*) FROM t0");
            assertThat(promote())
                    .contains("public.mails_lower_length_idx", "was ended")
                    .doesNotContain("plain_");
        }

        try (Connection session = standby.connect()) {
            Cluster.execute(session, "SET enable_seqscan = off; SET jit = off");
            for (int i = 0; i < values.size(); i++) {
                assertThat(Cluster.text(
                                session,
                                "SELECT count((SELECT v FROM t" + i + " WHERE v = " + values.get(i) + "))" + words))
                        .as(values.get(i))
                        .isEqualTo("3000");
            }
            assertThat(
                            Cluster.text(
                                    session,
                                    "SELECT (SELECT count(*) FROM parted WHERE v < '(c500,1)'::pair) + count(*) FROM parted WHERE v >= '(c500,1)'::pair"))
                    .isEqualTo("3000");
        }
    }

    @Test
    void linesOfAGate_thatAlterSystemHasCopiedToAStandby_goAtItsPromotion() throws Exception {
        replacePrimaryByStandby();
        try (Connection session = standby.connect()) {
            Files.writeString(
                    standby.dataDirectory().resolve("postgresql.auto.conf"),
                    "default_transaction_read_only = 'ON'\ntidemark_until_open.default_transaction_read_only = 'ON'\n",
                    StandardOpenOption.APPEND);
            Cluster.execute(session, "SELECT pg_reload_conf()");
        }

        assertThat(cluster.run("promote", onStandby()).said()).doesNotContain("note");

        assertThat(value("SHOW transaction_read_only")).isEqualTo("off");
    }

    @Test
    void force_promotesAtOnce_andNamesTheDamage() throws Exception {
        hazards.sortInAnotherOrder();
        replacePrimaryByStandby();

        assertThat(cluster.run("promote", onStandby("--force")).said()).contains("in another way", "--finish");

        write();
        assertThat(check()).contains("not checked yet");
    }

    @Test
    void gateOfAPreparedPromotion_isInNoBackup_andHoldsUntilItIsFinished() throws Exception {
        hazards.sortInAnotherOrder();
        replacePrimaryByStandby();

        assertThat(promote("--prepare-only")).contains("read-only until");
        assertThat(check()).as("no advice to promote a standby").doesNotContain("--finish");
        try (Connection session = standby.connect()) {
            Cluster.promote(session);
        }
        assertThatThrownBy(this::write).hasMessageContaining("read-only");
        cluster.run("backup", onStandby("--checkpoint=fast"));
        PostgresServer other = cluster.restore("other", "--open-at-once");
        other.start();
        try (Connection session = other.connect()) {
            assertThat(
                            Cluster.text(
                                    session,
                                    "SELECT current_setting('default_transaction_read_only') || current_setting('dynamic_library_path')"))
                    .isEqualTo("off$libdir");
        }

        promote("--finish");
        Hazards.requireRightOrder(standby);
    }
}
