package io.tidemark.pipeline.setup.units;

import io.tidemark.pipeline.base.config.HostFiles;
import io.tidemark.pipeline.base.host.ShellWord;
import io.tidemark.pipeline.postgres.PostmasterPid;
import io.tidemark.pipeline.postgres.ServerSigns;
import io.tidemark.pipeline.postgres.ServerUnit;
import io.tidemark.pipeline.restore.config.DebianClusters;
import io.tidemark.pipeline.restore.host.ServerPrograms;
import io.tidemark.pipeline.restore.plan.PatroniSigns;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The unit that is meant to run the server of a data directory. A server that a restore or {@code pg_ctl} has started is outside of it:
 * systemd can neither stop nor restart that one, and kills it at shutdown. Blocks.
 */
public record ServerService(Path data, Systemctl systemd, ServerUnit running, DebianClusters debian) {
    /** The sentence before the command of {@link #handOver}. */
    public static final String HAND_OVER = "hand the server over to systemd, which restarts it:";

    /** Exporters and jobs name the data directory too. */
    private static final Pattern STARTS_A_SERVER = Pattern.compile("/(postgres|postmaster|pg_ctl) ");

    public static ServerService of(Path data) {
        return new ServerService(
                data,
                Systemctl.onThisHost(),
                ServerUnit.onThisHost(),
                new DebianClusters(HostFiles.at("/etc/postgresql")));
    }

    /** Returns the unit that stops the server at shutdown, or would do so after the hand-over. */
    public Optional<String> unit() {
        return manager().or(() -> installed().map(Systemctl.Unit::name));
    }

    /** Returns the command that starts the server in its unit; empty if it has none. */
    public Optional<String> start() {
        return installed()
                .map(unit ->
                        "sudo systemctl " + (unit.text("UnitFileState").equals("disabled") ? "enable --now " : "start ")
                                + ShellWord.of(unit.name()));
    }

    /**
     * Returns the command that moves a running server into its unit; empty if it has none. It uses pg_ctl, because after a failed
     * {@code systemctl restart} Debian's tools take the server for stopped.
     */
    public Optional<String> handOver() {
        return start().map(start -> "sudo -u " + ShellWord.of(owner()) + " " + ShellWord.of(pgCtl())
                + " stop -t 3600 -D " + ShellWord.of(data) + " && " + start);
    }

    /** Does the same, but only if the server runs outside of its unit now. */
    public Optional<String> neededHandOver() {
        return process()
                .filter(pid -> manager().isEmpty()
                        && !running.around(pid).equals(installed().map(Systemctl.Unit::name)))
                .flatMap(pid -> handOver());
    }

    private Optional<Long> process() {
        return PostmasterPid.ifReadable(data).flatMap(PostmasterPid::pid).filter(running::sees);
    }

    /** Returns the service that has started the server on purpose. A server of a job is in the group of cron.service, for example. */
    private Optional<String> manager() {
        return process()
                .flatMap(running::around)
                .filter(unit -> unit.contains("patroni")
                        || unit.startsWith("pacemaker")
                        || running.command("stop", data).isPresent());
    }

    private Optional<Systemctl.Unit> installed() {
        if (Files.exists(data.resolve(PatroniSigns.FILE))) {
            return Optional.empty();
        }
        return systemd.services("*postgres*").stream()
                .flatMap(name -> systemd.unit(name, "UnitFileState", "Environment", "ExecStart").stream())
                .filter(this::startsThisServer)
                .findFirst()
                // Debian's start.conf decides about the boot, so it does not matter whether that unit is enabled.
                .or(() -> debian.of(data)
                        .flatMap(cluster ->
                                systemd.unit("postgresql@" + DebianClusters.nameOf(cluster, "-") + ".service", "Id")));
    }

    private boolean startsThisServer(Systemctl.Unit unit) {
        return STARTS_A_SERVER.matcher(unit.text("ExecStart")).find()
                && Stream.concat(
                                unit.words("Environment").stream(),
                                Stream.of(unit.text("ExecStart").split(" ", -1)))
                        .map(word -> word.replaceFirst("^(PGDATA=|--pgdata=|-D)", ""))
                        .anyMatch(word -> word.startsWith("/") && ServerSigns.isSame(Path.of(word), data));
    }

    private String pgCtl() {
        return new ServerPrograms(null, data, "")
                .ofOrigin()
                .map(programs -> programs.resolve("pg_ctl").toString())
                .orElse("pg_ctl");
    }

    private String owner() {
        try {
            return Files.getOwner(data).getName();
        } catch (IOException unknown) {
            return "postgres";
        }
    }
}
