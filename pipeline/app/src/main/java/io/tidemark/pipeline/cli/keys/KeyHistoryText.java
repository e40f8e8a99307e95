package io.tidemark.pipeline.cli.keys;

import io.tidemark.pipeline.base.event.HostTime;
import io.tidemark.pipeline.base.host.EnumWord;
import io.tidemark.pipeline.repository.catalog.layout.BackupLabel;
import io.tidemark.pipeline.runtime.report.Printable;
import io.tidemark.pipeline.search.keys.KeyHistory;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Writes the history of a repository's keys for {@code keys audit}. */
final class KeyHistoryText {
    private static final int BACKUPS_NAMED = 3;

    private KeyHistoryText() {}

    static List<String> lines(KeyHistory history) {
        List<String> lines = new ArrayList<>(List.of(""));
        for (KeyHistory.PrincipalKey key : history.principalKeys()) {
            lines.add("  principal key " + key.provider() + ":" + key.key());
            lines.add(period(key.since(), key.replaced()));
            lines.add(state(key.answer()));
            add(lines, key.data());
        }
        for (KeyHistory.RepositoryKey key : history.repositoryKeys()) {
            lines.add("  recipient " + key.key().described());
            lines.add(period(key.since(), key.replaced()));
            lines.add(state(key.answer()));
            lines.add("    decrypts  " + reach(key));
        }
        for (KeyHistory.EncryptionKey key : history.encryptionKeys()) {
            lines.add("  encryption key " + key.number());
            boolean isLast = key.number() == history.encryptionKeys().size();
            lines.add(isLast ? period(key.made(), null) : replaced(key.made(), key.replaced()));
            add(lines, key.data());
        }
        history.notKnown().forEach(line -> lines.add("  NOT KNOWN   " + line));
        lines.replaceAll(Printable::of);
        return lines;
    }

    private static String reach(KeyHistory.RepositoryKey key) {
        if (key.encryptionKeys() == 0) {
            return "nothing here: the repository was re-encrypted";
        }
        String keys = key.encryptionKeys() == 1 ? "encryption key 1" : "encryption keys 1 to " + key.encryptionKeys();
        return key.pruned() == null ? keys : keys + ", but only in a copy from before " + time(key.pruned());
    }

    private static String period(@Nullable Instant since, @Nullable Instant until) {
        return until == null ? "    in use    since " + time(since) : replaced(since, until);
    }

    private static String replaced(@Nullable Instant since, @Nullable Instant until) {
        return "    replaced  in use from " + time(since) + " to " + time(until);
    }

    private static String state(KeyHistory.Answer answer) {
        return "    state     " + EnumWord.of(answer.state()) + (answer.why() == null ? "" : ": " + answer.why());
    }

    private static void add(List<String> lines, KeyHistory.Protected data) {
        List<String> backups = data.backups().stream().map(BackupLabel::value).toList();
        if (!backups.isEmpty()) {
            lines.add("    backups   "
                    + (backups.size() <= BACKUPS_NAMED
                            ? String.join(", ", backups)
                            : backups.size() + " from " + backups.get(0) + " to " + backups.get(backups.size() - 1)
                                    + "; --json lists them"));
        }
        data.wal()
                .forEach(wal ->
                        lines.add("    segments  " + wal.objects() + " from " + wal.first() + " to " + wal.last()));
    }

    static String time(@Nullable Instant time) {
        return time == null ? "an unknown time" : HostTime.seconds(time);
    }
}
