package io.tidemark.pipeline.base.config;

import io.tidemark.pipeline.base.config.declaration.Setting;
import io.tidemark.pipeline.base.config.declaration.Setting.Disclosure;
import io.tidemark.pipeline.base.config.declaration.SettingType;
import io.tidemark.pipeline.base.config.declaration.SettingValues;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The settings {@code notify.*}. Each receiver is null if it is not configured.
 *
 * @param trust the certificates that must have signed those of the two URLs; null for those that Java trusts
 * @param patience how long archiving may be stuck before a message is sent
 */
public record NotifyRules(
        @Nullable SecretReference webhook,
        @Nullable Path program,
        @Nullable SecretReference heartbeat,
        @Nullable Path trust,
        Duration patience) {
    static final Setting<SecretReference> WEBHOOK = new Setting<>(
            "notify.webhook",
            new SecretReference.Text(),
            Disclosure.NOT_IN_ERRORS,
            "Where the URL is to which the service posts a message when a problem begins, once a day while it lasts, and when it ends. Slack and"
                    + " Mattermost show these messages. The URL is a secret, so it cannot be written here. See [Notifications](../operate/notifications.md).",
            "file:/etc/tidemark/webhook.url");

    static final Setting<Path> PROGRAM = new Setting<>(
            "notify.program",
            new SettingType.AbsolutePath(),
            Disclosure.NOT_IN_ERRORS,
            "A program that the service runs for the same messages, without a shell. Its arguments are the state and the subject, and its standard input is the text.",
            "/etc/tidemark/notify");

    static final Setting<SecretReference> HEARTBEAT = new Setting<>(
            "notify.heartbeat",
            new SecretReference.Text(),
            Disclosure.NOT_IN_ERRORS,
            "Where the URL is that the service calls with GET after each good scheduled backup. A monitor that misses the call notices a dead host.",
            "file:/etc/tidemark/heartbeat.url");

    static final Setting<Path> TRUST = new Setting<>(
            "notify.trust",
            new SettingType.AbsolutePath(),
            Disclosure.NOT_IN_ERRORS,
            "A file with the certificates (PEM) of the authorities that have signed those of the two URLs. Without it, those that Java trusts.",
            "/etc/ssl/certs/ca-certificates.crt");

    static final Setting<Duration> PATIENCE = new Setting<>(
            "notify.patience",
            new SettingType.Time("1s", "1d"),
            "10m",
            Disclosure.OPEN,
            "How long WAL may wait, or a repository may fail, before the service sends a message.",
            "10m");

    static final List<Setting<?>> ALL = List.of(WEBHOOK, PROGRAM, HEARTBEAT, TRUST, PATIENCE);

    public boolean hasReceiver() {
        return webhook != null || program != null || heartbeat != null;
    }

    static NotifyRules read(SettingValues values) {
        return new NotifyRules(
                values.orNull(WEBHOOK),
                values.orNull(PROGRAM),
                values.orNull(HEARTBEAT),
                values.orNull(TRUST),
                values.required(PATIENCE));
    }
}
