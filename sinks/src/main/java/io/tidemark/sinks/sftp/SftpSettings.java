package io.tidemark.sinks.sftp;

import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/**
 * Says where an SFTP server is, and how it is recognised. Exactly one of {@code knownHosts} and {@code fingerprint} is given.
 *
 * @param host a name or an address, without brackets
 * @param path an absolute path on the server, without a slash at its end; empty for the top directory
 * @param knownHosts a file in the format of OpenSSH
 * @param fingerprint of the host's key, as {@code ssh-keygen -l} prints it
 */
public record SftpSettings(
        String host,
        int port,
        String user,
        String path,
        @Nullable Path knownHosts,
        @Nullable String fingerprint) {

    public static final int USUAL_PORT = 22;

    public SftpSettings {
        if ((knownHosts == null) == (fingerprint == null)) {
            throw new IllegalArgumentException("expected either a file of known hosts or a fingerprint for " + host);
        }
    }

    /** Returns the URL of the server, for messages. */
    public String server() {
        return "sftp://" + user + "@" + (host.contains(":") ? "[" + host + "]" : host)
                + (port == USUAL_PORT ? "" : ":" + port);
    }
}
