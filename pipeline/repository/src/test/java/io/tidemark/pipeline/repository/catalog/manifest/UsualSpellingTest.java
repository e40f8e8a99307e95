package io.tidemark.pipeline.repository.catalog.manifest;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.crypto.keyset.PageDigests;
import io.tidemark.crypto.postgres.ForkNumber;
import io.tidemark.crypto.postgres.RelFileLocator;
import io.tidemark.pipeline.repository.catalog.layout.CaptureName;
import io.tidemark.pipeline.repository.catalog.layout.Node;
import io.tidemark.pipeline.repository.catalog.manifest.ManifestLine.Capture;
import io.tidemark.pipeline.repository.catalog.manifest.ManifestLine.Seen;
import io.tidemark.pipeline.repository.catalog.manifest.ManifestLine.StoredFile;
import io.tidemark.pipeline.repository.catalog.text.UtcTime;
import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Random;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The quick readers and writers must agree with the general ones, for right lines and for damaged ones. */
@Tag("slow")
final class UsualSpellingTest {
    private static final int ROUNDS = 20_000 * Integer.getInteger("tidemark.effort", 1);
    private static final List<String> INSERTED = List.of(
            "",
            " ",
            "0",
            "9",
            "-",
            ".",
            "e",
            "\"",
            "\\",
            "\\u0041",
            ",",
            "}",
            "]",
            "%",
            "%25",
            "/",
            "\u00e4",
            "\0",
            "\177",
            "null",
            "99999999999999999999",
            "9223372036854775808",
            "4294967296");
    private static final List<String> NAMES =
            List.of("base/5/16432", "a\"b", "a\\b", "100%", "\u00e4\u2028", "a\nb", "<&>");

    private final Random random = new Random(57);

    @Test
    void fileLine_isReadAsByTheGeneralReader() {
        int quick = 0;
        for (int round = 0; round < ROUNDS; round++) {
            StoredFile file = file();
            byte[] line = withoutNewline(FileLine.write(file));
            assertThat(ManifestLineReader.readAnySpelling(line, line.length)).isEqualTo(file);
            byte[] changed = changed(line);
            StoredFile read = FileLine.read(changed, changed.length);
            if (read != null) {
                quick++;
                assertThat(read)
                        .as(text(changed))
                        .isEqualTo(ManifestLineReader.readAnySpelling(changed, changed.length));
            }
        }
        assertThat(quick).as("lines that the quick reader took").isGreaterThan(ROUNDS / 100);
    }

    @Test
    void layoutLine_isReadAsByTheGeneralReader() {
        for (int round = 0; round < ROUNDS; round++) {
            Layout layout = Layout.inOrder(
                    List.<LayoutChunk>of(new LayoutChunk.Stored(chunk()), new LayoutChunk.Zeros(8192))
                            .subList(0, 1 + random.nextInt(2)),
                    PageList.of(
                            oneOf(List.of(PageDigests.Kind.values())),
                            random.longs(random.nextInt(3)).toArray()));
            byte[] line = withoutNewline(LayoutLine.write(layout));
            assertThat(LayoutLine.readAnySpelling(line, line.length)).isEqualTo(layout);
            byte[] changed = changed(line);
            assertThat(outcome(() -> LayoutLine.read(changed)))
                    .as(text(changed))
                    .isEqualTo(outcome(() -> LayoutLine.readAnySpelling(changed, changed.length)));
        }
    }

    @Test
    void layoutLineWithAMapAndZeros_isReadAsByTheGeneralReader() {
        for (int round = 0; round < ROUNDS; round++) {
            Layout layout = new Layout(
                    List.of(new LayoutChunk.Stored(chunk()), new LayoutChunk.Zeros(8192)),
                    List.of(new PageRun(0, 3, 1, 0), new PageRun(3, 1, 0, random.nextInt(20)), new PageRun(4, 1, 1, 0)),
                    PageList.of(PageDigests.Kind.GMAC, random.longs(5).toArray()),
                    List.of(new PageSpan(0, 2), new PageSpan(4, 1)).subList(0, random.nextInt(3)));
            byte[] line = withoutNewline(LayoutLine.write(layout));
            assertThat(LayoutLine.read(line)).isEqualTo(layout);
            byte[] changed = changed(line);
            assertThat(outcome(() -> LayoutLine.read(changed)))
                    .as(text(changed))
                    .isEqualTo(outcome(() -> LayoutLine.readAnySpelling(changed, changed.length)));
        }
    }

