package io.tidemark.pipeline.search.page;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.crypto.postgres.TimelineId;
import io.tidemark.pipeline.base.hint.ClusterHints;
import io.tidemark.pipeline.repository.catalog.rehearsal.Rehearsal;
import io.tidemark.pipeline.repository.catalog.rehearsal.Rehearsals;
import io.tidemark.pipeline.search.timeline.RecoveryMap;
import io.tidemark.pipeline.search.timeline.RepositoryMap;
import io.tidemark.pipeline.search.timeline.SampleMap;
import java.io.StringReader;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import javax.xml.parsers.DocumentBuilder;
import javax.xml.parsers.DocumentBuilderFactory;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.w3c.dom.Document;
import org.w3c.dom.Element;
import org.w3c.dom.NodeList;
import org.xml.sax.InputSource;

/** Parses the page as XML and checks its content. */
final class RecoveryPageTest {
    private static final String WIDE = "W".repeat(63);

    private static Document parsed(String page) throws Exception {
        DocumentBuilder builder = DocumentBuilderFactory.newInstance().newDocumentBuilder();
        builder.setEntityResolver((id, place) -> new InputSource(new StringReader("")));
        return builder.parse(new InputSource(new StringReader(page)));
    }

    private static List<Element> all(Document page, String name) {
        NodeList found = page.getElementsByTagName(name);
        List<Element> all = new ArrayList<>();
        for (int i = 0; i < found.getLength(); i++) {
            all.add((Element) found.item(i));
        }
        return all;
    }

    private static List<String> texts(Document page, String name) {
        return all(page, name).stream().map(Element::getTextContent).toList();
    }

    @Test
    void facts_areInThePicture_andInTheTables() throws Exception {
        Document page = parsed(RecoveryPage.file(
                List.of(SampleMap.of("shop", List.of(SampleMap.point("05T10:00", "before import"))))));

        assertThat(texts(page, "h1")).containsExactly("shop");
        assertThat(texts(page, "h2")).containsExactly("Timeline 3", "Timeline 2", "Timeline 1");
        assertThat(texts(page, "strong")).contains("8 November 2026, 02:15 UTC", "13 seconds ago", "15 hours ago");
        assertThat(texts(page, "text"))
                .contains("now", "WAL is missing", "full", "before-release-4.2", "key rotation", "last commit")
                .contains("Timeline 2promoted 12 Nov 14:33");
        assertThat(texts(page, "tr"))
                .contains(
                        "2026-11-01 02:14:00Z to2026-11-06 21:40:00Zcan be restoredevery moment"
                                + "tidemark restore --to /srv/copy --time '2026-11-06 21:40:00Z' --timeline 3",
                        "2026-11-06 21:40:00Z to2026-11-07 13:05:00Zgap1 segment of WAL missing: 0000000100000012000000A4",
                        "2026-11-16 11:00:00Zkey rotationto principal key shop-2026-11 of vault, node db2",
                        "2026-11-22 02:14:00Zbackupfull, 20261122T021400Z-a1b2c3");
    }

    @Test
    void walAfterTheLastCommit_isNotDrawnAsUnreachable() throws Exception {
        Instant from = SampleMap.at("20T02:00");
        Instant commit = SampleMap.at("21T02:00");
        RecoveryMap.Span window = new RecoveryMap.Span(from, commit);
        RecoveryMap.Lane lane = new RecoveryMap.Lane(
                SampleMap.SYSTEM,
                TimelineId.FIRST,
                null,
                from,
                commit,
                List.of(window),
                List.of(),
                List.of(),
                List.of(SampleMap.point("22T02:00", "a day later")),
                List.of());

        Document page = parsed(RecoveryPage.file(List.of(
                new RepositoryMap("shop", "nas", ClusterHints.NONE, SampleMap.map(List.of(lane), window), null))));

        Element restorable = first(page, "rect", "good");
        assertThat(number(first(page, "line", "life"), "x2"))
                .isLessThanOrEqualTo(number(restorable, "x") + number(restorable, "width"));
    }

    private static Element first(Document page, String name, String kind) {
        return all(page, name).stream()
                .filter(one -> one.getAttribute("class").equals(kind))
                .findFirst()
                .orElseThrow();
    }

    private static double number(Element element, String attribute) {
        return Double.parseDouble(element.getAttribute(attribute));
    }

    @Test
    void nothing_isLoadedFromElsewhere_andNoOtherScriptMayRun() throws Exception {
        String text = RecoveryPage.file(List.of(SampleMap.of("shop", List.of())));
        Document page = parsed(text);

        assertThat(text.replaceAll("http://www\\.w3\\.org/(1999/xhtml|2000/svg)", ""))
                .doesNotContain("http:", "https:", "src=", "@import")
                .doesNotContainPattern("//\\w");
        for (String own : new String[] {"script", "style"}) {
            assertThat(all(page, own)).hasSize(1);
            byte[] content = all(page, own).get(0).getTextContent().getBytes(StandardCharsets.UTF_8);
            assertThat(RecoveryPage.policy())
                    .contains(own + "-src 'sha256-"
                            + Base64.getEncoder()
                                    .encodeToString(
                                            MessageDigest.getInstance("SHA-256").digest(content))
                            + "'");
        }
        assertThat(RecoveryPage.policy()).startsWith("default-src 'none'").doesNotContain("unsafe");
    }

