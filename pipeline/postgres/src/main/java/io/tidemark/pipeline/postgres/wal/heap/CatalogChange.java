package io.tidemark.pipeline.postgres.wal.heap;

/**
 * An object was created or renamed, or got another file.
 *
 * @param database the object's database; 0 for a database itself
 */
public record CatalogChange(NamingCatalog catalog, long database, CatalogRow row) {}
