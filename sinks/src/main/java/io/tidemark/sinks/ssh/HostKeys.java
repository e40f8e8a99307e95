package io.tidemark.sinks.ssh;

import io.tidemark.sinks.AccessRefused;
import io.tidemark.sinks.sftp.SftpSettings;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.security.PublicKey;
import java.util.Collections;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import org.apache.sshd.client.config.hosts.KnownHostEntry;
import org.apache.sshd.common.config.keys.KeyUtils;
import org.apache.sshd.common.digest.BuiltinDigests;
import org.apache.sshd.common.digest.DigestUtils;
import org.apache.sshd.common.signature.BuiltinSignatures;

/** Decides whether a server is the configured one. A key that is not known is never accepted, and nothing is written. */
final class HostKeys {
    private static final int MOST_BYTES = 64 << 20;

    /** The kinds of host keys in the order in which they are tried, each as the algorithms of its signatures. */
    private static final List<List<BuiltinSignatures>> KINDS = List.of(
            List.of(BuiltinSignatures.ed25519),
            List.of(BuiltinSignatures.nistp256),
            List.of(BuiltinSignatures.nistp384),
            List.of(BuiltinSignatures.nistp521),
            List.of(BuiltinSignatures.rsaSHA512, BuiltinSignatures.rsaSHA256));

    private final SftpSettings settings;
    private final Set<String> trusted = new HashSet<>();
    private final Set<String> revoked = new HashSet<>();
    private final Set<String> knownTypes = new HashSet<>();
    private final Map<String, String> refused = Collections.synchronizedMap(new LinkedHashMap<>());
    private volatile boolean accepted;

    /** Reads the file of known hosts, if there is one. */
    HostKeys(SftpSettings settings) {
        this.settings = settings;
        Path file = settings.knownHosts();
        if (file == null) {
            trusted.add(Objects.requireNonNull(settings.fingerprint()));
            return;
        }
        try {
            if (Files.size(file) > MOST_BYTES) {
                throw new IOException("it has more than " + MOST_BYTES + " bytes");
            }
            Files.readAllLines(file, StandardCharsets.ISO_8859_1).forEach(this::consider);
        } catch (IOException e) {
            throw new AccessRefused(
                    "read the known hosts in " + file + ": "
                            + (e instanceof NoSuchFileException ? "there is no such file" : e.toString()) + hint(),
                    e);
        }
    }

    /** Like OpenSSH, this skips the lines that it does not understand. Authorities for certificates are not used. */
    private void consider(String line) {
        try {
            KnownHostEntry entry = KnownHostEntry.parseKnownHostEntry(line);
            if (entry == null) {
                return;
            }
            String fingerprint = DigestUtils.getFingerPrint(
                    BuiltinDigests.sha256, entry.getKeyEntry().getKeyData());
            if ("revoked".equals(entry.getMarker())) {
                revoked.add(fingerprint);
            } else if (entry.getMarker() == null
                    && entry.isHostMatch(settings.host().toLowerCase(Locale.ROOT), settings.port())) {
                trusted.add(fingerprint);
                knownTypes.add(entry.getKeyEntry().getKeyType());
            }
        } catch (Exception malformed) {
            return;
        }
    }

    /** Returns the algorithms to ask the server for: of the keys that are known, without those that the server has shown in vain. */
    List<String> algorithms() {
        return KINDS.stream()
                .filter(kind -> {
                    String type = KeyUtils.getCanonicalKeyType(kind.get(0).getName());
                    return !refused.containsKey(type) && (knownTypes.isEmpty() || knownTypes.contains(type));
                })
                .flatMap(List::stream)
                .map(BuiltinSignatures::getName)
                .toList();
    }

    boolean accepts(PublicKey key) {
        String fingerprint = KeyUtils.getFingerPrint(BuiltinDigests.sha256, key);
        if (trusted.contains(fingerprint) && !revoked.contains(fingerprint)) {
            accepted = true;
            return true;
        }
        refused.put(KeyUtils.getKeyType(key), fingerprint);
        return false;
    }

    boolean hasAcceptedNone() {
        return !accepted;
    }

    int refusals() {
        return refused.size();
    }

    /** A fingerprint does not say which of the server's keys it belongs to, so the others are asked for too. */
    boolean mayHaveAnother() {
        return settings.fingerprint() != null && !algorithms().isEmpty();
    }

    AccessRefused refusal(Throwable cause) {
        String shown = refused.entrySet().stream()
                .map(key -> key.getKey() + " " + key.getValue())
                .collect(Collectors.joining(", "));
        String why;
        if (settings.fingerprint() != null) {
            why = "does not have the configured fingerprint";
        } else if (refused.values().stream().anyMatch(revoked::contains)) {
            why = "is revoked in " + settings.knownHosts();
        } else {
            why = (trusted.isEmpty() ? "is not in " : "differs from the one in ") + settings.knownHosts();
        }
        return new AccessRefused(
                "connect to " + settings.server() + ": the host's key " + why + "; the server shows " + shown + hint(),
                cause);
    }

    private static String hint() {
        return "\nHINT: run `ssh-keygen -lf /etc/ssh/ssh_host_ed25519_key.pub` on the server itself. Set sftp.fingerprint to what it prints,"
                + " or add that key to the file that sftp.known-hosts names";
    }
}
