package io.tidemark.pipeline.search.names;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class WantedNameTest {
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '\'',
            value = {
                "orders|public.orders",
                "Shop.ORDERS|shop.orders",
                " shop . orders |shop.orders",
                "\"Odd Name\"|public.\"Odd Name\"",
                "crm.shop.\"a\"\"b.c\"|crm.shop.\"a\"\"b.c\"",
                "ÄRGER|public.\"Ärger\"",
                "t$1_x|public.t$1_x"
            })
    void name_isReadAsSqlReadsIt(String text, String expected) {
        assertThat(WantedName.ofRelation(text, null)).hasToString(expected);
    }

    @ParameterizedTest
    @ValueSource(strings = {"", ".", "shop.", "a.b.c.d", "\"open", "two words", "a;b", "\"\""})
    void whatIsNoName_isRefusedWithTheText(String text) {
        assertThatThrownBy(() -> WantedName.ofRelation(text, null))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("'" + text + "'");
    }

    @Test
    void databaseHasOnePart_andASchemaOneOrTwo() {
        assertThat(WantedName.ofDatabase("CRM")).hasToString("crm");
        assertThat(WantedName.ofSchema("crm.shop", null)).hasToString("crm.shop");
        assertThatThrownBy(() -> WantedName.ofDatabase("crm.shop")).hasMessageContaining("2 parts");
    }
}
