package io.tidemark.pipeline.setup;

import io.tidemark.kmip.text.SavedText;
import io.tidemark.pipeline.base.config.ClusterSettings;
import io.tidemark.pipeline.base.config.Configuration;
import io.tidemark.pipeline.base.config.EffectiveConfiguration;
import io.tidemark.pipeline.base.config.reading.ConfigurationEdit;
import io.tidemark.pipeline.base.config.reading.ConfigurationReader;
import io.tidemark.pipeline.base.failure.RefusedForSafety;
import io.tidemark.pipeline.base.failure.StoreFailed;
import io.tidemark.pipeline.base.failure.SystemWords;
import io.tidemark.pipeline.base.failure.UsageError;
import io.tidemark.pipeline.base.file.WholeFile;
import io.tidemark.pipeline.base.hint.ShownCommand;
import io.tidemark.pipeline.repository.stage.SmallFile;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;

/** What {@code setup} changes in a configuration that exists: it adds a cluster, gives one another server, or names cipher suites. The methods block. */
public final class ChangedConfiguration {
    /** The only settings outside of its cluster that setup changes. Without them, it may be unable to reach a key server. */
    private static final Pattern CIPHERS =
            Pattern.compile("keys\\.(tde|provider\\.[^.=]+)\\.kmip\\.ciphers\\.[0-9]+=.*");

    private final EffectiveConfiguration before;
    private final String own;
    private final Map<String, String> changes = new LinkedHashMap<>();

    /** @param given values of {@code --set}. Those of other clusters, and those that all share except for cipher suites, may only repeat the file */
    public ChangedConfiguration(EffectiveConfiguration before, String cluster, List<String> given) {
        this.before = before;
        this.own = "cluster." + cluster + ".";
        for (String assignment : given) {
            String[] parts = assignment.split("=", 2);
            if (parts.length == 2 && parts[0].startsWith(own)) {
                changes.put(parts[0], parts[1]);
            } else if (CIPHERS.matcher(assignment).matches()) {
                if (!has(parts[0], parts[1])) {
                    changes.put(parts[0], parts[1]);
                }
            } else if (parts.length < 2 || !has(parts[0], parts[1])) {
                throw new UsageError(
                        "setup changes only the settings of cluster " + cluster + ", and not " + parts[0],
                        "change that one with " + ShownCommand.of("config", "set", assignment));
            }
        }
    }

    /** Adds a cluster. If there was only one, that becomes the default, so that its commands go on working without --cluster. */
    public static ChangedConfiguration adding(
            EffectiveConfiguration before, String cluster, LocalServer server, List<String> given) {
        ChangedConfiguration changed = new ChangedConfiguration(before, cluster, given);
        NewInstallation.proposed(cluster, server, given).forEach(changed.changes::putIfAbsent);
        if (before.configuration().clusters().size() == 1) {
            changed.changes.put(
                    Configuration.DEFAULT_CLUSTER.key(),
                    before.configuration().clusters().firstKey());
        }
        return changed;
    }

    /** Adds a cluster that has no server yet. Changes nothing if the configuration has it already, with this directory and connection. */
    public static ChangedConfiguration addingCopy(
            EffectiveConfiguration before, String name, LocalServer server, List<String> set) {
        ClusterSettings known = before.configuration().clusters().get(name);
        if (known == null) {
            LocalServer.clusterOf(server.dataDirectory(), before.configuration())
                    .ifPresent(other -> {
                        throw new RefusedForSafety(
                                "'" + server.dataDirectory() + "' is the data directory of cluster " + other,
                                "give " + name + " a directory of its own");
                    });
            return adding(before, name, server, set);
        }
        if (!server.dataDirectory().equals(known.dataDirectory())
                || !server.connection().equals(known.connection())) {
            throw new RefusedForSafety(
                    "the configuration has a cluster " + name + " already, with another data directory or connection",
                    "choose another name, or change it with `tidemark config set`");
        }
        return new ChangedConfiguration(before, name, set);
    }

    /** Takes only the cipher suites from the values of {@code --set}. */
    public static ChangedConfiguration withCiphers(EffectiveConfiguration before, String cluster, List<String> given) {
        return new ChangedConfiguration(
                before,
                cluster,
                given.stream().filter(CIPHERS.asMatchPredicate()).toList());
    }

    private boolean has(String key, String value) {
        return before.lines().stream()
                .anyMatch(line -> line.key().equals(key) && line.value().equals(value));
    }

    /** Changes a setting of the cluster, unless {@code --set} has given it. */
    public void set(String name, String value) {
        if (!has(own + name, value)) {
            changes.putIfAbsent(own + name, value);
        }
    }

    public Map<String, String> changes() {
        return Collections.unmodifiableMap(changes);
    }

    public EffectiveConfiguration.Text text() {
        return ConfigurationEdit.with(before.file(), changes);
    }

    /** Fails if there are changes, and this user cannot replace the file. */
    public void requireWritable() {
        Path file = file(before.file());
        if (!changes.isEmpty() && !isReplaceable(file)) {
            throw new UsageError(
                    mayNotReplace(file), "set these there yourself, and run the command again: " + changes);
        }
        if (!changes.isEmpty()) {
            requireAllDecoded(before.file());
        }
    }

    /** Replaces the file in one step, because archive commands read it at any time. */
    public void write() {
        if (!changes.isEmpty()) {
            replace(before.file(), text());
        }
    }

    /** Does the same with any two texts. Fails if the file no longer has the first one. */
    public static void replace(EffectiveConfiguration.Text before, EffectiveConfiguration.Text after) {
        Path file = file(before);
        if (!ConfigurationReader.readFile(file.toString(), Map.of(), file)
                .content()
                .equals(before.content())) {
            throw new RefusedForSafety(file + " was changed while this command ran", "run the command again");
        }
        requireAllDecoded(before);
        try {
            SmallFile.replace(file, savedLike(file, after.content()));
        } catch (IOException e) {
            throw isReplaceable(file)
                    ? new StoreFailed("cannot write " + file + ": " + SystemWords.of(e), e)
                    : new StoreFailed(
                            mayNotReplace(file) + ": " + SystemWords.of(e),
                            "run the command as a user who may write this file and its directory",
                            e);
        }
    }

    /** A comment in another encoding does not disturb reading, but writing would destroy it. */
    private static void requireAllDecoded(EffectiveConfiguration.Text text) {
        int at = text.content().indexOf(SavedText.REPLACED);
        if (at >= 0) {
            throw new UsageError(
                    text.name() + ":"
                            + text.content().substring(0, at + 1).lines().count()
                            + ": has bytes that are not UTF-8, which a change of the file would lose",
                    "save the file as UTF-8, for example with iconv, or retype that comment");
        }
    }

    /** Returns the bytes of a text, with the encoding and the byte order mark that the file has now. */
    private static byte[] savedLike(Path file, String text) throws IOException {
        byte[] old = WholeFile.SETTINGS.bytes(file);
        Charset charset = SavedText.charset(old);
        return (new String(old, charset).startsWith(SavedText.MARK) ? SavedText.MARK + text : text).getBytes(charset);
    }

    public static boolean isReplaceable(Path file) {
        return Files.isWritable(file) && Files.isWritable(file.resolveSibling("."));
    }

    private static String mayNotReplace(Path file) {
        return "user " + System.getProperty("user.name") + " may not replace " + file;
    }

    private static Path file(EffectiveConfiguration.Text text) {
        try {
            return Path.of(text.name()).toRealPath();
        } catch (IOException e) {
            throw new StoreFailed("cannot find " + text.name() + ": " + SystemWords.of(e), e);
        }
    }
}
