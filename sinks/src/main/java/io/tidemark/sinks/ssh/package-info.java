/**
 * Connects to an SSH server with Apache MINA SSHD: checks the host's key, logs in with a key, and starts SFTP. Start with MinaSession.
 * No other package may name these classes: StoreLibraries loads them.
 */
@NullMarked
package io.tidemark.sinks.ssh;

import org.jspecify.annotations.NullMarked;
