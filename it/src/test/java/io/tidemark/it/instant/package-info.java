/** Instant recovery on real servers, with kills, a loss of power, damage and outages. */
package io.tidemark.it.instant;
