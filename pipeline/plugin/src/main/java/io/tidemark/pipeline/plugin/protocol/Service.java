package io.tidemark.pipeline.plugin.protocol;

import io.tidemark.pipeline.base.config.ProductVersion;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;

/**
 * One service of CNPG-I, with its calls. A call may block, and is interrupted if its caller goes away.
 *
 * @param kind its number among the capabilities of a plugin
 * @param calls by the names of their methods
 */
public record Service(String name, int kind, Map<String, UnaryOperator<Fields>> calls) {
    /** The name by which a Cluster asks for the plugin. It is also the name of the sidecar's socket. */
    public static final String PLUGIN = "tidemark";

    /** The operator compares each pod with the one that it would create, so the hook also gets these evaluations. */
    public static Service lifecycle(UnaryOperator<Fields> hook) {
        Fields create = Fields.NONE.with(1, 3);
        Fields evaluate = Fields.NONE.with(1, 6);
        Fields capabilities = Fields.NONE
                .with(1, Fields.NONE.with(2, "Pod").with(3, create).with(3, evaluate))
                .with(1, Fields.NONE.with(1, "batch").with(2, "Job").with(3, create));
        return new Service(
                "cnpgi.operator_lifecycle.v1.OperatorLifecycle",
                4,
                Map.of("GetCapabilities", any -> capabilities, "LifecycleHook", hook));
    }

    public static Service wal(UnaryOperator<Fields> archive, UnaryOperator<Fields> restore) {
        Fields capabilities = Fields.NONE.with(1, ofType(1)).with(1, ofType(2));
        return new Service(
                "cnpgi.wal.v1.WAL",
                2,
                Map.of("GetCapabilities", any -> capabilities, "Archive", archive, "Restore", restore));
    }

    public static Service backup(UnaryOperator<Fields> backup) {
        Fields capabilities = Fields.NONE.with(1, ofType(1));
        return new Service(
                "cnpgi.backup.v1.Backup", 3, Map.of("GetCapabilities", any -> capabilities, "Backup", backup));
    }

    public static Service metrics(UnaryOperator<Fields> define, UnaryOperator<Fields> collect) {
        Fields capabilities = Fields.NONE.with(1, ofType(1));
        return new Service(
                "cnpgi.metrics.v1.Metrics",
                10,
                Map.of("GetCapabilities", any -> capabilities, "Define", define, "Collect", collect));
    }

    public static Service recovery(UnaryOperator<Fields> restore) {
        Fields capabilities = Fields.NONE.with(1, Fields.NONE.with(1, 1));
        return new Service(
                "cnpgi.wal.v1.RestoreJobHooks", 6, Map.of("GetCapabilities", any -> capabilities, "Restore", restore));
    }

    /** Returns the service that names the plugin and its other services. */
    static Service identity(List<Service> others) {
        Fields metadata = Fields.NONE
                .with(1, PLUGIN)
                .with(2, ProductVersion.text())
                .with(3, "Tidemark")
                .with(4, "Encrypted, incremental backups and WAL archiving, native to pg_tde")
                .with(7, "Apache-2.0");
        Fields capabilities = Fields.NONE;
        for (Service other : others) {
            capabilities = capabilities.with(1, ofType(other.kind()));
        }
        Fields all = capabilities;
        return new Service(
                "cnpgi.identity.v1.Identity",
                0,
                Map.of(
                        "GetPluginMetadata", any -> metadata,
                        "GetPluginCapabilities", any -> all,
                        "Probe", any -> Fields.NONE.with(1, 1)));
    }

    /** Most lists of capabilities wrap each number twice. */
    private static Fields ofType(int type) {
        return Fields.NONE.with(1, Fields.NONE.with(1, type));
    }
}
