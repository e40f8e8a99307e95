package io.tidemark.pipeline.tools.migration;

import io.tidemark.pipeline.base.config.reading.ConfigurationDraft;
import io.tidemark.pipeline.base.failure.UsageError;
import io.tidemark.pipeline.base.host.MountedDirectories;
import io.tidemark.pipeline.base.secret.KeyLikeText;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Collects the results of all translations: the new configuration, remarks, and the commands that make its files. */
final class TranslationTarget {
    /** Text that a template or a shell would replace. */
    private static final Pattern PLACEHOLDER = Pattern.compile("\\$[{(]|\\{\\{|^\\$\\w+$|<[^<>]+>");

    private static final Pattern TOOL = Pattern.compile("(?i)(?<![a-z])(pgbackrest|wal-?[ge]|barman)(?![a-z])");

    private final ConfigurationDraft draft = new ConfigurationDraft();
    private final Map<String, Set<Said>> remarks = new LinkedHashMap<>();
    private final Set<String> commands = new LinkedHashSet<>();
    private final Set<String> directories = new LinkedHashSet<>();
    private final KeptHistory history = new KeptHistory();
    private final Unmentioned unmentioned = new Unmentioned();
    private final Map<String, String> values = new HashMap<>();
    private final Path ownDirectory;
    private final @Nullable String only;

    /** @param advice empty if nothing needs to be done */
    private record Said(ToolSetting about, String advice) {}

    /**
     * @param ownDirectory directory of the new configuration and its keys
     * @param only the cluster that the user asked for; null for all
     */
    TranslationTarget(Path ownDirectory, @Nullable String only) {
        this.ownDirectory = ownDirectory;
        this.only = only;
        directories.add(ownDirectory.toString());
    }

    ConfigurationDraft draft() {
        return draft;
    }

    KeptHistory history() {
        return history;
    }

    Unmentioned unmentioned() {
        return unmentioned;
    }

    /** Notes that a setting has had its effect on the new configuration, although no line there names it as its origin. */
    void used(ToolSetting written) {
        unmentioned.mention(written);
    }

    /** Returns the remarks in the order of files and lines. */
    List<Remark> remarks() {
        List<Remark> all = new ArrayList<>();
        for (Set<Said> ofFile : remarks.values()) {
            ofFile.stream()
                    .sorted(Comparator.comparingInt(said -> said.about().place().line()))
                    .forEach(said -> all.add(Remark.of(said.about(), said.advice())));
        }
        return all;
    }

    /** Returns the commands that make files, in the order in which they must run. */
    Set<String> commands() {
        return commands;
    }

    /** Returns the directories that must exist before the commands run. */
    Set<String> directories() {
        return directories;
    }

    Path ownFile(String name) {
        return ownDirectory.resolve(name);
    }

    /**
     * Sets a setting of the new configuration. Returns false, and adds a remark with the reason, if the value cannot be used.
     */
    boolean set(String key, ToolSetting from, String value) {
        if (isPlaceholder(value)) {
            remark(from, "still contains a placeholder: write its value into " + key);
            return false;
        }
        // A URL, path or fingerprint is never taken for a secret: account names in URLs can look like keys.
        boolean isPlace = value.matches("(?s)(file:|https?:/)?/.*") || value.matches(KeyLikeText.FINGERPRINT);
        if (!isPlace && !KeyLikeText.hidden(value).equals(value)) {
            remark(from, "looks like a secret, and was left out: if it is not, write it into " + key);
            return false;
        }
        Optional<String> expected = draft.set(key, value, from.place().brief() + " " + from.shown());
        expected.ifPresent(what -> remark(from, "is not accepted by " + key + ", which expects " + what));
        // The draft keeps the first value of a setting.
        if (expected.isEmpty() && value.equals(values.computeIfAbsent(key, first -> value))) {
            used(from);
        }
        return expected.isEmpty();
    }

    boolean set(String key, ToolSetting from) {
        return set(key, from, from.value());
    }

    /**
     * Sets a setting that the other tool has for each cluster, and Tidemark once for all. If the clusters differ, it is left out.
     *
     * @param values one for each cluster
     */
    void setForAll(String key, List<Optional<ToolSetting>> values) {
        boolean same = values.stream()
                        .map(one -> one.map(ToolSetting::value))
                        .distinct()
                        .count()
                == 1;
        values.stream().flatMap(Optional::stream).forEach(one -> {
            if (same) {
                set(key, one);
            } else {
                remark(one, "is not the same for all clusters, but " + key + " is: set it yourself");
            }
        });
    }

    void remark(ToolSetting written, String advice) {
        unmentioned.mention(written);
        remarks.computeIfAbsent(written.place().file(), file -> new LinkedHashSet<>())
                .add(new Said(
                        written,
                        advice.isEmpty() && !Unmentioned.isOff(written)
                                ? Safekeeping.advice(written).orElse("")
                                : advice));
    }

    /** Adds a remark that the setting needs no replacement. */
    void unneeded(ToolSetting written) {
        remark(written, "");
    }

    /** Lets a setting name a file with the secret, and adds the command that makes the file. */
    boolean secret(String key, ToolSetting from, String fileName) {
        if (isPlaceholder(from.value())) {
            remark(from, "still contains a placeholder: put the secret into a file, and name the file in " + key);
            return false;
        }
        Path file = ownFile(fileName);
        commands.add(SecretCommand.of(from, file));
        return set(key, from, "file:" + file);
    }

    static boolean isPlaceholder(String value) {
        return PLACEHOLDER.matcher(value).find();
    }

