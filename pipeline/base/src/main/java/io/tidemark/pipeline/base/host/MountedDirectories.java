package io.tidemark.pipeline.base.host;

import io.tidemark.pipeline.base.file.WholeFile;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Reads the lists of mounted file systems: {@code /proc/self/mountinfo} and {@code /etc/fstab}. */
public final class MountedDirectories {
    /** The file systems that are mounted now, as this process sees them. */
    public static final Path MOUNTED = Path.of("/proc/self/mountinfo");

    /** In {@link #MOUNTED} the fifth word of a line is the mount point. Source: proc(5). */
    public static final int MOUNTED_POINT = 4;

    /** Both files write blanks and backslashes as octal numbers, for example {@code \040}. Sources: fstab(5), proc(5). */
    private static final Pattern OCTAL = Pattern.compile("\\\\([0-7]{3})");

    private MountedDirectories() {}

    /**
     * Returns one word of each line that is not a comment. Blocks.
     *
     * @param number of the word, from 0; a line with fewer words gives an empty text
     */
    public static List<String> words(Path file, int number) throws IOException {
        // Decode without errors: comments in /etc/fstab may have any character set.
        return WholeFile.SETTINGS
                .utf8(file)
                .lines()
                .map(String::strip)
                .filter(line -> !line.startsWith("#"))
                .map(line -> word(line, number))
                .toList();
    }

    /** Returns the directories on which something is mounted now. Blocks. */
    public static List<String> mountPoints() throws IOException {
        return words(MOUNTED, MOUNTED_POINT);
    }

    /** Returns the device of a path and its place in that file system, from a file like {@link #MOUNTED}. Blocks. */
    public static String source(Path mounts, Path path) throws IOException {
        String found = "";
        int longest = 0;
        for (String line : WholeFile.SETTINGS.utf8(mounts).lines().toList()) {
            String point = asPrefix(word(line, MOUNTED_POINT));
            if (point.length() >= longest && (path + "/").startsWith(point)) {
                longest = point.length();
                found = word(line, 2) + asPrefix(word(line, 3)) + (path + "/").substring(longest);
            }
        }
        return found;
    }

    private static String asPrefix(String directory) {
        return directory.endsWith("/") ? directory : directory + "/";
    }

    private static String word(String line, int number) {
        String[] words = line.split("[ \t]+", -1);
        return words.length <= number
                ? ""
                : OCTAL.matcher(words[number])
                        .replaceAll(code -> Matcher.quoteReplacement(
                                Character.toString((char) Integer.parseInt(code.group(1), 8))));
    }
}
