/**
 * The messages of KMIP: a request has one or more operations, and the response has a result for each.
 * Start with {@link RequestMessage} and {@link ResponseMessage}. Every operation implements {@link RequestPayload}.
 * Flow: operation.Get -> RequestMessage -> ByteBuf; ByteBuf -> ResponseMessage -> {@link BatchResult} -> Get.read.
 * Pure: no connections. A result belongs to an operation by the identifier of its batch item; otherwise the message is refused.
 * Source: KMIP 1.4 and 2.1 specifications, Message Contents and Message Format; {@code docs/internals/kmip-servers.md}.
 */
@NullMarked
package io.tidemark.kmip.message;

import org.jspecify.annotations.NullMarked;
