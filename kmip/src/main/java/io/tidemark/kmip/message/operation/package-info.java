/**
 * The operations of KMIP, each as a record that writes its request and reads its answer.
 * Start with {@link Get}. The operations on attributes are in the package {@code attribute}.
 * Flow: new Get(id, ...) -> RequestMessage; BatchResult.Success -> Get.read -> ManagedObject.
 * Never leaves out the identifier of the object: without it, PyKMIP uses the object that was created last, by anybody.
 * Source: KMIP 1.4 and 2.1 specifications, Client-to-Server Operations; {@code docs/internals/kmip-servers.md}.
 */
@NullMarked
package io.tidemark.kmip.message.operation;

import org.jspecify.annotations.NullMarked;
