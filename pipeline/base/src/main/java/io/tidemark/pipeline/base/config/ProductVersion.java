package io.tidemark.pipeline.base.config;

/** The version of this build. */
public final class ProductVersion {
    private ProductVersion() {}

    /** Returns the version from the jar's manifest, or "development" if the classes do not come from a jar. */
    public static String text() {
        String version = ProductVersion.class.getPackage().getImplementationVersion();
        return version == null ? "development" : version;
    }
}
