package io.tidemark.pipeline.check.server;

import io.tidemark.pipeline.archive.request.ArchiveCommandLine;
import io.tidemark.pipeline.base.config.Concern;
import io.tidemark.pipeline.base.failure.FailureKind;
import io.tidemark.pipeline.base.host.ShellLine;
import io.tidemark.pipeline.base.host.ShellWord;
import io.tidemark.pipeline.base.secret.QuotedSecrets;
import io.tidemark.pipeline.check.probe.Finding;
import io.tidemark.pipeline.check.probe.ServerState;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiFunction;

/** Judges the server's settings on which archiving, backup and restore depend. Does no I/O. */
public final class SettingProbes {
    private static final String RELOAD = "; SELECT pg_catalog.pg_reload_conf();";

    private static final Duration MOST_SKEW = Duration.ofSeconds(5);

    private SettingProbes() {}

    /** Returns the judges by the names of their probes, in the order in which an administrator would go through the settings. */
    public static Map<String, BiFunction<String, ServerState, List<Finding>>> all(ArchiveCommandLine archiveCommand) {
        Map<String, BiFunction<String, ServerState, List<Finding>>> all = new LinkedHashMap<>();
        all.put("role", RoleProbe::findings);
        all.put("archive_mode", one(SettingProbes::archiveMode));
        all.put("wal_level", one(SettingProbes::walLevel));
        all.put("archive_library", one(SettingProbes::archiveLibrary));
        all.put(ArchiveCommandProbe.NAME, (name, server) -> new ArchiveCommandProbe(archiveCommand).findings(server));
        all.put("restore_command", SettingProbes::restoreCommand);
        all.put("archive_timeout", one(SettingProbes::archiveTimeout));
        all.put("full_page_writes", one(SettingProbes::fullPageWrites));
        all.put("fsync", one(SettingProbes::fsync));
        all.put("max_wal_senders", one(SettingProbes::walSenders));
        all.put("data checksums", one(SettingProbes::dataChecksums));
        all.put("recovery", one(SettingProbes::standby));
        all.put("clock", one(SettingProbes::clock));
        return all;
    }

    private static BiFunction<String, ServerState, List<Finding>> one(BiFunction<String, ServerState, Finding> judge) {
        return judge.andThen(List::of);
    }

    /** Looks for mistakes in {@code restore_command}, if one is set. Tidemark's restore writes its own. */
    private static List<Finding> restoreCommand(String name, ServerState server) {
        String hint = "`tidemark restore` writes it; for a standby: restore_command = "
                + "'tidemark archive-get %f \"%p\" %r', with the path and options of archive_command";
        String command = server.setting(name).orElse("");
        if (command.isBlank()) {
            return List.of(Finding.ok(name, "not set"));
        }
        Optional<Finding> ofOperator = OperatorCommand.finding(name, command);
        if (ofOperator.isPresent()) {
            return List.of(ofOperator.get());
        }
        String shown = QuotedSecrets.inCommand(command);
        List<String> faults = CommandLint.ofRestore(command);
        if (!faults.isEmpty()) {
            return faults.stream()
                    .map(fault -> Finding.failed(name, FailureKind.USAGE, "'" + shown + "': " + fault, hint))
                    .toList();
        }
        boolean ours = ShellLine.parse(command).words().contains("archive-get") && command.contains("tidemark");
        return List.of(
                ours || !server.isStandby()
                        ? Finding.ok(name, shown)
                        : Finding.warning(name, "'" + shown + "' fetches WAL elsewhere, not with Tidemark", hint));
    }

    private static Finding standby(String name, ServerState server) {
        if (!server.isStandby()) {
            return Finding.ok(name, "a primary");
        }
        long delay = server.number("recovery_min_apply_delay").orElse(0);
        return delay > 0
                ? Finding.warning(
                        name,
                        "a standby that replays " + delay / 1000
                                + " s late (recovery_min_apply_delay): a backup of it begins with data that old, and waits that long for its WAL",
                        "back up the primary, or a standby without delay")
                : Finding.ok(name, "a standby without delay");
    }

    /** A restore to a time uses the server's clock, while people often read the time from reports of this host. */
    private static Finding clock(String name, ServerState server) {
        Duration ahead = Duration.between(server.ours(), server.clock());
        if (ahead.abs().minus(server.answered()).compareTo(MOST_SKEW) <= 0) {
            return Finding.ok(name, "the server's clock agrees with this host's");
        }
        return Finding.warning(
                name,
                "the server's clock is " + ahead.abs().toSeconds() + " s "
                        + (ahead.isNegative() ? "behind" : "ahead of") + " this host's",
                "synchronise both (chronyc tracking, timedatectl): point-in-time recovery uses the server's clock");
    }

    static Finding archiveMode(String name, ServerState server) {
        String mode = server.setting(name).orElse("");
        if (server.pendingRestart().contains(name)) {
            Finding pending = Finding.failed(
                    name,
                    FailureKind.USAGE,
                    "it was changed and is still " + mode + " until a restart",
                    "restart the server");
            return mode.equals("off") ? pending.about(Concern.ARCHIVER_OFF, "") : pending;
        }
        return switch (mode) {
            case "on" -> Finding.ok(name, server.isStandby() ? "on: this standby archives once it is promoted" : "on");
            case "always" -> Finding.ok(name, "always: archives as a standby too");
            default ->
                Finding.failed(
                                name,
                                FailureKind.USAGE,
                                "off: no WAL is archived, and an online backup could not be restored",
                                "ALTER SYSTEM SET archive_mode = on; then restart the server")
                        .about(Concern.ARCHIVER_OFF, "");
        };
    }

