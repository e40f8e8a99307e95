package io.tidemark.pipeline.rescue.scratch;

import static io.tidemark.pipeline.base.control.Await.await;
import static io.tidemark.pipeline.postgres.SqlText.literal;
import static io.tidemark.pipeline.rescue.scratch.ScratchServer.value;

import io.tidemark.pipeline.base.failure.PostgresFailed;
import io.tidemark.pipeline.postgres.PostgresConnection;
import io.tidemark.pipeline.postgres.wal.encoding.ServerEncoding;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;

/** Translates between the names that people read and type, and the names that a database has in its own encoding. */
public final class StoredNames {
    private static final List<String> NO_EQUIVALENT = List.of("22P05", "22021");

    /** PostgreSQL converts to MULE_INTERNAL from these encodings, and not from UTF-8. */
    private static final List<String> OF_MULE =
            List.of("LATIN1", "LATIN2", "LATIN3", "LATIN4", "KOI8R", "EUC_JP", "EUC_CN", "EUC_KR", "EUC_TW");

    private StoredNames() {}

    /** Returns the names that a database may have for a typed one, the likeliest first; empty if it cannot have such a name. */
    public static List<String> spellings(PostgresConnection session, String typed) {
        ServerEncoding encoding = session.encoding();
        if (StandardCharsets.US_ASCII.newEncoder().canEncode(typed)) {
            return List.of(typed);
        }
        if (encoding.name().equals(ServerEncoding.SQL_ASCII.name())) {
            return ServerEncoding.spellings(typed)
                    .map(encoding::decode)
                    .distinct()
                    .toList();
        }
        return (encoding.isConvertible() ? List.of("UTF8") : OF_MULE)
                .stream()
                        .map(ServerEncoding::of)
                        .filter(source -> source.canEncode(typed))
                        .map(source -> "SELECT convert_from('\\x"
                                + HexFormat.of().formatHex(source.encode(typed)) + "', '" + source.name() + "')::name")
                        .flatMap(query -> converted(session, query).stream())
                        .toList();
    }

    /** Does the same, with quotes where SQL needs them. */
    public static List<String> quotedSpellings(PostgresConnection session, String typed) {
        return spellings(session, typed).stream()
                .map(name -> value(
                        await(session.query("SELECT quote_ident(" + literal(name) + ")"))
                                .single(),
                        0))
                .toList();
    }

    /** Returns a name of the database for people. The server knows some encodings that Java does not. */
    public static String shown(PostgresConnection session, String stored) {
        String guessed = ServerEncoding.shown(stored);
        if (guessed.equals(stored) || !session.encoding().isConvertible()) {
            return guessed;
        }
        return converted(session, "SELECT encode(convert_to(" + literal(stored) + ", 'UTF8'), 'hex')")
                .map(hex -> new String(HexFormat.of().parseHex(hex), StandardCharsets.UTF_8))
                .orElse(guessed);
    }

    /** Returns whether the server has failed because a text does not exist in the other encoding. */
    static boolean hasNoEquivalent(PostgresFailed failure) {
        return failure.sqlState().filter(NO_EQUIVALENT::contains).isPresent();
    }

    private static Optional<String> converted(PostgresConnection session, String query) {
        try {
            return Optional.of(value(await(session.query(query)).single(), 0));
        } catch (PostgresFailed failure) {
            if (hasNoEquivalent(failure)) {
                return Optional.empty();
            }
            throw failure;
        }
    }
}
