package io.tidemark.pipeline.postgres;

import io.tidemark.pipeline.base.file.WholeFile;
import io.tidemark.pipeline.base.host.ShellWord;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Finds the systemd unit of a running server. If {@code pg_ctl} restarts such a server, systemd takes the unit for ended, and the
 * new server is outside of it. Blocks.
 *
 * @param processes usually {@code /proc}
 * @param systemctl runs a command and returns its output; empty if it fails
 */
public record ServerUnit(Path processes, Function<List<String>, Optional<String>> systemctl) {
    /** The line of control groups of version 2, or that of systemd's own hierarchy in version 1. Source: cgroups(7). */
    private static final Pattern GROUP =
            Pattern.compile("(?m)^[0-9]+:(?:name=systemd)?:(.*)/([A-Za-z0-9][A-Za-z0-9:_.@\\\\-]*\\.service)$");

    public static ServerUnit onThisHost() {
        return new ServerUnit(Path.of("/proc"), command -> ShortProgram.answer(command, Map.of()));
    }

    /**
     * Returns a command such as {@code sudo systemctl restart postgresql-17.service}. Empty if the server does not belong to systemd.
     *
     * @param verb of {@code systemctl}
     */
    public Optional<String> command(String verb, Path dataDirectory) {
        return PostmasterPid.ifReadable(dataDirectory)
                .flatMap(PostmasterPid::pid)
                .flatMap(pid -> command(verb, pid));
    }

    /** Returns the system's service in whose control group a process runs, even if it is not the main one. */
    public Optional<String> around(long pid) {
        Matcher group = GROUP.matcher(groupsOf(pid));
        return group.find() && !group.group(1).contains("/user@") ? Optional.of(group.group(2)) : Optional.empty();
    }

    /** Returns whether the process exists, and this user may see its control groups. */
    public boolean sees(long pid) {
        return !groupsOf(pid).isEmpty();
    }

    private Optional<String> command(String verb, long pid) {
        Matcher group = GROUP.matcher(groupsOf(pid));
        if (!group.find()) {
            return Optional.empty();
        }
        String unit = group.group(2);
        boolean isOfUser = group.group(1).contains("/user@");
        // A server that a job has started with pg_ctl is in the group of cron.service, for example, but is not its main
        // process.
        return systemctl
                .apply(List.of("systemctl", isOfUser ? "--user" : "--system", "show", "--property=MainPID", unit))
                .filter(answer -> answer.lines().anyMatch(("MainPID=" + pid)::equals))
                .map(main -> (isOfUser ? "systemctl --user " : "sudo systemctl ") + verb + " " + ShellWord.of(unit));
    }

    private String groupsOf(long pid) {
        try {
            return WholeFile.SMALL.text(processes.resolve(pid + "/cgroup"));
        } catch (IOException gone) {
            return "";
        }
    }
}
