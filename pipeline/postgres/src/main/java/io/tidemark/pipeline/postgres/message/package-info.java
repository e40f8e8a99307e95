/**
 * Turns bytes into the messages of PostgreSQL's frontend/backend protocol 3.0, and back. Does no I/O.
 *
 * <p>{@link io.tidemark.pipeline.postgres.message.MessageReader} reads a {@code BackendMessage} from the server; a {@code FrontendMessage}
 * encodes itself. The order in which messages may come is checked elsewhere.
 * Source: PostgreSQL 17, Frontend/Backend Protocol, Message Formats.
 */
@NullMarked
package io.tidemark.pipeline.postgres.message;

import org.jspecify.annotations.NullMarked;
