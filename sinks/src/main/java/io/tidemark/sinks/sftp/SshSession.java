package io.tidemark.sinks.sftp;

import java.io.IOException;
import java.io.OutputStream;
import java.util.function.Consumer;

/** A connection to a server whose key was checked, and that has accepted the login. The methods block. */
public interface SshSession extends AutoCloseable {

    /**
     * Starts one more SFTP process on the server.
     *
     * @param answers gets what the process sends, and must not block
     * @param ended is told the reason when the process or the connection has ended
     * @return takes what is sent to the process. Closing it ends the process
     */
    OutputStream openSftp(OutputStream answers, Consumer<String> ended) throws IOException;

    @Override
    void close();
}
