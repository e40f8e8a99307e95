package io.tidemark.pipeline.search.page;

import io.tidemark.pipeline.repository.stage.DigestStage;
import io.tidemark.pipeline.search.timeline.RepositoryMap;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.Base64;
import java.util.List;
import java.util.function.Consumer;

/**
 * Builds the HTML page. The page loads nothing: it contains its style and script, and its Content-Security-Policy forbids all
 * others. So a script in the name of a restore point could not run, even if escaping failed.
 */
public final class RecoveryPage {
    private static final String STYLE = own("page.css");
    private static final String SCRIPT = own("page.js");

    private static final String FOOTER = "Times are in the zone of the host that wrote this page. Written by Tidemark.";

    private RecoveryPage() {}

    /** Returns the page as a file to keep or to send. */
    public static String file(List<RepositoryMap> maps) {
        String clusters = String.join(
                ", ", maps.stream().map(RepositoryMap::cluster).distinct().toList());
        return page(
                "file",
                clusters.isEmpty() ? "Tidemark" : "Recovery of " + clusters,
                FOOTER,
                out -> maps.forEach(map -> new MapSection(map, out, null).write()));
    }

    /** Returns a page for a server. It reloads itself regularly, and gives its body the class {@code away} while it is out of date. */
    public static String live(String title, Consumer<Markup> content) {
        return page("live", title, FOOTER, content);
    }

    /** Writes one repository into a live page. */
    public static void writeMap(Markup out, RepositoryMap map, Instant now) {
        new MapSection(map, out, now).write();
    }

    /** Returns the value of the header {@code Content-Security-Policy} for the live page. */
    public static String policy() {
        return "default-src 'none'; style-src " + hash(STYLE) + "; script-src " + hash(SCRIPT)
                + "; img-src data:; connect-src 'self'; base-uri 'none'; form-action 'none'";
    }

    static String page(String kind, String title, String footer, Consumer<Markup> content) {
        Markup out = new Markup();
        out.open("html", "xmlns", "http://www.w3.org/1999/xhtml", "lang", "en").open("head");
        out.empty("meta", "charset", "utf-8")
                .empty("meta", "http-equiv", "Content-Security-Policy", "content", policy())
                .empty("meta", "name", "viewport", "content", "width=device-width, initial-scale=1")
                .empty("meta", "name", "color-scheme", "content", "light dark")
                .empty("meta", "name", "referrer", "content", "no-referrer")
                .empty("link", "rel", "icon", "href", "data:,")
                .element("title", title)
                .own("style", STYLE)
                .close();
        out.open("body", "class", kind).open("main");
        content.accept(out);
        out.element("footer", footer);
        out.close().own("script", SCRIPT).close().close();
        return "<!DOCTYPE html>\n" + out + "\n";
    }

    private static String hash(String content) {
        byte[] digest = DigestStage.newSha256().digest(content.getBytes(StandardCharsets.UTF_8));
        return "'sha256-" + Base64.getEncoder().encodeToString(digest) + "'";
    }

    private static String own(String name) {
        try (InputStream file = RecoveryPage.class.getResourceAsStream(name)) {
            if (file == null) {
                throw new IllegalStateException("the program has no " + name);
            }
            return new String(file.readAllBytes(), StandardCharsets.UTF_8);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
