package io.tidemark.sinks.ssh;

import io.tidemark.sinks.AccessRefused;
import io.tidemark.sinks.StoreException;
import io.tidemark.sinks.StoreUnavailable;
import io.tidemark.sinks.sftp.SftpSettings;
import io.tidemark.sinks.sftp.SshKey;
import io.tidemark.sinks.sftp.SshSession;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.channels.InterruptedByTimeoutException;
import java.nio.channels.UnresolvedAddressException;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.time.Duration;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import org.apache.sshd.client.ClientBuilder;
import org.apache.sshd.client.SshClient;
import org.apache.sshd.client.auth.pubkey.UserAuthPublicKeyFactory;
import org.apache.sshd.client.channel.ChannelSubsystem;
import org.apache.sshd.client.config.hosts.HostConfigEntryResolver;
import org.apache.sshd.client.session.ClientSession;
import org.apache.sshd.common.SshConstants;
import org.apache.sshd.common.SshException;
import org.apache.sshd.common.cipher.BuiltinCiphers;
import org.apache.sshd.common.config.keys.FilePasswordProvider;
import org.apache.sshd.common.keyprovider.KeyIdentityProvider;
import org.apache.sshd.common.random.JceRandomFactory;
import org.apache.sshd.common.random.SingletonRandomFactory;
import org.apache.sshd.common.session.Session;
import org.apache.sshd.common.session.SessionListener;
import org.apache.sshd.common.util.security.SecurityUtils;
import org.apache.sshd.common.util.security.bouncycastle.BouncyCastleSecurityProviderRegistrar;
import org.apache.sshd.core.CoreModuleProperties;

/** One SSH connection. It uses only what the settings name: no agent, no password, and no file in {@code ~/.ssh}. */
public final class MinaSession implements SshSession {

    private static final Duration PATIENCE = Duration.ofSeconds(20);
    /** The server answers these requests even while its disk is busy. If it is silent for {@link #PATIENCE}, the connection is lost. */
    private static final Duration HEARTBEAT = Duration.ofSeconds(5);
    /** The store limits how much it asks for, so this need not. */
    private static final long WINDOW_BYTES = 16 << 20;

    static {
        // MINA needs BouncyCastle for Ed25519. Without this, it would install that provider for the whole process.
        SecurityUtils.registerSecurityProvider(new BouncyCastleSecurityProviderRegistrar() {
            @Override
            public boolean isNamedProviderUsed() {
                return false;
            }
        });
    }

    private final SftpSettings settings;
    private final SshClient client;
    private final ClientSession session;
    private volatile String whyEnded = "the server has closed the connection";

    /** Connects and logs in. Blocks, and throws a {@link StoreException}. */
    public MinaSession(SftpSettings settings, SshKey key) {
        this.settings = settings;
        HostKeys hostKeys = new HostKeys(settings);
        KeyPair identity = identity(key);
        this.client = client(hostKeys);
        try {
            this.session = loggedIn(hostKeys, identity);
        } catch (RuntimeException e) {
            client.stop();
            throw e;
        }
    }

    @SuppressWarnings("UnusedException") // The library's message may quote a line of the key.
    private KeyPair identity(SshKey key) {
        String passphrase = key.passphrase();
        byte[] content = key.content();
        try {
            Iterable<KeyPair> pairs = SecurityUtils.loadKeyPairIdentities(
                    null,
                    () -> "sftp.key",
                    new ByteArrayInputStream(content),
                    passphrase == null ? null : FilePasswordProvider.of(passphrase));
            if (pairs == null || !pairs.iterator().hasNext()) {
                throw new IOException("it is not a private key");
            }
            return pairs.iterator().next();
        } catch (IOException | GeneralSecurityException | RuntimeException e) {
            throw new AccessRefused(
                    "log in at " + settings.server() + ": sftp.key is not a private key of SSH, or its passphrase is "
                            + (passphrase == null ? "missing" : "wrong")
                            + "\nHINT: name the file without .pub, as ssh-keygen wrote it. If it has a passphrase, set sftp.passphrase",
                    null);
        } finally {
            Arrays.fill(content, (byte) 0);
        }
    }

