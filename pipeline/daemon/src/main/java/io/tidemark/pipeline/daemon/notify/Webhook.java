package io.tidemark.pipeline.daemon.notify;

import io.tidemark.pipeline.repository.json.Json;
import java.time.Instant;

/** Posts each message as JSON. Slack and Mattermost show its member {@code text}, and ignore the others. */
record Webhook(SecretUrl url) implements Receiver {
    private record Body(String text, String state, String problem, String host, Instant since) {}

    @Override
    public void send(Notice notice) {
        // Slack would read a text in angle brackets as a link, or as a call for everybody's attention.
        String text = notice.text().replace("&", "&amp;").replace("<", "&lt;").replace(">", "&gt;");
        url.post(Json.of(new Body(
                text,
                notice.state().word(),
                notice.problem().key(),
                notice.host(),
                notice.problem().since())));
    }
}
