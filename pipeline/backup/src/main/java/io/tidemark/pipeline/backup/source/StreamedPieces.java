package io.tidemark.pipeline.backup.source;

import io.tidemark.pipeline.backup.request.BackupEvent;
import io.tidemark.pipeline.backup.request.BackupParts;
import io.tidemark.pipeline.backup.run.Piece;
import io.tidemark.pipeline.base.event.Event;
import io.tidemark.pipeline.base.failure.IntegrityFailed;
import io.tidemark.pipeline.base.failure.PostgresFailed;
import io.tidemark.pipeline.postgres.BaseBackupCommand;
import io.tidemark.pipeline.postgres.BaseBackupMessage;
import io.tidemark.pipeline.postgres.BaseBackupMessage.TablespaceEntry;
import io.tidemark.pipeline.repository.catalog.layout.BackupLabel;
import java.util.function.Supplier;
import reactor.core.publisher.Flux;

/** The data of a running server as it sends them with {@code BASE_BACKUP}. */
final class StreamedPieces implements ServerPieces {
    /** SQLSTATE data_corrupted: the server found wrong page checksums itself. */
    private static final String CHECKSUMS_FAILED = "XX001";

    /** Each message has 32 KiB. These are read from the socket while an earlier one is cut. */
    private static final int MESSAGES_AHEAD = 8;

    private final BackupParts parts;
    private final BackupLabel label;
    private final ServerSession session;
    private final OnlineReading reading;
    private final Supplier<BaseBackupCommand> command;
    // Written by the thread that reads the connection; read after the connection has ended.
    private volatile boolean ended;
    private volatile boolean checksumsFailed;

    /** @param command called when the pieces are asked for */
    StreamedPieces(
            BackupParts parts,
            BackupLabel label,
            ServerSession session,
            OnlineReading reading,
            Supplier<BaseBackupCommand> command) {
        this.parts = parts;
        this.label = label;
        this.session = session;
        this.reading = reading;
        this.command = command;
    }

    @Override
    public Flux<Piece> pieces() {
        BaseBackupCommand asked = command.get();
        return session.baseBackup(asked)
                .doOnSubscribe(subscription -> BackupEvent.tellCheckpoint(parts.events(), asked.checkpoint()))
                .doOnNext(this::told)
                .onErrorResume(this::isFoundHereToo, e -> Flux.empty())
                .doOnDiscard(BaseBackupMessage.Data.class, data -> data.data().release())
                .doOnNext(reading::expect)
                .publishOn(parts.files(), MESSAGES_AHEAD)
                .concatMapIterable(reading::accept, 1)
                .concatWith(Flux.defer(reading::manifest))
                // The thread that asks for the next piece may be one that must not block on the temporary file.
                .subscribeOn(parts.files());
    }

    private void told(BaseBackupMessage message) {
        if (message instanceof BaseBackupMessage.Begun begun) {
            long kib = 0;
            for (TablespaceEntry tablespace : begun.tablespaces()) {
                kib += tablespace.sizeKiB() == null ? 0 : tablespace.sizeKiB();
            }
            parts.progress().expect(kib << 10);
        } else if (message instanceof BaseBackupMessage.Noticed noticed) {
            parts.events()
                    .report(Event.of(BackupEvent.SERVER_SAID)
                            .with("what", noticed.notice().message()));
        } else if (message instanceof BaseBackupMessage.Ended) {
            ended = true;
        }
    }

    /**
     * Whether this error only repeats what Tidemark finds itself. The server reports wrong checksums after it has sent
     * everything. The backup is kept, because the damaged copy may be the last one.
     */
    private boolean isFoundHereToo(Throwable error) {
        checksumsFailed = ended
                && error instanceof PostgresFailed failed
                && failed.sqlState().filter(CHECKSUMS_FAILED::equals).isPresent();
        return checksumsFailed;
    }

    @Override
    public void requireFoundHereToo() {
        if (checksumsFailed && reading.torn().isEmpty()) {
            throw new IntegrityFailed(
                    "backup " + label + " is stored, but the server says that page checksums failed, and here"
                            + " none did",
                    "look in the server's log for the files, and take another backup");
        }
    }
}
