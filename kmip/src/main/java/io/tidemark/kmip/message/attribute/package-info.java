/**
 * The attributes of objects, and the operations on them. One model serves KMIP 1.x, where an attribute is a name and a value, and 2.x,
 * where it is a value under its own tag.
 * Start with {@link Attributes}. {@link Attribute} is one of them, and {@link AttributeName} its name in both versions.
 * Flow: Structure -> Attributes.read -> state(), names(), ...; and for requests Attributes.criteria and template. Unknown attributes are
 * kept. An attribute that may exist only once is refused if it exists twice.
 * Source: KMIP 1.4 and 2.1 specifications, Attributes; {@code docs/internals/kmip-servers.md}.
 */
@NullMarked
package io.tidemark.kmip.message.attribute;

import org.jspecify.annotations.NullMarked;
