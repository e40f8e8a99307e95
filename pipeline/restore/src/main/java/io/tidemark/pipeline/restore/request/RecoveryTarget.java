package io.tidemark.pipeline.restore.request;

import io.tidemark.crypto.postgres.Lsn;
import io.tidemark.pipeline.base.failure.UsageError;
import io.tidemark.pipeline.repository.catalog.text.TargetTime;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.List;
import java.util.Locale;

/**
 * Where recovery ends. Each kind knows its own setting of PostgreSQL; {@code RecoverySettings} adds the settings that all kinds
 * need. Source: PostgreSQL 17, documentation, "Recovery Target".
 */
public sealed interface RecoveryTarget {
    Kind kind();

    /** Returns the text that the plan prints. */
    String describe(ZoneId here);

    /** Returns the setting {@code recovery_target…} with its value. Empty for the end of the WAL. */
    List<ServerSetting> settings();

    /** The kinds of target. */
    enum Kind {
        LATEST("latest"),
        IMMEDIATE("immediate"),
        TIME("time"),
        LSN("lsn"),
        XID("xid"),
        NAME("name");

        private final String word;

        Kind(String word) {
            this.word = word;
        }

        /** Returns whether PostgreSQL can stop just before a target of this kind. */
        public boolean mayExclude() {
            return switch (this) {
                case TIME, LSN, XID -> true;
                case LATEST, IMMEDIATE, NAME -> false;
            };
        }

        @Override
        public String toString() {
            return word;
        }
    }

    /** The end of the WAL that the repository has. */
    record Latest() implements RecoveryTarget {
        @Override
        public Kind kind() {
            return Kind.LATEST;
        }

        @Override
        public String describe(ZoneId here) {
            return "the end of the archived WAL";
        }

        @Override
        public List<ServerSetting> settings() {
            return List.of();
        }
    }

    /** The earliest position at which the backup is consistent. */
    public record Immediate() implements RecoveryTarget {
        @Override
        public Kind kind() {
            return Kind.IMMEDIATE;
        }

        @Override
        public String describe(ZoneId here) {
            return "as soon as the backup is consistent";
        }

        @Override
        public List<ServerSetting> settings() {
            return List.of(new ServerSetting("recovery_target", "immediate"));
        }
    }

    /** The last transaction that was committed up to a time, to the microsecond. */
    public record Time(Instant time) implements RecoveryTarget {
        private static final DateTimeFormatter SETTING =
                DateTimeFormatter.ofPattern("uuuu-MM-dd HH:mm:ss.SSSSSS'+00'", Locale.ROOT);

        @Override
        public Kind kind() {
            return Kind.TIME;
        }

        @Override
        public String describe(ZoneId here) {
            return "time " + TargetTime.print(time, here);
        }

        @Override
        public List<ServerSetting> settings() {
            return List.of(new ServerSetting("recovery_target_time", SETTING.format(time.atOffset(ZoneOffset.UTC))));
        }
    }

    /** The record at a position, or the first one after it. */
    public record Position(Lsn lsn) implements RecoveryTarget {
        @Override
        public Kind kind() {
            return Kind.LSN;
        }

        @Override
        public String describe(ZoneId here) {
            return "LSN " + lsn;
        }

        @Override
        public List<ServerSetting> settings() {
            return List.of(new ServerSetting("recovery_target_lsn", lsn.toString()));
        }
    }

    /** The end of a transaction, by its 32-bit number. */
    public record Transaction(long xid) implements RecoveryTarget {
        private static final long FIRST_NORMAL = 3;

        public Transaction {
            if (xid < FIRST_NORMAL || xid > 0xFFFFFFFFL) {
                throw new UsageError("--xid " + xid + " is not a transaction ID, expected 3 to 4294967295");
            }
        }

        /** Reads a decimal number. Of a 64-bit number, as {@code pg_current_xact_id()} returns it, the epoch is cut off. */
        public static Transaction parse(String text) {
            try {
                return new Transaction(Long.parseUnsignedLong(text) & 0xFFFFFFFFL);
            } catch (NumberFormatException e) {
                throw new UsageError("--xid '" + text + "' is not a number: expected a transaction ID such as 7412", e);
            }
        }

        @Override
        public Kind kind() {
            return Kind.XID;
        }

        @Override
        public String describe(ZoneId here) {
            return "transaction " + xid;
        }

        @Override
        public List<ServerSetting> settings() {
            return List.of(new ServerSetting("recovery_target_xid", Long.toString(xid)));
        }
    }

    /** A restore point that {@code pg_create_restore_point()} has made. */
    public record Name(String name) implements RecoveryTarget {
        /** MAXFNAMELEN without the final NUL. PostgreSQL refuses a longer name only when the restored server starts. */
        private static final int MAX_BYTES = 63;

        public Name {
            int bytes = name.getBytes(StandardCharsets.UTF_8).length;
            if (bytes < 1 || bytes > MAX_BYTES || name.indexOf('\0') >= 0) {
                throw new UsageError(
                        "--name of " + bytes + " bytes, expected a restore point's name of 1 to " + MAX_BYTES);
            }
        }

        @Override
        public Kind kind() {
            return Kind.NAME;
        }

        @Override
        public String describe(ZoneId here) {
            return "restore point \"" + name + '"';
        }

        @Override
        public List<ServerSetting> settings() {
            return List.of(new ServerSetting("recovery_target_name", name));
        }
    }
}
