package io.tidemark.pipeline.daemon.notify;

import io.tidemark.pipeline.base.config.NotifyRules;
import io.tidemark.pipeline.base.config.SecretReference;
import io.tidemark.pipeline.base.failure.UsageError;
import io.tidemark.pipeline.base.file.WholeFile;
import io.tidemark.pipeline.runtime.Site;
import java.io.IOException;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** The receivers that a configuration names. Each is null if it is not configured. The methods wait. */
public final class Destinations {
    private final Site site;
    final @Nullable Webhook webhook;
    final @Nullable Program program;
    final @Nullable SecretUrl heartbeat;

    public Destinations(Site site) {
        NotifyRules rules = site.configuration().notifications();
        this.site = site;
        this.webhook =
                rules.webhook() == null ? null : new Webhook(new SecretUrl("notify.webhook", rules.webhook(), site));
        this.program = rules.program() == null ? null : new Program(rules.program());
        this.heartbeat = rules.heartbeat() == null ? null : new SecretUrl("notify.heartbeat", rules.heartbeat(), site);
    }

    /** Returns, for each receiver of messages by the name of its setting, the step that sends it a test message. */
    public Map<String, Runnable> tests() {
        Notice notice = Notice.test(host(), site.clock().instant());
        Map<String, Runnable> tests = new LinkedHashMap<>();
        Optional.ofNullable(webhook).ifPresent(one -> tests.put("notify.webhook", () -> one.send(notice)));
        Optional.ofNullable(program).ifPresent(one -> tests.put("notify.program", () -> one.send(notice)));
        return tests;
    }

    /** Calls the URL that follows a good backup. */
    public void beat() {
        if (heartbeat == null) {
            throw new UsageError(
                    "notify.heartbeat is not configured", "docs/operate/notifications.md says how to set it");
        }
        heartbeat.get();
    }

    /** Fails if a URL cannot be read from its file, or the program cannot be run. Sends nothing. A variable may exist only for the service, so it is not read. */
    public void requireUsable() {
        NotifyRules rules = site.configuration().notifications();
        if (webhook != null && rules.webhook() instanceof SecretReference.OfFile) {
            var unused = webhook.url().read();
        }
        if (heartbeat != null && rules.heartbeat() instanceof SecretReference.OfFile) {
            var unused = heartbeat.read();
        }
        if (program != null) {
            program.requireUsable();
        }
    }

    static String host() {
        try {
            return WholeFile.SMALL.utf8(Path.of("/proc/sys/kernel/hostname")).strip();
        } catch (IOException unknown) {
            return "an unknown host";
        }
    }
}
