/** The part of CNPG-I that the plugin needs. All its calls are unary calls of gRPC, and their messages are read by the numbers of their fields. */
@NullMarked
package io.tidemark.pipeline.plugin.protocol;

import org.jspecify.annotations.NullMarked;
