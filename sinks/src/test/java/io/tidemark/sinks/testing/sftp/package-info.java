/**
 * A real OpenSSH server on loopback, whose connections a test can cut.
 */
@NullMarked
package io.tidemark.sinks.testing.sftp;

import org.jspecify.annotations.NullMarked;