    /**
     * Returns the stanzas or servers to translate, by name: all of them, or the one that the user asked for. If there is only
     * one, it gets the name that the user gave.
     */
    <T> Map<String, T> chosen(Map<String, T> sections) {
        if (only == null || sections.isEmpty()) {
            return sections;
        }
        Map<String, T> chosen = new LinkedHashMap<>();
        sections.forEach((name, section) -> {
            if (sections.size() == 1 || name(name).equals(name(only))) {
                chosen.put(only, section);
            }
        });
        if (chosen.isEmpty()) {
            throw new UsageError(
                    "--cluster: the files have no such cluster, only " + String.join(", ", sections.keySet()));
        }
        return chosen;
    }

    /** Adds a cluster for a stanza or server of another tool, and returns its name. */
    String cluster(String theirs) {
        String cluster = name(theirs);
        draft.declare(cluster);
        return cluster;
    }

    /** Returns a valid name for a cluster: lower case, with hyphens, and with a letter at the beginning. */
    private static String name(String theirs) {
        String name =
                theirs.toLowerCase(Locale.ROOT).replaceAll("[^a-z0-9]+", "-").replaceAll("^-+|-+$", "");
        String good = name.isEmpty() || name.charAt(0) < 'a' ? ("c-" + name).replaceAll("-$", "") : name;
        return good.substring(0, Math.min(good.length(), 63));
    }

    /**
     * Sets a directory as repository. It is a new directory on the same file system, because the other tool's files stay where
     * they are.
     */
    void directory(String repository, ToolSetting from) {
        String path = from.value().replaceAll("(?<=.)/+$", "");
        String beside = beside(path);
        boolean atTop = path.lastIndexOf('/') <= 0;
        String own = atTop || !mount(path).equals(mount(beside)) ? path + "/tidemark" : beside;
        if (set("repository." + repository + ".directory", from, own)) {
            directories.add(own);
        }
    }

    /** Returns the mount point of the file system with this path. */
    private static String mount(String path) {
        try {
            return MountedDirectories.words(MountedDirectories.MOUNTED, MountedDirectories.MOUNTED_POINT).stream()
                    .filter(point -> (path + "/").startsWith(point.endsWith("/") ? point : point + "/"))
                    .max(Comparator.comparingInt(String::length))
                    .orElse("/");
        } catch (IOException e) {
            return "/";
        }
    }

    /**
     * Sets a bucket as repository, with a new prefix.
     *
     * @param prefix the other tool's prefix, with or without slashes around it
     * @return whether the bucket's name could be used
     */
    boolean bucket(String repository, ToolSetting from, String bucket, String prefix) {
        String s3 = "repository." + repository + ".s3.";
        if (bucket.indexOf('@') >= 0) {
            remark(
                    from,
                    "contains an access key before the bucket's name: put the key into files, and the bucket into " + s3
                            + "bucket");
            return false;
        }
        if (bucket.endsWith("--x-s3")) {
            remark(
                    from,
                    "names a directory bucket (S3 Express One Zone), which cannot be a repository: use a general purpose bucket");
            return false;
        }
        if (!set(s3 + "bucket", from, bucket)) {
            return false;
        }
        set(s3 + "prefix", from, prefixBeside(prefix));
        return true;
    }

    /** Returns Tidemark's prefix in a bucket for that of another tool, which may have slashes around it. */
    static String prefixBeside(String prefix) {
        String path = prefix.replaceAll("^/+|/+$", "").replaceAll("//+", "/");
        return (path.isEmpty() ? "tidemark" : beside(path)) + "/";
    }

    /**
     * Returns the name for Tidemark's files beside those of another tool: {@code /var/lib/pgbackrest} becomes {@code
     * /var/lib/tidemark}, and {@code prod} becomes {@code prod-tidemark}.
     */
    static String beside(String path) {
        String own = TOOL.matcher(path).replaceAll("tidemark");
        return own.equals(path) ? path + "-tidemark" : own;
    }

    /**
     * Sets the address of an object store. Amazon's own addresses are left out, because they are the default.
     *
     * @param port empty for the default port
     */
    void endpoint(String repository, ToolSetting from, String port) {
        String text = from.value().replaceAll("/+$", "");
        String address = text.contains("://") ? text : "https://" + text;
        if (address.matches("https://(s3[a-z0-9.-]*\\.)?amazonaws\\.com(\\.cn)?(:443)?")) {
            used(from);
            return;
        }
        boolean hasPort = address.matches(".*:[0-9]+");
        set("repository." + repository + ".s3.endpoint", from, address + (hasPort || port.isEmpty() ? "" : ":" + port));
    }

    /** Returns the setting {@code passfile} for a password, and adds the command that makes the file. */
    Optional<ToolSetting> passwordFile(String cluster, ToolSetting from) {
        if (isPlaceholder(from.value())) {
            remark(
                    from,
                    "still contains a placeholder: put the password into libpq's password file, and name the file as passfile=");
            return Optional.empty();
        }
        Path file = ownFile(cluster + ".pgpass");
        commands.add(SecretCommand.ofPassword(from, file));
        return Optional.of(from.with(file.toString()));
    }

    /** Sets an access key, if both of its parts are known. Without one, the AWS SDK uses its default credentials. */
    void credentials(String repository, Optional<ToolSetting> id, Optional<ToolSetting> secret) {
        String s3 = "repository." + repository + ".s3.";
        if (id.isPresent() && secret.isPresent()) {
            boolean known = !isPlaceholder(id.get().value())
                    && !isPlaceholder(secret.get().value());
            if (known) {
                secret(s3 + "access-key", id.get(), repository + ".id");
                secret(s3 + "secret-key", secret.get(), repository + ".secret");
                return;
            }
        }
        for (Optional<ToolSetting> half : List.of(id, secret)) {
            half.ifPresent(one -> remark(
                    one,
                    "is only half of an access key, or a placeholder: name files for both in " + s3 + "access-key and "
                            + s3 + "secret-key"));
        }
    }
}
