package io.tidemark.pipeline.daemon;

import io.tidemark.pipeline.base.failure.SystemWords;
import io.tidemark.pipeline.daemon.DaemonSetup.Kind;
import io.tidemark.pipeline.daemon.protocol.Call;
import io.tidemark.pipeline.daemon.protocol.CallHandler;
import io.tidemark.pipeline.daemon.protocol.CallOutcome;
import io.tidemark.pipeline.daemon.protocol.CallerOutput;
import io.tidemark.pipeline.daemon.protocol.CallerView;
import io.tidemark.pipeline.repository.json.Json;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Mono;

/**
 * Receives all calls. It answers questions about the daemon itself, and passes other calls on to the work. A call is declined
 * if it comes from another installation, or if its working directory is not the same directory for this process (as in another
 * container).
 */
final class Reception implements CallHandler {
    static final String DAEMON = "daemon";
    static final String STATUS = "status";
    static final String JSON = "--json";
    static final String STOP = "stop";
    /** Stops the daemon unless it is the service. */
    static final String IF_BACKGROUND = "--background";
    /** Asks whether the daemon answers. */
    static final String PING = "ping";

    private final Kind kind;
    private final OwnInstallation installation;
    private final CallHandler work;
    private final List<StatusReport> reports;
    private final ServedServers servers;
    private final CallCount count;
    private final Consumer<String> end;
    private final Runnable newVersion;

    /**
     * @param end ends the daemon, with a reason
     * @param newVersion ends the daemon because the program was upgraded
     */
    Reception(
            Kind kind,
            OwnInstallation installation,
            CallHandler work,
            List<StatusReport> reports,
            ServedServers servers,
            CallCount count,
            Consumer<String> end,
            Runnable newVersion) {
        this.kind = kind;
        this.installation = installation;
        this.work = work;
        this.reports = List.copyOf(reports);
        this.servers = servers;
        this.count = count;
        this.end = end;
        this.newVersion = newVersion;
    }

    @Override
    public Mono<CallOutcome> handle(Call call, CallerOutput output) {
        if (!call.arguments().isEmpty() && call.arguments().get(0).equals(DAEMON)) {
            return about(call.arguments(), output);
        }
        return Mono.defer(() -> checked(call, output))
                .onErrorResume(
                        failure -> Mono.just(new CallOutcome.Declined("the daemon failed: " + SystemWords.of(failure))))
                .doOnNext(count::add);
    }

    private Mono<CallOutcome> checked(Call call, CallerOutput output) {
        if (installation.isReplacedBy(call.installation())) {
            return giveWay("a newer installation has replaced the daemon's");
        }
        String why = whyNot(call);
        if (why != null) {
            return Mono.just(new CallOutcome.Declined(why));
        }
        if (!installation.isUnchanged()) {
            return giveWay("the program was changed after the daemon had started");
        }
        return Mono.using(
                () -> servers.called(call.workingDirectory()),
                busy -> work.handle(call, output),
                ServedServers.Busy::close);
    }

    /** Declines the call first and ends the daemon after that, because its end cancels running calls. */
    private Mono<CallOutcome> giveWay(String why) {
        return Mono.<CallOutcome>just(new CallOutcome.Declined(why)).doAfterTerminate(newVersion);
    }

    private @Nullable String whyNot(Call call) {
        if (!call.installation().equals(installation.directory())) {
            return "the daemon belongs to the installation in " + installation.directory() + ", the call comes from "
                    + call.installation();
        }
        Path directory = call.workingDirectory();
        try {
            if (!call.place().isAt(directory)) {
                return "the daemon sees another directory under the name " + directory;
            }
            return CallerView.of(call).isPresent()
                    ? null
                    : "the daemon cannot see the caller's process, so it cannot know that both see the same disks";
        } catch (IOException e) {
            return "the daemon cannot see the directory " + directory + ": " + SystemWords.of(e);
        }
    }

    private Mono<CallOutcome> about(List<String> question, CallerOutput output) {
        String what = question.size() > 1 ? question.get(1) : "";
        boolean more = question.size() > 2;
        return switch (what) {
            case PING -> Mono.just(new CallOutcome.Ended(0));
            case STOP ->
                more && kind == Kind.SERVICE
                        ? Mono.just(new CallOutcome.Declined("this daemon is the service"))
                        : Mono.<CallOutcome>just(new CallOutcome.Ended(0))
                                .doAfterTerminate(() -> end.accept("it was told to stop"));
            case STATUS ->
                Mono.when(reports.stream().map(StatusReport::refreshed).toList())
                        .then(Mono.fromCallable(() -> {
                            List<StatusReport.Status> all =
                                    reports.stream().map(StatusReport::now).toList();
                            if (more) {
                                output.print(Json.joined(all.stream()
                                        .map(StatusReport.Status::json)
                                        .toList()));
                            } else {
                                all.stream()
                                        .sorted(Comparator.comparing(StatusReport.Status::place))
                                        .forEach(one -> one.text().forEach(output::print));
                            }
                            return new CallOutcome.Ended(0);
                        }));
            default -> Mono.just(new CallOutcome.Declined("this daemon does not know the request " + question));
        };
    }
}
