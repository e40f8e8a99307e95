package io.tidemark.kmip.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.tidemark.kmip.KmipException;
import io.tidemark.kmip.KmipException.Kind;
import io.tidemark.kmip.message.Operation;
import io.tidemark.kmip.message.RequestPayload;
import io.tidemark.kmip.message.attribute.GetAttributes;
import io.tidemark.kmip.message.attribute.UsageMask;
import io.tidemark.kmip.message.operation.Activate;
import io.tidemark.kmip.message.operation.Create;
import io.tidemark.kmip.message.operation.Destroy;
import io.tidemark.kmip.message.operation.Locate;
import io.tidemark.kmip.message.operation.Query;
import io.tidemark.kmip.testing.Dialect;
import io.tidemark.kmip.testing.ServerTls;
import io.tidemark.kmip.ttlv.Structure;
import io.tidemark.kmip.ttlv.Tag;
import io.tidemark.kmip.ttlv.TtlvItem;
import io.tidemark.kmip.ttlv.TtlvLimits;
import io.tidemark.kmip.ttlv.TtlvReader;
import io.tidemark.kmip.ttlv.TtlvWriter;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** A well-formed answer that says "success" counts only with the payload of its operation. */
@org.junit.jupiter.api.Tag("slow")
final class UnprovenAnswersTest {
    private Lab lab;
    private KmipClient client;

    @BeforeEach
    void open(@TempDir Path directory) {
        lab = new Lab(directory, Dialect.PYKMIP, ServerTls.good());
        client = lab.client();
        lab.hasKey(client);
    }

    @AfterEach
    void close() {
        lab.close();
    }

    @ParameterizedTest
    @EnumSource(names = {"LOCATE", "GET", "GET_ATTRIBUTES", "QUERY", "CREATE", "ACTIVATE", "DESTROY"})
    void successWithoutPayload_isAViolation(Operation operation) {
        requireViolation(operation, item -> item.tag().equals(Tag.RESPONSE_PAYLOAD) ? null : item);
    }

    @ParameterizedTest
    @EnumSource(names = {"GET", "GET_ATTRIBUTES", "CREATE", "ACTIVATE", "DESTROY"})
    void successWithoutIdentifier_isAViolation(Operation operation) {
        requireViolation(operation, item -> item.tag().equals(Tag.UNIQUE_IDENTIFIER) ? null : item);
    }

    @ParameterizedTest
    @EnumSource(names = {"LOCATE", "DESTROY"})
    void successOfAnotherOperation_isAViolation(Operation operation) {
        requireViolation(
                operation,
                item -> item.tag().equals(Tag.OPERATION)
                        ? new TtlvItem.Enumeration(Tag.OPERATION, Operation.REVOKE.code())
                        : item);
    }

    @ParameterizedTest
    @EnumSource(names = {"LOCATE", "DESTROY"})
    void answerWithoutBatchItem_isAViolation(Operation operation) {
        requireViolation(operation, item -> {
            if (item.tag().equals(Tag.BATCH_COUNT)) {
                return new TtlvItem.IntegerItem(Tag.BATCH_COUNT, 0);
            }
            return item.tag().equals(Tag.BATCH_ITEM) ? null : item;
        });
    }

    @Test
    void locateThatCountsKeysButNamesNone_isAViolation() {
        requireViolation(
                Operation.LOCATE,
                item -> item.tag().equals(Tag.RESPONSE_PAYLOAD)
                        ? Structure.of(Tag.RESPONSE_PAYLOAD)
                                .integer(Tag.LOCATED_ITEMS, 1)
                                .build()
                        : item);
    }

    @Test
    void locateWithAnEmptyPayload_findsNothing() {
        assertThat(client.ask(Locate.pgTdeKey("another")).block(Lab.PATIENCE)).isEmpty();
    }

    /** @param change returns what replaces an item of the answer, or null to leave it out */
    private void requireViolation(Operation operation, UnaryOperator<TtlvItem> change) {
        lab.kms.distort(
                operation,
                reply -> reply.changed(bytes -> {
                    ByteBuf out = Unpooled.buffer();
                    TtlvWriter.write(
                            changed(new TtlvReader(TtlvLimits.STANDARD).read(Unpooled.wrappedBuffer(bytes)), change),
                            out);
                    return ByteBufUtil.getBytes(out);
                }));

        KmipException failure = Lab.failure(client.ask(request(operation)));

        assertThat(failure.kind()).isEqualTo(Kind.PROTOCOL_VIOLATION);
        assertThat(failure.isInDoubt())
                .isEqualTo(List.of(Operation.CREATE, Operation.ACTIVATE, Operation.DESTROY)
                        .contains(operation));
    }

    private static TtlvItem changed(TtlvItem item, UnaryOperator<TtlvItem> change) {
        return change.apply(
                item instanceof Structure all
                        ? new Structure(
                                all.tag(),
                                all.children().stream()
                                        .map(child -> changed(child, change))
                                        .filter(Objects::nonNull)
                                        .toList())
                        : item);
    }

    private RequestPayload<?> request(Operation operation) {
        return switch (operation) {
            case LOCATE -> Locate.pgTdeKey("tidemark-prod");
            case GET_ATTRIBUTES -> new GetAttributes(lab.get.id(), List.of());
            case QUERY -> new Query(List.of(Query.Function.values()[0]));
            case CREATE -> Create.aes(128, UsageMask.ENCRYPT, "new");
            case ACTIVATE -> new Activate(lab.get.id());
            case DESTROY -> new Destroy(lab.get.id());
            default -> lab.get;
        };
    }
}