    private SshClient client(HostKeys hostKeys) {
        SshClient made = ClientBuilder.builder()
                .serverKeyVerifier((any, address, key) -> hostKeys.accepts(key))
                .hostConfigEntryResolver(HostConfigEntryResolver.EMPTY)
                .randomFactory(new SingletonRandomFactory(JceRandomFactory.INSTANCE))
                // The processor has instructions for these ciphers. MINA would prefer ChaCha20, which it computes in
                // Java.
                .cipherFactories(List.of(
                        BuiltinCiphers.aes128gcm,
                        BuiltinCiphers.aes256gcm,
                        BuiltinCiphers.aes128ctr,
                        BuiltinCiphers.aes256ctr,
                        BuiltinCiphers.cc20p1305_openssh))
                .build();
        // A process that archives one segment would spend most of its time on the arithmetic of sntrup761.
        made.setKeyExchangeFactories(made.getKeyExchangeFactories().stream()
                .sorted(Comparator.comparing(exchange -> exchange.getName().startsWith("sntrup")))
                .toList());
        made.setKeyIdentityProvider(KeyIdentityProvider.EMPTY_KEYS_PROVIDER);
        made.setUserAuthFactories(List.of(new UserAuthPublicKeyFactory(made.getSignatureFactories())));
        CoreModuleProperties.NIO_WORKERS.set(made, 2);
        CoreModuleProperties.TCP_NODELAY.set(made, true);
        CoreModuleProperties.WINDOW_SIZE.set(made, WINDOW_BYTES);
        CoreModuleProperties.NIO2_READ_BUFFER_SIZE.set(made, 256 << 10);
        CoreModuleProperties.IO_CONNECT_TIMEOUT.set(made, PATIENCE);
        CoreModuleProperties.NIO2_READ_TIMEOUT.set(made, PATIENCE);
        CoreModuleProperties.IDLE_TIMEOUT.set(made, Duration.ZERO);
        CoreModuleProperties.HEARTBEAT_INTERVAL.set(made, HEARTBEAT);
        // On a slow line, a heartbeat and a write can wait long behind other data.
        CoreModuleProperties.HEARTBEAT_NO_REPLY_MAX.set(made, Integer.MAX_VALUE);
        CoreModuleProperties.WAIT_FOR_SPACE_TIMEOUT.set(made, Duration.ofMinutes(10));
        made.addSessionListener(new SessionListener() {
            @Override
            public void sessionException(Session failed, Throwable why) {
                whyEnded = "the connection was lost: " + words(why);
            }
        });
        made.start();
        return made;
    }

    private ClientSession loggedIn(HostKeys hostKeys, KeyPair identity) {
        while (true) {
            int refusals = hostKeys.refusals();
            try {
                client.setSignatureFactoriesNames(hostKeys.algorithms());
                ClientSession made = client.connect(settings.user(), settings.host(), settings.port())
                        .verify(PATIENCE)
                        .getSession();
                made.addPublicKeyIdentity(identity);
                made.auth().verify(PATIENCE);
                return made;
            } catch (IOException | RuntimeException e) {
                if (hostKeys.refusals() == refusals || !hostKeys.mayHaveAnother()) {
                    throw failure(e, hostKeys);
                }
            }
        }
    }

    private StoreException failure(Exception error, HostKeys hostKeys) {
        String why = words(error);
        int code = 0;
        for (Throwable cause = error; cause != null; cause = cause.getCause()) {
            code = cause instanceof SshException ssh && ssh.getDisconnectCode() != 0 ? ssh.getDisconnectCode() : code;
        }
        // If the server has no further kind of key, it may close the connection before this side has noticed why.
        if (hostKeys.refusals() > 0 && hostKeys.hasAcceptedNone()) {
            return hostKeys.refusal(error);
        }
        return switch (code) {
            case SshConstants.SSH2_DISCONNECT_NO_MORE_AUTH_METHODS_AVAILABLE ->
                new AccessRefused(
                        "log in at " + settings.server() + ": the server does not accept the key"
                                + "\nHINT: add its public key to ~/.ssh/authorized_keys of " + settings.user()
                                + " there; the server's log says more",
                        error);
            case SshConstants.SSH2_DISCONNECT_KEY_EXCHANGE_FAILED ->
                new AccessRefused(
                        "connect to " + settings.server() + ": " + why
                                + "\nHINT: has the server's key or its configuration changed?",
                        error);
            default -> new StoreUnavailable("connect to " + settings.server() + ": " + why, error);
        };
    }

    /** Returns the innermost message, without control characters that the server may have sent. */
    private static String words(Throwable error) {
        Throwable inner = error;
        while (inner.getCause() != null) {
            inner = inner.getCause();
        }
        if (inner instanceof UnresolvedAddressException) {
            return "the host's name is not known";
        }
        if (inner instanceof InterruptedByTimeoutException || inner instanceof TimeoutException) {
            return "the server has not answered for " + PATIENCE.toSeconds() + " s";
        }
        return Objects.requireNonNullElse(inner.getMessage(), inner.getClass().getSimpleName())
                .replaceAll("[^ -~]", "?");
    }

    @Override
    public OutputStream openSftp(OutputStream answers, Consumer<String> ended) throws IOException {
        ChannelSubsystem channel = session.createSubsystemChannel("sftp");
        channel.setOut(answers);
        channel.setErr(OutputStream.nullOutputStream());
        channel.onClose(() -> ended.accept(
                session.isOpen()
                        ? "the server has ended SFTP\nHINT: try `sftp` as this user; sshd_config needs the line \"Subsystem sftp internal-sftp\""
                        : whyEnded));
        channel.open().verify(PATIENCE);
        return Objects.requireNonNullElseGet(channel.getInvertedIn(), OutputStream::nullOutputStream);
    }

    @Override
    public void close() {
        session.close(/* immediately= */ true);
        client.stop();
    }
}
