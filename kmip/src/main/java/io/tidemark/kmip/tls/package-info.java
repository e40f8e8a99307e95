/**
 * TLS with a key server, in which both sides prove who they are.
 * Start with {@link io.tidemark.kmip.tls.TlsSource}, which reads the files again when they change. {@link io.tidemark.kmip.tls.KmipTls} is
 * one reading of them.
 * Flow: TlsFiles -> TlsSource -> KmipTls -> SslHandler for a connection; a failure of that handler -> KmipTls -> KmipException.
 * Never connects without a check of the server's certificate chain and name. No setting turns the check off.
 * Source: RFC 8446, RFC 5246, RFC 9525; KMIP Profiles 1.4, Basic Authentication Suite; {@code docs/internals/kmip-servers.md}.
 */
@NullMarked
package io.tidemark.kmip.tls;

import org.jspecify.annotations.NullMarked;
