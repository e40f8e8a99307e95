package io.tidemark.it.history;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.it.cluster.Cluster;
import io.tidemark.it.cluster.Standby;
import io.tidemark.it.cluster.WalReceiver;
import io.tidemark.it.kmip.PyKmip;
import io.tidemark.it.s3.proxy.ChaosProxy;
import io.tidemark.it.s3.proxy.Fault;
import io.tidemark.it.s3.proxy.FaultPlan;
import java.io.IOException;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Collections;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The step in which outages overlap. Five parts go away and come back independently, between writes, rotations and restarts. Then the primary is
 * lost, and its standby is promoted. Two rules hold: no acknowledged commit is lost, and a streaming standby that has all commits is promoted
 * while the outages last.
 */
final class Overlaps {
    private static final int EVENTS = 10;

    private enum Part {
        KMS,
        STORE,
        DAEMON,
        RECEIVER,
        LINK
    }

    private final History history;
    private final Production production;
    private final Cluster cluster;
    private final Standby standby;
    private final Set<Part> away = EnumSet.noneOf(Part.class);
    private @Nullable WalReceiver receiver;

    private Overlaps(History history) throws IOException, SQLException {
        this.history = history;
        this.production = history.production();
        this.cluster = production.cluster();
        if (history.layout().keyServer()) {
            Writes.rotateKey(history);
        }
        this.standby = new Standby(cluster, Standbys.started(history));
    }

    static void run(History history) throws Exception {
        history.production().outage(null);
        Overlaps overlaps = new Overlaps(history);
        try {
            overlaps.begin();
            for (int i = 0; i < EVENTS; i++) {
                overlaps.event();
            }
            overlaps.failOver();
        } catch (Exception | AssertionError failure) {
            history.note("the log of the standby:\n" + overlaps.standby.server().lastLog());
            throw failure;
        }
    }

    private void begin() throws SQLException {
        // In every other history, archive-get cannot ask the standby for its position.
        if (history.random().nextBoolean()) {
            standby.fetchWith("--standby");
        } else {
            standby.fetchWithoutRole("--standby");
        }
        standby.set("wal_retrieve_retry_interval", "1s");
        write();
    }

    private void event() throws IOException, SQLException {
        Part part = history.oneOf(List.of(Part.values()));
        int lot = history.random().nextInt(10);
        if (lot < 6 && away.contains(part)) {
            bringBack(part);
        } else if (lot < 6) {
            takeAway(part);
        } else if (lot == 6 && has(Part.KMS, Part.STORE)) {
            history.note("the standby restarts");
            standby.server().stopAtOnce();
            standby.server().start();
        } else if (lot == 7 && history.layout().encrypted() && has(Part.KMS, Part.LINK, Part.STORE, Part.RECEIVER)) {
            // pg_tde itself stops a standby that replays a rotation without the KMS.
            history.note("rotation");
            Writes.rotateKey(history);
        }
        write();
    }

    private boolean has(Part... parts) {
        return Collections.disjoint(away, List.of(parts));
    }

    /** Commits, unless commits would hang. */
    private void write() throws SQLException {
        if (has(Part.RECEIVER, Part.STORE)) {
            if (receiver == null) {
                receiver = WalReceiver.startSynchronous(cluster, production.server());
            }
            Writes.rows(history);
        }
        if (has(Part.LINK)) {
            standby.follow(production.server());
        }
    }

    private void takeAway(Part part) throws IOException, SQLException {
        if ((part == Part.KMS && !history.layout().encrypted())
                || (part == Part.DAEMON && !history.layout().daemon())) {
            return;
        }
        history.note(part + " goes away");
        away.add(part);
        switch (part) {
            case KMS -> {
                // A server fetches a database's principal key when it first needs it.
                try (Connection session = standby.server().connect()) {
                    Cluster.execute(session, "SELECT pg_tde_verify_key()");
                }
                cluster.hideKeyRing();
                Optional.ofNullable(production.kms()).ifPresent(PyKmip::kill);
            }
            case STORE -> {
                if (production.bucket() == null) {
                    production.outage(Production.Outage.STORE);
                } else {
                    production.bucket().setFaults(new FaultPlan(1, Integer.MAX_VALUE, 1, Fault.INTERNAL_ERROR));
                }
            }
            case DAEMON -> Cluster.await(production.server(), () -> cluster.killDaemons() == 0, "the daemon has ended");
            case RECEIVER -> killReceiver();
            case LINK -> standby.cutOff();
        }
    }

    private void bringBack(Part part) throws IOException {
        history.note(part + " is back");
        away.remove(part);
        switch (part) {
            case KMS -> {
                cluster.showKeyRing();
                Optional.ofNullable(production.kms()).ifPresent(PyKmip::start);
            }
            case STORE -> {
                production.outage(null);
                Optional.ofNullable(production.bucket()).ifPresent(ChaosProxy::clearFaults);
            }
            case DAEMON -> production.startDaemon();
            case RECEIVER, LINK -> {
                // The next write needs them, and starts them.
            }
        }
    }

    private void killReceiver() {
        if (receiver != null) {
            receiver.kill();
            receiver = null;
        }
    }

    private void failOver() throws IOException, SQLException {
        history.note("failover without " + away);
        production.crash();
        killReceiver();
        // --standby would give up the commits that only a store has which is away.
        if (!has(Part.LINK) && !has(Part.STORE)) {
            bringBack(Part.STORE);
        }
        boolean getsAllCommits = has(Part.LINK) || has(Part.KMS);
        try (Connection session = standby.server().connect()) {
            if (getsAllCommits && history.random().nextBoolean()) {
                history.note("tidemark promote");
                standby.runPromote("--standby");
            } else {
                Cluster.execute(session, "SELECT pg_promote(false)");
            }
            if (getsAllCommits) {
                Cluster.awaitPromotion(session);
            } else {
                Cluster.execute(session, "SELECT pg_sleep(3)");
            }
            for (Part part : List.copyOf(away)) {
                bringBack(part);
            }
            Cluster.awaitPromotion(session);
            assertThat(Contents.of(session))
                    .as("the promoted standby")
                    .isEqualTo(history.ledger().contents());
            Cluster.execute(session, "ALTER SYSTEM RESET primary_conninfo");
            Cluster.execute(session, "ALTER SYSTEM RESET wal_retrieve_retry_interval");
        }
        standby.server().stopAtOnce();
        production.replaceBy(standby.server().dataDirectory());
        history.restart();
    }
}
