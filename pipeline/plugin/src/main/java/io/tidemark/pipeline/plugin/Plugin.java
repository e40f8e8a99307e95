package io.tidemark.pipeline.plugin;

import io.tidemark.pipeline.base.failure.Detour;
import io.tidemark.pipeline.plugin.cluster.JsonPath;
import io.tidemark.pipeline.plugin.cluster.PodPaths;
import io.tidemark.pipeline.plugin.operator.Lifecycle;
import io.tidemark.pipeline.plugin.protocol.PluginServer;
import io.tidemark.pipeline.plugin.protocol.Service;
import io.tidemark.pipeline.plugin.recovery.EarlierAttempts;
import io.tidemark.pipeline.plugin.recovery.RecoveryCall;
import io.tidemark.pipeline.plugin.sidecar.BackupCall;
import io.tidemark.pipeline.plugin.sidecar.Launcher;
import io.tidemark.pipeline.plugin.sidecar.WalCalls;
import io.tidemark.pipeline.runtime.Site;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;

/**
 * Starts the servers of the plugin. Each runs until it is closed.
 *
 * @param words turns a failure into the text that a command would print
 * @param log the log of the container
 */
public record Plugin(Site site, Function<Throwable, String> words, Consumer<String> log) {
    private static final Pattern OWN_COMMAND = Pattern.compile("HINT:.*\\btidemark [a-z-]", Pattern.DOTALL);

    /** The half beside the operator. */
    public PluginServer besideOperator(InetSocketAddress address, Path certificates, String image, String resources) {
        Lifecycle lifecycle = new Lifecycle(image, JsonPath.parse(resources));
        return PluginServer.withTls(address, certificates, List.of(lifecycle.service()), words);
    }

    /**
     * The sidecar of an instance.
     *
     * @param options those with which a command finds the configuration
     */
    public PluginServer besideInstance(Path sockets, Path data, List<String> options, WalCalls.Daemon daemon) {
        EarlierAttempts.end(data, Path.of(PodPaths.TABLESPACES));
        Launcher launcher = new Launcher(site.launcher(), options, data);
        return PluginServer.onSocket(
                sockets.resolve(Service.PLUGIN),
                List.of(
                        new WalCalls(daemon, launcher, site.files(), log).service(),
                        new BackupCall(launcher, log).service()),
                failure -> told(failure, this::withWayToRun));
    }

    /** The sidecar of a recovery's Job. */
    public PluginServer besideRecovery(Path sockets, Path data) {
        return PluginServer.onSocket(
                sockets.resolve(Service.PLUGIN),
                List.of(new RecoveryCall(site, data, log).service()),
                failure -> told(failure, text -> text));
    }

    private String told(Throwable failure, UnaryOperator<String> completion) {
        if (failure instanceof Detour) {
            return String.valueOf(failure.getMessage());
        }
        String text = completion.apply(words.apply(failure));
        log.accept(text);
        return text;
    }

    /** Says how a command in a hint is run here. */
    private String withWayToRun(String text) {
        Map<String, String> environment = site.engine().environment();
        return OWN_COMMAND.matcher(text).find()
                ? text + "\nRun tidemark with: kubectl exec -n " + environment.get("NAMESPACE") + " "
                        + environment.get("POD_NAME") + " -c tidemark -- tidemark"
                : text;
    }
}
