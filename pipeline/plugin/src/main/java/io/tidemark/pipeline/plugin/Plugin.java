package io.tidemark.pipeline.plugin;

import io.tidemark.pipeline.base.failure.Detour;
import io.tidemark.pipeline.base.file.WholeFile;
import io.tidemark.pipeline.plugin.cluster.JsonPath;
import io.tidemark.pipeline.plugin.cluster.PodPaths;
import io.tidemark.pipeline.plugin.operator.Lifecycle;
import io.tidemark.pipeline.plugin.protocol.PluginServer;
import io.tidemark.pipeline.plugin.protocol.Service;
import io.tidemark.pipeline.plugin.recovery.EarlierAttempts;
import io.tidemark.pipeline.plugin.recovery.RecoveryCall;
import io.tidemark.pipeline.plugin.sidecar.Instance;
import io.tidemark.pipeline.plugin.sidecar.Launcher;
import io.tidemark.pipeline.plugin.sidecar.Sidecar;
import io.tidemark.pipeline.runtime.Site;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import reactor.core.publisher.Mono;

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

    /** Completes when the certificates have changed. The container then ends, and starts again with the new ones. */
    public Mono<Void> untilRenewed(Path certificates) {
        return Mono.fromCallable(() -> WholeFile.SMALL.utf8(certificates.resolve("tls.crt"))
                        + WholeFile.SMALL.utf8(certificates.resolve("client.crt")))
                .subscribeOn(site.files())
                .repeatWhen(read -> read.delayElements(Duration.ofSeconds(5), site.files()))
                .distinctUntilChanged()
                .elementAt(1)
                .doOnNext(renewed -> log.accept("the certificates have changed, so the plugin starts again"))
                .then();
    }

    /**
     * The sidecar of an instance.
     *
     * @param options those with which a command finds the configuration
     */
    public Sidecar besideInstance(Path sockets, Path data, List<String> options, Instance.Daemon daemon) {
        EarlierAttempts.end(data, Path.of(PodPaths.TABLESPACES));
        Launcher launcher = new Launcher(site.launcher(), options, site.engine().environment(), data);
        return new Sidecar(
                new Instance(site, daemon, launcher, log),
                sockets.resolve(Service.PLUGIN),
                words,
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
