package io.tidemark.pipeline.check.server;

import io.tidemark.pipeline.check.probe.Finding;
import io.tidemark.pipeline.check.probe.RewindAdvice;
import java.util.Arrays;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Reports whether Tidemark was tested with the loaded version of pg_tde, and gives advice about rewinds.
 *
 * @param text what {@code pg_tde_version()} returns, such as {@code pg_tde 2.2.0}; empty if it could not be called
 */
record TdeVersion(String text) {
    private static final List<String> TESTED = List.of("pg_tde 2.2.0", "pg_tde 2.2.1");
    private static final int[] LAST_UNSAFE_REWIND = {2, 2, 0};
    private static final Pattern NUMBER = Pattern.compile("pg_tde ([0-9]{1,6}(?:\\.[0-9]{1,6}){1,2}).*");

    List<Finding> findings() {
        return List.of(tested(), rewind());
    }

    private Finding tested() {
        if (text.isEmpty()) {
            return Finding.skipped(
                    TdeProbe.NAME,
                    "its version is not known, because pg_tde_version() could not be called in any database that was checked");
        }
        // Another number alone needs nobody. TdeFormatProbe warns if that version writes something unknown.
        return Finding.ok(
                TdeProbe.NAME,
                "the version is " + text
                        + (TESTED.contains(text)
                                ? ", with which Tidemark was tested"
                                : ", and Tidemark was tested only with " + String.join(" and ", TESTED)));
    }

    private Finding rewind() {
        Matcher number = NUMBER.matcher(text);
        boolean reEncrypts = number.matches()
                && Arrays.compare(
                                Stream.of(number.group(1).split("\\.", -1))
                                        .mapToInt(Integer::parseInt)
                                        .toArray(),
                                LAST_UNSAFE_REWIND)
                        > 0;
        return reEncrypts ? RewindAdvice.untested(TdeProbe.NAME, text) : RewindAdvice.unsafe(TdeProbe.NAME);
    }
}
