package io.tidemark.pipeline.keys.kmip;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.kmip.message.attribute.Attribute;
import io.tidemark.kmip.message.attribute.AttributeName;
import io.tidemark.kmip.message.attribute.Attributes;
import io.tidemark.kmip.ttlv.Structure;
import io.tidemark.kmip.ttlv.Tag;
import io.tidemark.kmip.ttlv.TextString;
import io.tidemark.kmip.ttlv.TtlvItem.BooleanItem;
import io.tidemark.kmip.ttlv.TtlvItem.DateTime;
import io.tidemark.kmip.ttlv.TtlvItem.Interval;
import java.time.Duration;
import java.time.Instant;
import java.util.Set;
import org.junit.jupiter.api.Test;

final class KeyRiskTest {
    private static final Instant NOW = Instant.parse("2026-12-18T03:00:00Z");

    private static Set<KeyRisk> of(Attribute... attributes) {
        return KeyRisk.among(Attributes.of(attributes), NOW);
    }

    private static Attribute link(int type) {
        return Attribute.of(Structure.of(Tag.LINK)
                .enumeration(Tag.LINK_TYPE, type)
                .text(Tag.LINKED_OBJECT_IDENTIFIER, "af130ea3-13ad-46e1-8199-6726b1862beb")
                .build());
    }

    @Test
    void aRuleToRotate_isFoundInEveryForm() {
        assertThat(of(Attribute.of(new Interval(Tag.ROTATE_INTERVAL, 86_400)))).containsExactly(KeyRisk.ROTATES);
        assertThat(of(Attribute.of(new BooleanItem(Tag.ROTATE_AUTOMATIC, true))))
                .containsExactly(KeyRisk.ROTATES);
        assertThat(of(custom("rotate-interval", "86400"))).containsExactly(KeyRisk.ROTATES);
        assertThat(of(custom("unsupported-2_1-attribute", "{\"RotateInterval\":86400}")))
                .containsExactly(KeyRisk.ROTATES);
    }

    @Test
    void attributesWithoutARotation_areIgnored() {
        assertThat(of(
                        Attribute.of(new Interval(Tag.ROTATE_INTERVAL, 0)),
                        custom("rotate-interval", "0"),
                        custom("rotate-generation", "1"),
                        custom("unsupported-2_1-attribute", "{\"RotateInterval\":0}"),
                        Attribute.name("x-rotate-interval")))
                .isEmpty();
    }

    @Test
    void bothEndsOfAReKey_areSeenByTheirLinks() {
        assertThat(of(link(0x106))).containsExactly(KeyRisk.REPLACED);
        assertThat(of(link(0x107))).containsExactly(KeyRisk.REPLACES);
        assertThat(of(link(0x105))).isEmpty();
    }

    @Test
    void aDateOfDeactivation_isAPerilWhenItIsNear_andAfterIt() {
        for (int days : new int[] {-400, 1, 89}) {
            assertThat(of(deactivation(NOW.plus(Duration.ofDays(days))))).containsExactly(KeyRisk.DEACTIVATES);
        }
        assertThat(of(deactivation(NOW.plus(Duration.ofDays(91))))).isEmpty();
        assertThat(of(deactivation(Instant.EPOCH))).as("not set").isEmpty();
    }

    private static Attribute deactivation(Instant date) {
        return Attribute.of(new DateTime(Tag.DEACTIVATION_DATE, date.getEpochSecond()));
    }

    @Test
    void aKeyThatDoesNotLeaveItsServer_isSeenByItsMarks() {
        assertThat(of(
                        Attribute.of(new BooleanItem(Tag.SENSITIVE, true)),
                        Attribute.of(new BooleanItem(Tag.EXTRACTABLE, false))))
                .containsExactlyInAnyOrder(KeyRisk.SENSITIVE, KeyRisk.NOT_EXTRACTABLE);
        assertThat(of(
                        Attribute.of(new BooleanItem(Tag.SENSITIVE, false)),
                        Attribute.of(new BooleanItem(Tag.EXTRACTABLE, true))))
                .isEmpty();
    }

    private static Attribute custom(String name, String value) {
        return new Attribute(new AttributeName("x", name), 0, TextString.of(Tag.ATTRIBUTE_VALUE, value));
    }
}