    static Finding walLevel(String name, ServerState server) {
        String level = server.setting(name).orElse("");
        return level.equals("minimal")
                ? Finding.failed(
                        name,
                        FailureKind.USAGE,
                        "minimal: the WAL leaves out what a restore needs",
                        "ALTER SYSTEM SET wal_level = replica; then restart the server")
                : Finding.ok(name, level);
    }

    static Finding archiveLibrary(String name, ServerState server) {
        String library = server.setting(name).orElse("");
        return library.isEmpty()
                ? Finding.ok(name, "not set: archive_command is used")
                : Finding.failed(
                        name,
                        FailureKind.USAGE,
                        "set to " + library + ", so archive_command is not used",
                        "ALTER SYSTEM RESET archive_library" + RELOAD + " (the library then gets no further WAL)");
    }

    /**
     * If the server is lost, the changes in its last segment are lost, because only complete segments are archived. On a quiet
     * server these can be the changes of several days, unless archive_timeout ends segments earlier.
     */
    static Finding archiveTimeout(String name, ServerState server) {
        long seconds = server.number(name).orElse(0);
        if (seconds == 0) {
            return Finding.warning(
                    name,
                    "0: on a quiet server, the last changes may not be archived for hours or days",
                    "ALTER SYSTEM SET archive_timeout = '60s'" + RELOAD);
        }
        return seconds > 3600
                ? Finding.warning(
                        name,
                        seconds + " s: on a quiet server, changes may wait that long to be archived",
                        "ALTER SYSTEM SET archive_timeout = '60s'" + RELOAD)
                : Finding.ok(name, seconds + " s");
    }

    /**
     * During a backup of a primary, the server writes full pages even if this setting is off. A standby cannot make its primary
     * do that.
     */
    static Finding fullPageWrites(String name, ServerState server) {
        String hint = "ALTER SYSTEM SET full_page_writes = on" + RELOAD;
        if (!server.isOff(name)) {
            return Finding.ok(name, "on");
        }
        return server.isStandby()
                ? Finding.failed(
                        name,
                        FailureKind.USAGE,
                        "off: a backup of this standby is refused",
                        hint + " (on the primary too)")
                : Finding.warning(
                        name,
                        "off: unless the file system always writes whole pages, a crash can leave half-written pages that"
                                + " recovery cannot repair; and a standby cannot be backed up",
                        hint);
    }

    static Finding fsync(String name, ServerState server) {
        return server.isOff(name)
                ? Finding.warning(
                        name,
                        "off: after a power failure the data directory and WAL are lost",
                        "ALTER SYSTEM SET fsync = on" + RELOAD)
                : Finding.ok(name, "on");
    }

    /** A backup needs one walsender. The number in use may include this check's own replication connection. */
    static Finding walSenders(String name, ServerState server) {
        long most = server.number(name).orElse(0);
        String hint = "ALTER SYSTEM SET max_wal_senders = " + (most + 4) + "; then restart the server"
                + (server.isStandby()
                        ? ""
                        : " (its standbys first: with a lower value than the primary's they stop replaying)");
        if (most == 0) {
            return Finding.failed(name, FailureKind.USAGE, "0: no base backup can be taken", hint);
        }
        if (server.walSenders().isEmpty()) {
            return Finding.ok(name, String.valueOf(most));
        }
        long used = server.walSenders().getAsLong();
        return most - used < 1
                ? Finding.failed(
                        name, FailureKind.POSTGRES, "all " + most + " are in use: no base backup can be taken", hint)
                : Finding.ok(name, used + " of " + most + " in use");
    }

    static Finding dataChecksums(String name, ServerState server) {
        return "on".equals(server.setting("data_checksums").orElse(""))
                ? Finding.ok(name, "on: each backup verifies every page")
                : Finding.warning(name, "off: backups cannot find damaged pages", howToGetChecksums(server));
    }

    /** {@code pg_checksums} takes encrypted pages for plain ones and writes into them. After that no key can decrypt them. */
    private static String howToGetChecksums(ServerState server) {
        boolean hasTde = server.setting("shared_preload_libraries").orElse("").contains("pg_tde")
                || server.setting("pg_tde.wal_encrypt").isPresent();
        return hasTde
                ? "leave them off on this cluster: PostgreSQL's tool for it writes into pages that pg_tde has encrypted,"
                        + " and destroys them, and the tool of pg_tde up to 2.2.0 skips them. To get checksums, move the data by dump or logical replication into a new"
                        + " cluster (initdb --data-checksums)"
                : "only if pg_tde never encrypted a table here (it leaves a directory pg_tde in the data directory): stop the server"
                        + " and its standbys, on each of them pg_checksums --enable -D "
                        + ShellWord.of(server.setting("data_directory").orElse("DIR")) + ", start them";
    }
}
