package io.tidemark.it.history;

import io.tidemark.it.cluster.Cluster;
import io.tidemark.it.cluster.PgTde;
import io.tidemark.pipeline.demo.scratch.Programs;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** What happens to pg_tde's key providers over the years: they are changed, and one day all of them are lost. */
final class KeyProviders {
    private static final String MOVING = "moving";
    private static final Pattern RESCUE =
            Pattern.compile("--set (keys\\.provider\\.rescue\\S+) (.*) --create-principal-key");
    private static final Pattern KEY_OPTION = Pattern.compile("--principal-key \\S*rescue\\S+|--new-internal-keys");

    private KeyProviders() {}

    /** Renews the certificate of the key server, or moves a key ring that is in use. The old file is deleted. */
    static void change(History history) throws IOException, SQLException {
        Production production = history.production();
        boolean hasServer = history.layout().keyServer();
        if (hasServer || production.movingFile() == null || history.random().nextBoolean()) {
            PgTde.rotate(
                    production.session(),
                    production.newName("key"),
                    hasServer ? production.provider() : moving(production));
        }
        Writes.rows(history);
        Path old = production.movingFile();
        production.movingFile(production.cluster().newFile(production.newName("renewed"), Files.readAllBytes(old)));
        if (hasServer) {
            production.provider();
        } else {
            moving(production);
        }
        // pg_tde's own crash recovery would replay the old record, and ask for the old file.
        Cluster.execute(production.session(), "CHECKPOINT");
        Files.delete(old);
        Writes.rows(history);
        history.archiveEverything();
    }

    /** Returns the provider of the key ring that moves. A restore may have brought back an old record of it, or none. */
    private static String moving(Production production) throws SQLException {
        if (production.movingFile() == null) {
            production.movingFile(production.cluster().newFile(production.newName("renewed"), new byte[0]));
        }
        Cluster.execute(
                production.session(),
                "SELECT pg_tde_%s_global_key_provider_file('%s', '%s')"
                        .formatted(production.hasProvider(MOVING) ? "change" : "add", MOVING, production.movingFile()));
        return MOVING;
    }

    /** Restores a copy and starts it while no global provider gives a key. */
    static void loseAll(History history) throws IOException, SQLException {
        Production production = history.production();
        history.archiveEverything();
        Target target = Target.drawn(
                history, Promises.of(history), Target.Wal.ARCHIVE, CommitLedger.timeline(production.session()));
        Path file = production.movingFile();
        Path hidden = production.cluster().directory().resolve("hidden");
        production.cluster().hideKeyRing();
        if (file != null) {
            Files.move(file, hidden);
        }
        history.keysAreAway(true);
        new Restores(history).copy(target);
        history.keysAreAway(false);
        if (file != null) {
            Files.move(hidden, file);
        }
        production.cluster().showKeyRing();
    }

    /** Returns the options that a refusal adds to the command, to create a new principal key; none if it has no such advice. */
    static List<String> advised(History history, List<String> words, Programs.Outcome refusal) {
        Matcher command = RESCUE.matcher(refusal.errors());
        if (!history.mayLackKeys() || words.contains("--create-principal-key") || !command.find()) {
            return List.of();
        }
        List<String> options = new ArrayList<>(List.of("--set", command.group(1), "--create-principal-key"));
        KEY_OPTION
                .matcher(command.group(2))
                .results()
                .filter(option -> !words.contains(option.group()))
                .forEach(option -> options.addAll(List.of(option.group().split(" "))));
        return options;
    }

    /** What was stored without its key, and still has pg_tde's encryption, is lost with that key. */
    static boolean wasStoredWithoutKey(History history, Programs.Outcome refusal) {
        return history.areKeysAway() && refusal.errors().contains("this backup was taken without that key");
    }
}
