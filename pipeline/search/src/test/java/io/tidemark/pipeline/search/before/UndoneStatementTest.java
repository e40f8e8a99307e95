package io.tidemark.pipeline.search.before;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.pipeline.base.failure.UsageError;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class UndoneStatementTest {
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '\'',
            value = {
                "drop table shop.orders|drop of shop.orders",
                "DROP TABLE IF EXISTS Shop.Orders CASCADE;|drop of shop.orders",
                "  drop  table \"Odd Name\" ;; |drop of public.\"Odd Name\"",
                "drop table\"cascade\"|drop of public.cascade",
                "drop materialized view crm.shop.totals restrict|drop of crm.shop.totals",
                "DELETE FROM Shop.Orders o WHERE o.id > 0;|delete from shop.orders",
                "delete from only orders;|delete from public.orders",
                "update \"a b\".\"c\"\"d\" set x = 1|update of \"a b\".\"c\"\"d\"",
                "update only_one|update of public.only_one",
                "ALTER TABLE IF EXISTS ONLY Shop.Orders DROP COLUMN IF EXISTS Note CASCADE;|drop of column note of shop.orders",
                "alter table t drop \"A b\", drop c|drop of column A b of public.t",
                "alter table t drop constraint k, add n numeric(5, 2), drop columns|drop of column columns of public.t",
                "drop view v|drop of public.v",
                "drop sequence s|drop of public.s",
                "truncate orders|truncate public.orders",
                "TRUNCATE TABLE ONLY shop.orders * RESTART IDENTITY CASCADE;|truncate shop.orders",
                "drop database crm with (force);|drop of crm",
                "DROP DATABASE IF EXISTS \"CRM\" (FORCE)|drop of \"CRM\"",
                "drop schema shop cascade|drop of shop"
            })
    void statement_isReadAsItWasTyped(String text, String expected) {
        assertThat(UndoneStatement.parse(text)).hasToString(expected);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "shop.orders",
                "drop",
                "drop table",
                "drop table ;",
                "drop table a, b",
                "drop index i",
                "alter table t drop constraint k",
                "alter table t drop column",
                "alter table t alter c drop default",
                "delete from",
                "delete orders",
                "update",
                "update a,b set c = 1",
                "delete from a.b.c.d",
                "delete from \"open",
                "truncate",
                "drop database a.b",
                "drop table x; drop table y"
            })
    void otherText_isRefused_withAnExample(String text) {
        assertThatThrownBy(() -> UndoneStatement.parse(text))
                .isInstanceOfSatisfying(
                        UsageError.class, refused -> assertThat(refused.hint()).isPresent())
                .hasMessageContaining("--before '" + text + "'");
    }
}
