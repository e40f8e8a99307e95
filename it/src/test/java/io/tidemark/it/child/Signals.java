package io.tidemark.it.child;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/** Sends signals that Java cannot send itself. Java can only send TERM and KILL. */
public final class Signals {
    private Signals() {}

    /** Sends a signal, such as {@code STOP}, to a process and its descendants. */
    public static void sendToAll(String signal, Process process) throws IOException, InterruptedException {
        List<String> words =
                new ArrayList<>(List.of("sh", "-c", "kill -s \"$@\"", "sh", signal, Long.toString(process.pid())));
        process.descendants().forEach(child -> words.add(Long.toString(child.pid())));
        new ProcessBuilder(words).start().waitFor();
    }

    /** @param signal name without SIG, for example {@code STOP} */
    public static void send(String signal, long process) throws IOException, InterruptedException {
        new ProcessBuilder("kill", "-" + signal, Long.toString(process))
                .inheritIO()
                .start()
                .waitFor();
    }
}
