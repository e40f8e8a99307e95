/**
 * Tests of the store on an SFTP server, against a real OpenSSH.
 */
@NullMarked
package io.tidemark.sinks.sftp;

import org.jspecify.annotations.NullMarked;
