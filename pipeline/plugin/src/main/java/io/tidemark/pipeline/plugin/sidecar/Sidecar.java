package io.tidemark.pipeline.plugin.sidecar;

import static io.tidemark.pipeline.base.control.Await.sequential;

import io.tidemark.pipeline.plugin.protocol.PluginServer;
import io.tidemark.pipeline.plugin.protocol.Service;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Function;
import reactor.core.Disposable;
import reactor.core.Disposables;

/** All that the plugin does beside one instance. */
public final class Sidecar implements AutoCloseable {
    private final PluginServer server;
    private final Disposable status;
    private final LastSegments last;

    /** @param words turns a failure into the text that a command would print, and {@code answers} into the one that the operator gets */
    public Sidecar(
            Instance instance, Path socket, Function<Throwable, String> words, Function<Throwable, String> answers) {
        KubernetesApi api =
                new KubernetesApi(instance.environment(), instance.site().files());
        Admission admission = new Admission(instance.data());
        PromotionRule rule = new PromotionRule(instance, api);
        MetricsCalls metrics = new MetricsCalls(instance);
        this.last = new LastSegments(instance, admission, api, words);
        this.server = PluginServer.onSocket(
                socket,
                List.of(
                        Service.wal(
                                new ArchiveCall(instance, admission)::answer, new FetchCall(instance, rule)::answer),
                        Service.backup(new BackupCall(instance, admission, api)::answer),
                        Service.metrics(any -> metrics.define(), any -> metrics.collect())),
                answers);
        this.status = api.isThere()
                ? sequential(new ClusterStatus(instance, api, rule, words)::keep)
                        .subscribe(never -> {}, bug -> instance.log().accept(words.apply(bug)))
                : Disposables.disposed();
    }

    /** Call this when the pod ends, while the daemon still has its keys. Blocks. */
    public void archiveWhatIsLeft() {
        close();
        last.archive();
    }

    @Override
    public void close() {
        status.dispose();
        server.close();
    }
}
