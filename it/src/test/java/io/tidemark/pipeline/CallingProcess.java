package io.tidemark.pipeline;

import com.sun.jna.Function;
import java.io.IOException;
import java.lang.reflect.Field;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/** The process in whose place {@link CommandHost} runs a command. */
record CallingProcess(long id) {
    String[] wordsAfter(String first) throws IOException {
        List<String> all = texts("cmdline");
        return all.subList(all.indexOf(first) + 1, all.size()).toArray(String[]::new);
    }

    /**
     * Gives this process the caller's environment and working directory. Java has no methods for that. So the C library changes the
     * directory, and reflection changes the copies that Java has made of both.
     */
    @SuppressWarnings("unchecked")
    void takeOverSurroundings() throws IOException, ReflectiveOperationException {
        Map<String, String> view = System.getenv();
        Map<String, String> environment =
                (Map<String, String>) field(view.getClass(), "m").get(view);
        environment.clear();
        for (String variable : texts("environ")) {
            String[] parts = variable.split("=", 2);
            environment.put(parts[0], parts[1]);
        }

        // Most scenarios count on calls that do only their own file, as they do while a daemon starts.
        String call = "tidemark.launcher.call";
        System.clearProperty(call);
        if (environment.containsKey("WARM_JAVA_BATCHES")) {
            texts("cmdline").stream()
                    .filter(word -> word.startsWith("-D" + call + "="))
                    .forEach(word -> System.setProperty(call, word.substring(word.indexOf('=') + 1)));
        }

        enter(Files.readSymbolicLink(file("cwd")));
    }

    /** Changes the working directory of this process. */
    static void enter(Path directory) throws IOException, ReflectiveOperationException {
        if (Function.getFunction("c", "chdir").invokeInt(new Object[] {directory.toString()}) != 0) {
            throw new IOException("cannot enter " + directory);
        }
        field(Class.forName("sun.nio.fs.UnixFileSystem"), "defaultDirectory")
                .set(FileSystems.getDefault(), directory.toString().getBytes(StandardCharsets.UTF_8));
    }

    private static Field field(Class<?> type, String name) throws NoSuchFieldException {
        Field field = type.getDeclaredField(name);
        field.setAccessible(true);
        return field;
    }

    /** Reads a list in which each text ends with a zero byte. */
    private List<String> texts(String name) throws IOException {
        List<String> parts = List.of(Files.readString(file(name)).split("\0", -1));
        return parts.subList(0, parts.size() - 1);
    }

    private Path file(String name) {
        return Path.of("/proc", Long.toString(id), name);
    }
}
