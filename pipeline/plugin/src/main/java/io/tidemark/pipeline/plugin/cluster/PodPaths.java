package io.tidemark.pipeline.plugin.cluster;

/** Where things lie in the pods of a Cluster. The operator decides about the first group. */
public final class PodPaths {
    public static final String SOCKETS = "/plugins";
    public static final String DATA = "/var/lib/postgresql/data/pgdata";
    public static final String TABLESPACES = "/var/lib/postgresql/tablespaces";
    public static final String SERVER_SOCKET = "/controller/run";

    /** A copy of Tidemark's installation. It has the same path as in Tidemark's image, for which the class data are made. */
    public static final String PROGRAM = "/opt/tidemark";

    /** The directory below {@link #PROGRAM} with the scripts that only these pods need. */
    public static final String SCRIPTS = "cnpg";

    /** The user's Secret. */
    public static final String CONFIGURATION = "/etc/tidemark";

    /** Has a directory for each Secret of another archive, such as the source of a replica cluster. */
    public static final String OTHER_SECRETS = "/etc/tidemark-secrets";

    /** Is empty in each new pod. */
    public static final String STATE = "/var/lib/tidemark";

    private PodPaths() {}
}
