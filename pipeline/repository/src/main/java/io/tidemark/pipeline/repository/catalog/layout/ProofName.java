package io.tidemark.pipeline.repository.catalog.layout;

import io.tidemark.sinks.InvalidName;
import io.tidemark.sinks.ObjectName;

/** The names of the records that say whether stored data is sound. */
public sealed interface ProofName extends CatalogName.Decision {
    /** What was found about one object. The record with the highest number counts. */
    record OfDamage(SystemIdentifier system, ObjectName object, int number) implements ProofName {
        public OfDamage {
            Forms.requireNumber("record of damage", number, 1);
            if (!object.value().startsWith(system + "/")) {
                throw new IllegalArgumentException(object + " is not an object of system " + system);
            }
        }

        public static String prefix(SystemIdentifier system) {
            return system + "/damage/";
        }

        /** Returns the prefix of all records about one object. It has no directories, so that a right to write WAL does not extend to it. */
        public static String prefix(SystemIdentifier system, ObjectName object) {
            return prefix(system)
                    + object.value().substring(system.toString().length() + 1).replace('/', '_') + ".";
        }

        static OfDamage parse(SystemIdentifier system, String file) {
            int dot = file.lastIndexOf('.');
            if (dot < 1) {
                throw new IllegalArgumentException("not a record of damage: '" + file + "'");
            }
            try {
                return new OfDamage(
                        system,
                        ObjectName.of(system + "/" + file.substring(0, dot).replace('_', '/')),
                        Integer.parseInt(file.substring(dot + 1)));
            } catch (InvalidName e) {
                throw new IllegalArgumentException("not a record of damage: '" + file + "'", e);
            }
        }

        @Override
        public Kind kind() {
            return Kind.DAMAGE;
        }

        @Override
        public ObjectName objectName() {
            return ObjectName.of(prefix(system, object) + Forms.eightDigits(number));
        }
    }

    /** When each object was last verified. The list with the highest number counts. */
    record Verified(SystemIdentifier system, int number) implements ProofName {
        public Verified {
            Forms.requireNumber("list of verified objects", number, 1);
        }

        public static String prefix(SystemIdentifier system) {
            return system + "/verified/";
        }

        @Override
        public Kind kind() {
            return Kind.VERIFIED;
        }

        @Override
        public ObjectName objectName() {
            return ObjectName.of(prefix(system) + Forms.eightDigits(number));
        }
    }

    /** Says that a backup's manifest was stored, so that its loss can be told from an interrupted backup. It is deleted with the intents. */
    record Published(SystemIdentifier system, BackupLabel label) implements ProofName {
        static final String FILE = "done";

        @Override
        public Kind kind() {
            return Kind.PUBLISHED;
        }

        @Override
        public ObjectName objectName() {
            return ObjectName.of(ObjectNames.intentPrefix(system, label) + FILE);
        }
    }
}
