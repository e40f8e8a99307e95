package io.tidemark.pipeline.tools.migration;

import java.util.Base64;
import java.util.HexFormat;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Translates a repository on an SFTP server. Sources: the options {@code repo-sftp-…} of pgBackRest, and STORAGES.md of WAL-G. */
record SftpRepository(String name, SettingList settings, TranslationTarget target) {

    /** The groups are the user, the host, the port and the path. */
    private static final Pattern URL = Pattern.compile("ssh://(?:([^/:@]+)@)?([^/:@]+)(?::([0-9]+))?(/.*)?");

    /** @param type the setting that says "sftp" */
    void ofPgBackRest(ToolSetting type, ToolSetting path) {
        needed("host", take("host"), type);
        take("host-port").ifPresent(port -> target.set(key("port"), port));
        needed("user", take("host-user"), type);
        path(path);
        privateKey(take("private-key-file"), type);
        take("private-key-passphrase").ifPresent(one -> target.secret(key("passphrase"), one, name + ".passphrase"));
        take("public-key-file").ifPresent(target::unneeded);
        Optional<ToolSetting> check = take("host-key-check-type");
        Optional<ToolSetting> fingerprint = take("host-fingerprint");
        Optional<ToolSetting> hash = take("host-key-hash-type");
        Optional<ToolSetting> file = take("known-host");
        if (fingerprint.isPresent()) {
            fingerprint(fingerprint.get());
            hash.ifPresent(target::used);
            check.ifPresent(target::used);
            return;
        }
        hash.ifPresent(target::unneeded);
        if (file.isEmpty()) {
            askForHostKey(check.orElse(type), "names no key of the host");
            return;
        }
        ownFile("known-hosts", file.get(), "");
        check.ifPresent(one -> {
            if (one.value().equals("strict")) {
                target.used(one);
            } else {
                target.remark(
                        one,
                        "accepts a host that is not known, but Tidemark does not: its key must be in "
                                + key("known-hosts"));
            }
        });
    }

    /** pgBackRest has a fingerprint in hex, OpenSSH in base64. */
    private void fingerprint(ToolSetting written) {
        String hex = written.value().replace(":", "");
        if (hex.matches("[0-9A-Fa-f]{64}")) {
            target.set(
                    key("fingerprint"),
                    written,
                    "SHA256:"
                            + Base64.getEncoder()
                                    .withoutPadding()
                                    .encodeToString(HexFormat.of().parseHex(hex)));
        } else {
            askForHostKey(written, "is not made with SHA-256");
        }
    }

    /** @param prefix {@code ssh://host/path} */
    void ofWalG(ToolSetting prefix) {
        Matcher parts = URL.matcher(prefix.value());
        if (!parts.matches()) {
            target.remark(
                    prefix, "is not of the form ssh://HOST/PATH: configure the server in repository." + name + ".sftp");
            return;
        }
        target.set(key("host"), prefix, parts.group(2));
        settings.take("SSH_PORT")
                .or(() -> Optional.ofNullable(parts.group(3)).map(prefix::with))
                .ifPresent(port -> target.set(key("port"), port));
        needed(
                "user",
                settings.take("SSH_USERNAME")
                        .or(() -> Optional.ofNullable(parts.group(1)).map(prefix::with)),
                prefix);
        path(prefix.with(Objects.requireNonNullElse(parts.group(4), "/")));
        privateKey(settings.take("SSH_PRIVATE_KEY_PATH"), prefix);
        settings.take("SSH_PASSWORD")
                .ifPresent(one -> target.remark(
                        one, "is for a login with a password, but Tidemark logs in with the key in " + key("key")));
        askForHostKey(prefix, "names no key of the host");
    }

    /** The user may be able to write only below a top directory, so the new directory is inside of such a one. */
    private void path(ToolSetting written) {
        String path = written.value().replaceAll("/+$", "");
        target.set(
                key("path"), written, path.lastIndexOf('/') <= 0 ? path + "/tidemark" : TranslationTarget.beside(path));
    }

    private void privateKey(Optional<ToolSetting> file, ToolSetting about) {
        file.ifPresentOrElse(
                one -> ownFile("key", one, "file:"),
                () -> target.remark(about, "has no private key in these files: set " + key("key")));
    }

    /** Nobody knows here whose home directory {@code ~} means. */
    private void ownFile(String setting, ToolSetting file, String before) {
        if (file.value().startsWith("/")) {
            target.set(key(setting), file, before + file.value());
        } else {
            target.remark(
                    file,
                    "is not an absolute path: write the whole path into " + key(setting) + ", as " + before + "/PATH");
        }
    }

    private void askForHostKey(ToolSetting about, String why) {
        target.remark(
                about,
                why + ", and Tidemark always checks that key: set " + key("known-hosts") + " to a file that has it, or "
                        + key("fingerprint")
                        + " to what `ssh-keygen -lf /etc/ssh/ssh_host_ed25519_key.pub` prints on that host");
    }

    private void needed(String setting, Optional<ToolSetting> value, ToolSetting about) {
        value.ifPresentOrElse(
                one -> target.set(key(setting), one),
                () -> target.remark(about, "has no " + setting + " in these files: set " + key(setting)));
    }

    private Optional<ToolSetting> take(String option) {
        return settings.take(name + "-sftp-" + option);
    }

    private String key(String setting) {
        return "repository." + name + ".sftp." + setting;
    }
}
