package io.tidemark.sinks.sftp;

import io.tidemark.sinks.ObjectStore;
import io.tidemark.sinks.StoreLibraries;
import io.tidemark.sinks.StoreUnavailable;
import io.tidemark.sinks.StoreUnsuitable;
import java.security.SecureRandom;
import reactor.core.publisher.Mono;

/** A client for one directory of an SFTP server. It connects when it is first used, and again after a loss. Any thread may use it. */
public final class SftpConnection implements AutoCloseable {

    /** How many entries of a directory a listing keeps in memory at a time. Each further page reads the directory again. */
    private static final int PAGE_ENTRIES = 16_384;

    private final SftpSettings settings;
    private final SecureRandom random;
    private final SftpChannels channels;

    /** @param random makes the names of temporary files */
    public SftpConnection(SftpSettings settings, SshKey key, SecureRandom random) {
        this.settings = settings;
        this.random = random;
        this.channels = new SftpChannels(
                settings.server(),
                () -> StoreLibraries.create(
                        SshSession.class,
                        "io.tidemark.sinks.ssh.MinaSession",
                        "SFTP",
                        "org/apache/sshd/client/SshClient.class",
                        settings,
                        key));
    }

    /**
     * Returns the store in a directory that {@link #create} has made. While it is missing, each call fails with {@link StoreUnavailable}.
     *
     * @param root the cluster's name
     */
    public ObjectStore store(String root) {
        return store(root, PAGE_ENTRIES);
    }

    SftpStore store(String root, int pageEntries) {
        return new SftpStore(channels, settings.server(), settings.path() + "/" + root, random, pageEntries);
    }

    /** Creates the directory of a store, unless it exists. Fails with {@link StoreUnsuitable} if the server lacks hard links or fsync. */
    public Mono<Void> create(String root) {
        return store(root, PAGE_ENTRIES).create();
    }

    /** Returns whether the directory of a store exists. */
    public Mono<Boolean> exists(String root) {
        return store(root, PAGE_ENTRIES).exists();
    }

    /** Ends the connection. Blocks. */
    @Override
    public void close() {
        channels.close();
    }
}