    @Test
    void names_areText_whateverTheyHold() throws Exception {
        String script = "</title><script>alert(1)</script>";
        Document page = parsed(RecoveryPage.file(List.of(SampleMap.of(
                script,
                List.of(
                        SampleMap.point("02T10:00", "<script>alert(2)</script>"),
                        SampleMap.point("04T10:00", "a'b\"c & \u202egnp.exe"),
                        SampleMap.point("05T10:00", "tab\tbell\u0007 \ud800"),
                        SampleMap.point("08T10:00", "שלום עולם"),
                        SampleMap.point("10T10:00", WIDE))))));

        assertThat(all(page, "script")).hasSize(1);
        assertThat(texts(page, "h1")).containsExactly(script);
        assertThat(texts(page, "bdi"))
                .contains(
                        "<script>alert(2)</script>",
                        "a'b\"c & \\u202egnp.exe",
                        "tab\\u0009bell\\u0007 \\ud800",
                        "שלום עולם",
                        WIDE);
        // A name with invisible characters cannot be copied from the page, so the command uses the LSN instead.
        assertThat(texts(page, "code"))
                .contains("tidemark restore --to /srv/copy --name '<script>alert(2)</script>' --timeline 3")
                .noneMatch(code -> code.contains("gnp.exe") || code.contains("bell"));
    }

    @Test
    @Tag("slow")
    void mapOfManyYears_staysReadableAndSmall() throws Exception {
        String text = RecoveryPage.file(List.of(SampleMap.ofYears()));
        Document page = parsed(text);

        assertThat(text.length()).isLessThan(250_000);
        assertThat(all(page, "g")).hasSizeLessThan(150);
        assertThat(texts(page, "text")).contains("90 backups", "360");
        assertThat(texts(page, "bdi")).contains("340 earlier restore points");
        assertThat(texts(page, "summary")).hasSize(11);
    }

    @Test
    void repositoryThatCannotBeRead_saysWhy_andAnEmptyOneThatItIsEmpty() throws Exception {
        Document page = parsed(RecoveryPage.file(List.of(
                new RepositoryMap("shop", "nas", ClusterHints.NONE, null, "cannot open \"nas\": <no such host>"),
                new RepositoryMap("shop", "s3", ClusterHints.NONE, SampleMap.map(List.of(), null), null))));

        assertThat(texts(page, "p"))
                .contains("cannot open \"nas\": <no such host>", "Nothing is archived or backed up yet.");
        assertThat(all(page, "svg")).isEmpty();
    }

    @Test
    @Tag("slow")
    void failedRehearsal_isShownWithItsAge_andItsProblemStaysText() {
        RecoveryMap map = SampleMap.ofYears().map();
        Instant end = map.at().minusSeconds(3 * 3600);
        Rehearsal failed =
                new Rehearsal(end, end, false, "db1", "the end", List.of(), null, null, 0, "<b>broken", null);

        String page = RecoveryPage.file(List.of(new RepositoryMap(
                "shop",
                "s3",
                ClusterHints.NONE,
                new RecoveryMap(
                        map.at(),
                        map.lanes(),
                        List.of(),
                        Map.of(),
                        new Rehearsals(failed, null, map.at()),
                        List.of("a <i>pack is corrupt"),
                        map.production(),
                        map.window()),
                null)));

        assertThat(page)
                .contains(
                        "Last rehearsal",
                        "3 hours ago",
                        "has failed: &lt;b&gt;broken",
                        "Damaged: a &lt;i&gt;pack is corrupt");
    }

    /** Only in such an element does the browser keep an option in one line, and break a long path. */
    @Test
    void commandInASentence_isCode() throws Exception {
        RecoveryMap map = SampleMap.of("shop", List.of()).map();
        RecoveryMap damaged = new RecoveryMap(
                map.at(),
                map.lanes(),
                List.of(),
                Map.of(),
                new Rehearsals(null, null, map.at()),
                List.of("a pack"),
                map.production(),
                map.window());

        Document page = parsed(RecoveryPage.file(
                List.of(new RepositoryMap("shop", "s3", ClusterHints.of(null, "shop", 2), damaged, null))));

        assertThat(texts(page, "code")).contains("tidemark rehearse --cluster shop", "tidemark verify --cluster shop");
    }

    @Test
    void restorePointsOfCheck_areNotDrawn() {
        RepositoryMap map = SampleMap.of(
                "shop",
                List.of(
                        SampleMap.point("05T10:00", "before import"),
                        SampleMap.point("05T11:00", "tidemark-check-1f")));

        assertThat(RecoveryPage.file(List.of(map))).contains("before import").doesNotContain("tidemark-check-");
    }
}
