package io.tidemark.pipeline.postgres;

import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The setting synchronous_standby_names. Source: PostgreSQL 17, syncrep_gram.y.
 *
 * @param needed how many of the standbys must confirm a commit
 * @param names in lower case, because PostgreSQL ignores the case
 */
public record SynchronousStandbys(int needed, List<String> names) {
    private static final Pattern WITH_NUMBER =
            Pattern.compile("(?is)\\s*(?:(?:any|first)\\s*)?([0-9]{1,9})\\s*\\((.*)\\)\\s*");
    private static final Pattern NAME = Pattern.compile("\"((?:[^\"]|\"\")*+)\"|[^\\s,]+");

    public SynchronousStandbys {
        names = List.copyOf(names);
    }

    /** @param setting as the server shows it */
    public static SynchronousStandbys parse(String setting) {
        Matcher numbered = WITH_NUMBER.matcher(setting);
        boolean hasNumber = numbered.matches();
        List<String> names = NAME.matcher(hasNumber ? numbered.group(2) : setting)
                .results()
                .map(name ->
                        name.group(1) == null ? name.group() : name.group(1).replace("\"\"", "\""))
                .map(name -> name.toLowerCase(Locale.ROOT))
                .toList();
        return new SynchronousStandbys(hasNumber ? Integer.parseInt(numbered.group(1)) : 1, names);
    }

    /** Whether a commit may wait for the standby of this name. */
    public boolean includes(String name) {
        return names.contains(name) || names.contains("*");
    }

    /** Whether no other standby can confirm a commit in its place. */
    public boolean demands(String name) {
        return names.contains(name)
                && !names.contains("*")
                && needed >= names.stream().distinct().count();
    }
}