    @Test
    void packIndexLine_isReadAsByTheGeneralReader() {
        List<PackIndexLine.Part> parts = List.of(
                new PackIndexLine.Part.Pages(128),
                new PackIndexLine.Part.FileLayout(),
                new PackIndexLine.Part.Gathered(List.of(new PageSpan(1, 2), new PageSpan(7, 1))));
        for (int round = 0; round < ROUNDS; round++) {
            PackIndexLine index =
                    new PackIndexLine(random.nextInt(1 << 26), 40, 60, FilePath.of(oneOf(NAMES)), oneOf(parts));
            byte[] line = withoutNewline(index.write());
            assertThat(PackIndexLine.readAnySpelling(line)).isEqualTo(index);
            byte[] changed = changed(line);
            assertThat(outcome(() -> PackIndexLine.read(changed)))
                    .as(text(changed))
                    .isEqualTo(outcome(() -> PackIndexLine.readAnySpelling(changed)));
        }
    }

    @Test
    void nameOfARelationFile_isThatOfPostgresql() {
        Pattern name = Pattern.compile("([1-9][0-9]{0,9})(_(fsm|vm|init))?(\\.[1-9][0-9]{0,8})?");
        List<String> parts = List.of(
                "0",
                "1",
                "16384",
                "4294967295",
                "4294967296",
                "_",
                "_fsm",
                "_vm",
                "_init",
                "_main",
                ".",
                ".1",
                "t",
                "+");
        for (int round = 0; round < ROUNDS; round++) {
            String drawn = "1".repeat(random.nextInt(2))
                    + oneOf(parts)
                    + (random.nextBoolean() ? oneOf(parts) : "")
                    + oneOf(List.of("", "", ".2", "x"));
            Matcher matcher = name.matcher(drawn);
            if (!drawn.matches("\\.{1,2}")) {
                assertThat(RelationSegment.at(FilePath.of("base/5/" + drawn)).isPresent())
                        .as(drawn)
                        .isEqualTo(matcher.matches() && Long.parseLong(matcher.group(1)) <= 0xFFFFFFFFL);
            }
        }
    }

    @Test
    void time_isWrittenAsByJavasFormatter() {
        DateTimeFormatter form = DateTimeFormatter.ofPattern("uuuu-MM-dd'T'HH:mm:ss.SSSSSS'Z'", Locale.ROOT)
                .withZone(ZoneOffset.UTC);
        for (int round = 0; round < ROUNDS; round++) {
            Instant time = Instant.ofEpochSecond(
                    random.nextLong() >> (24 + random.nextInt(40)), random.nextInt(1_000_000_000));
            assertThat(UtcTime.format(time)).isEqualTo(form.format(time));
        }
    }

    private StoredFile file() {
        boolean isOpened = random.nextBoolean();
        boolean isEmpty = random.nextInt(5) == 0;
        List<PageSpan> spans = List.of(new PageSpan(1, 1), new PageSpan(5, 2));
        return new StoredFile(
                FilePath.of(random.nextBoolean() ? NAMES.get(0) : oneOf(NAMES)),
                isEmpty ? 0 : 1L << random.nextInt(62),
                new FileMode(random.nextInt(010000)),
                Samples.TIME,
                random.nextBoolean()
                        ? null
                        : new RelationSegment(
                                new RelFileLocator(1663, 5, 4_294_967_295L),
                                oneOf(List.of(ForkNumber.values())),
                                random.nextInt(3)),
                isOpened ? FileState.OPENED : oneOf(List.of(FileState.PLAIN, FileState.AS_FOUND)),
                isOpened ? new Capture(new Node("db1"), new CaptureName("20261122T150000Z-0a1b2c")) : null,
                oneOf(List.of(
                        PageChecksums.NONE,
                        PageChecksums.VERIFIED,
                        PageChecksums.SUSPECT,
                        new PageChecksums(PageChecksums.State.FAILED, spans, List.of()),
                        new PageChecksums(PageChecksums.State.FAILED, spans.subList(0, random.nextInt(3)), spans))),
                isEmpty ? null : chunk(),
                random.nextBoolean()
                        ? null
                        : new Seen(1 + random.nextInt(1 << 30), Samples.TIME, Samples.TIME, random.nextInt()));
    }

    private ChunkReference chunk() {
        return new ChunkReference(1 + random.nextInt(99), random.nextInt(1 << 26), 40, 8192);
    }

    /** Returns the line with a few bytes inserted, replaced or removed. */
    private byte[] changed(byte[] line) {
        int at = random.nextInt(line.length + 1);
        int next = Math.min(line.length, at + random.nextInt(3));
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        out.write(line, 0, at);
        out.writeBytes(oneOf(INSERTED).getBytes(StandardCharsets.UTF_8));
        out.write(line, next, line.length - next);
        return out.toByteArray();
    }

    private <T> T oneOf(List<T> all) {
        return all.get(random.nextInt(all.size()));
    }

    private static Object outcome(Supplier<Object> reading) {
        try {
            return reading.get();
        } catch (IllegalArgumentException refused) {
            return "refused: " + refused.getMessage();
        }
    }

    private static byte[] withoutNewline(byte[] line) {
        return Arrays.copyOf(line, line.length - 1);
    }

    private static String text(byte[] line) {
        return new String(line, StandardCharsets.UTF_8).replace("%", "%%");
    }
}
