package io.tidemark.pipeline.repository.catalog.layout;

import io.tidemark.sinks.ObjectName;
import java.util.regex.Pattern;

/**
 * The name of an instant recovery's claim on the backup that it reads: {@code hold/<label>.filling-<id>}. A process that may not delete the
 * claim puts the same name with {@code .ended} after it.
 */
public record ClaimName(SystemIdentifier system, BackupLabel label, String id, Part part)
        implements CatalogName.Decision {
    public static final Pattern ID = Pattern.compile("[0-9a-f]{12}");
    static final String FILLING = "filling-";
    private static final String ENDED = ".ended";

    public enum Part {
        CLAIM,
        END
    }

    public ClaimName {
        if (!ID.matcher(id).matches()) {
            throw new IllegalArgumentException("not the id of a filling: '" + id + "'");
        }
    }

    /** @param rest what follows {@link #FILLING} */
    static ClaimName parse(SystemIdentifier system, BackupLabel label, String rest) {
        return rest.endsWith(ENDED)
                ? new ClaimName(system, label, rest.substring(0, rest.length() - ENDED.length()), Part.END)
                : new ClaimName(system, label, rest, Part.CLAIM);
    }

    public ClaimName with(Part other) {
        return new ClaimName(system, label, id, other);
    }

    @Override
    public CatalogName.Kind kind() {
        return CatalogName.Kind.CLAIM;
    }

    @Override
    public ObjectName objectName() {
        return ObjectName.of(
                ObjectNames.holdPrefix(system) + label + "." + FILLING + id + (part == Part.END ? ENDED : ""));
    }
}
