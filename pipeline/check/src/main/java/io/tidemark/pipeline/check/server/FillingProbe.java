package io.tidemark.pipeline.check.server;

import static io.tidemark.pipeline.base.control.Await.await;
import static java.util.Objects.requireNonNull;

import io.tidemark.pipeline.base.failure.FailureKind;
import io.tidemark.pipeline.check.probe.Probe;
import io.tidemark.pipeline.check.probe.ProbeReport;
import io.tidemark.pipeline.postgres.SessionMode;
import io.tidemark.pipeline.repository.filling.FillingStatus;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Names the relations whose pages an instant recovery cannot get. It says nothing otherwise: the findings about a filling are {@code Health}'s. */
public record FillingProbe(ServerAccess access, Path dataDirectory) implements Probe {
    public static final String NAME = "filling";

    private static final Pattern FILE = Pattern.compile("base/([0-9]+)/([0-9]+).*");
    private static final int MOST_NAMED = 20;

    @Override
    public void examine(ProbeReport report) {
        Set<String> named = new HashSet<>();
        for (String path : FillingStatus.of(dataDirectory).damagedFiles()) {
            Matcher file = FILE.matcher(path);
            if (file.matches() && named.size() < MOST_NAMED && named.add(file.group(1) + "/" + file.group(2))) {
                report.attempt(() -> name(report, path, file.group(1), file.group(2)));
            }
        }
    }

    private void name(ProbeReport report, String path, String database, String file) {
        List<String> names = new ArrayList<>();
        access.with(
                SessionMode.SQL,
                session -> await(session.query("SELECT datname FROM pg_catalog.pg_database WHERE oid = " + database))
                        .rows()
                        .forEach(row -> names.add(requireNonNull(row.text(0)))));
        for (String name : names) {
            access.with(
                    name,
                    session -> await(session.query(
                                    "SELECT pg_catalog.format('%I.%I', n.nspname, c.relname), c.relkind = 'i', (SELECT t.oid::pg_catalog.regclass FROM pg_catalog.pg_class t WHERE t.reltoastrelid = c.oid)"
                                            + " FROM pg_catalog.pg_class c JOIN pg_catalog.pg_namespace n ON n.oid = c.relnamespace"
                                            + " WHERE c.oid = pg_catalog.pg_filenode_relation(0, " + file
                                            + "::pg_catalog.oid)"))
                            .rows()
                            .forEach(
                                    row -> report.fail(
                                            FailureKind.INTEGRITY,
                                            path + " is "
                                                    + (row.text(2) == null
                                                            ? row.text(0)
                                                            : "the TOAST table of " + row.text(2))
                                                    + " in database " + name,
                                            "t".equals(row.text(1))
                                                    ? "REINDEX INDEX builds it anew, which lets the filling end"
                                                    : "repair the backup. If you cannot, save the readable rows, and see docs/recover/instant.md")));
        }
    }
}
