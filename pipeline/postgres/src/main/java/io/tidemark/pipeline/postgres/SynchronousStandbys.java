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
public record SynchronousStandbys(Method method, int needed, List<String> names) {
    /** Whether commits wait for the standbys that come first in the list, or for any of them. */
    public enum Method {
        FIRST,
        ANY
    }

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
        return new SynchronousStandbys(
                hasNumber && setting.strip().toLowerCase(Locale.ROOT).startsWith("any") ? Method.ANY : Method.FIRST,
                hasNumber ? Integer.parseInt(numbered.group(1)) : 1,
                names);
    }

    /** Whether a commit may wait for the standby of this name. */
    public boolean includes(String name) {
        return place(name) < names.size();
    }

    /** Returns the index of the first entry that matches a standby, or the length of the list if none does. */
    public int place(String name) {
        String lower = name.toLowerCase(Locale.ROOT);
        return (int) names.stream()
                .takeWhile(entry -> !entry.equals(lower) && !entry.equals("*"))
                .count();
    }

    /** Whether a standby has its place by its own name, and not by {@code *}. */
    public boolean asksFor(String name) {
        return includes(name) && !names.get(place(name)).equals("*");
    }

    /** Whether no other standby can confirm a commit in its place. */
    public boolean demands(String name) {
        return names.contains(name)
                && !names.contains("*")
                && needed >= names.stream().distinct().count();
    }
}
