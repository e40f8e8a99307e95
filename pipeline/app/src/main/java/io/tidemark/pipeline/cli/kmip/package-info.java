/**
 * The commands below {@code kmip}, with which administrators look after the keys of a KMIP server.
 * Start with {@link io.tidemark.pipeline.cli.kmip.KmipCommand}, which lists them.
 * Flow: options -> {@code tools.kmip} -> text or JSON.
 * Never prints a key, except by {@code kmip decode --reencode}, which prints the message it was given.
 * Source: {@code docs/operate/kms.md}.
 */
@NullMarked
package io.tidemark.pipeline.cli.kmip;

import org.jspecify.annotations.NullMarked;
