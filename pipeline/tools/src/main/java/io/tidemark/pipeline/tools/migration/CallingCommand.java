package io.tidemark.pipeline.tools.migration;

import io.tidemark.pipeline.base.host.ShellLine;
import io.tidemark.pipeline.base.secret.QuotedSecrets;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * An {@code archive_command} that calls another tool, directly or through Percona's wrapper.
 *
 * @param words the shell words, including those that the wrapper passes on
 */
record CallingCommand(String text, List<String> words) {
    static CallingCommand of(String text) {
        List<String> words = new ArrayList<>();
        for (String word : ShellLine.parse(text).words()) {
            // pg_tde_archive_decrypt takes the whole command as one word, with doubled percent signs.
            words.addAll(
                    word.indexOf(' ') < 0
                            ? List.of(word)
                            : ShellLine.parse(word.replace("%%", "%")).words());
        }
        return new CallingCommand(text, words);
    }

    boolean mayHoldSecret() {
        return QuotedSecrets.mayBeInCommand(text);
    }

    /**
     * Returns settings that are in the command itself: variables before it and, if pgBackRest's repository is given as options,
     * those options.
     */
    List<String> assignments() {
        boolean hasRepository = words.stream().anyMatch(word -> word.matches("--repo[0-9]*-[a-z0-9-]+=.*"));
        return words.stream()
                .filter(word -> word.matches("(?s)[A-Z][A-Z0-9_]*=.*")
                        || hasRepository && word.matches("(?s)--(stanza|(repo|pg)[0-9]*-[a-z0-9-]+)=.*"))
                .toList();
    }

    /** Returns the stanza or server that the command names. */
    Optional<String> stanza() {
        Optional<String> named = behind("--stanza");
        int barman = indexOf("barman-wal-archive");
        List<String> plain = words.subList(Math.max(0, barman), words.size()).stream()
                .filter(word -> !word.startsWith("-"))
                .toList();
        return named.or(() -> barman < 0 || plain.size() < 3 ? Optional.empty() : Optional.of(plain.get(2)));
    }

    private int indexOf(String program) {
        for (int i = 0; i < words.size(); i++) {
            if (words.get(i).equals(program) || words.get(i).endsWith("/" + program)) {
                return i;
            }
        }
        return -1;
    }

    /** Returns the value of an option, written as {@code --name=value} or as {@code --name value}. */
    private Optional<String> behind(String option) {
        for (int i = 0; i < words.size(); i++) {
            if (words.get(i).startsWith(option + "=")) {
                return Optional.of(words.get(i).substring(option.length() + 1));
            }
            if (words.get(i).equals(option) && i + 1 < words.size()) {
                return Optional.of(words.get(i + 1));
            }
        }
        return Optional.empty();
    }

    /**
     * Returns where the tool's settings are, if they were not in the files that the user named.
     *
     * @param known whether a repository was found
     */
    Optional<String> settingsElsewhere(boolean known) {
        if (known) {
            return Optional.empty();
        }
        if (indexOf("pgbackrest") >= 0) {
            return Optional.of(behind("--config").orElse("/etc/pgbackrest/pgbackrest.conf"));
        }
        if (indexOf("wal-g") >= 0 || indexOf("wal-e") >= 0) {
            return behind("--config")
                    .or(() -> behind("envdir"))
                    .or(() -> behind("."))
                    .or(() -> behind("source"))
                    .or(() -> Optional.of("its environment, or ~/.walg.json"));
        }
        return indexOf("barman-wal-archive") >= 0
                ? Optional.of("/etc/barman.conf and /etc/barman.d on Barman's host")
                : Optional.empty();
    }
}
