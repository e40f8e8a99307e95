/**
 * Stores objects on an SFTP server: one file for each object, as in a local directory. Start with SftpConnection.
 * Flow: SftpStore -> RemotePut, RemoteGet or RemoteWalk -> Request -> SftpChannel -> an SshSession of package ssh -> Answer.
 * Requests do not wait for each other, and no caller's thread waits for the network.
 * Source: docs/FORMAT.md; draft-ietf-secsh-filexfer-02 (version 3 of SFTP); the file PROTOCOL of OpenSSH for its extensions.
 */
@NullMarked
package io.tidemark.sinks.sftp;

import org.jspecify.annotations.NullMarked;
