/**
 * Reads files of passwords, keys and certificates. {@link io.tidemark.kmip.text.SavedText} turns bytes into text.
 * Start with {@link io.tidemark.kmip.text.SecretText} for a secret of one line, and with {@link io.tidemark.kmip.text.PemText} for PEM.
 * Never quotes the content of a file: {@link io.tidemark.kmip.text.UnusableFile} says what is wrong with it.
 */
@NullMarked
package io.tidemark.kmip.text;

import org.jspecify.annotations.NullMarked;
