package io.tidemark.pipeline.restore.server;

import io.tidemark.pipeline.restore.request.ServerSetting;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Keeps clients out of a restored server. Each session must preload a library whose name is the reason, and which does not exist. Unlike
 * {@code pg_hba.conf}, that needs no file of the user's; it lasts through restarts, and ends with a reload. Only a superuser can get past it.
 */
public final class LoginGate {
    /** The options of a connection with which a superuser gets in. */
    public static final String PASS = "-c session_preload_libraries= -c local_preload_libraries=";

    private static final String REASON = "this server stays closed until its restore has finished";

    /** A role or a database may have its own value for one of the two. */
    private static final List<String> LINES = Stream.of("session_preload_libraries", "local_preload_libraries")
            .map(name -> new ServerSetting(name, REASON).line())
            .toList();

    private LoginGate() {}

    /** Closes a server from its next start on. Blocks. */
    public static void close(Path dataDirectory) throws IOException {
        AutoConfFile.change(
                dataDirectory, text -> without(text).stripTrailing() + "\n" + String.join("\n", LINES) + "\n");
    }

    /** Opens a server from its next reload on. Blocks. */
    public static void open(Path dataDirectory) throws IOException {
        AutoConfFile.change(dataDirectory, LoginGate::without);
    }

    static boolean has(String line) {
        return LINES.contains(line);
    }

    private static String without(String autoConf) {
        return Stream.of(autoConf.split("\n", -1)).filter(line -> !has(line)).collect(Collectors.joining("\n"));
    }
}
