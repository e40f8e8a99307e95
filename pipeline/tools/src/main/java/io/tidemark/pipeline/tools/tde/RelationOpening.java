package io.tidemark.pipeline.tools.tde;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.tidemark.crypto.postgres.RelFileLocator;
import io.tidemark.crypto.tde.keys.InternalKey;
import io.tidemark.crypto.tde.relation.RelationCipher;
import io.tidemark.pipeline.base.failure.IntegrityFailed;
import io.tidemark.pipeline.base.failure.KeysFailed;
import io.tidemark.pipeline.base.failure.KeysFailed.Reason;
import io.tidemark.pipeline.base.failure.TidemarkException;
import io.tidemark.pipeline.base.failure.UsageError;
import io.tidemark.pipeline.keys.tde.TdeFiles.Scope;
import io.tidemark.pipeline.repository.catalog.manifest.RelationSegment;
import io.tidemark.pipeline.tools.tde.PageReview.Checksums;
import io.tidemark.pipeline.tools.tde.PageReview.Findings;
import java.io.FileInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.publisher.SynchronousSink;
import reactor.core.scheduler.Scheduler;

/**
 * Decrypts one file of a relation. The file does not say whether it is encrypted, or to which relation it belongs. So the pages
 * are checked after decrypting, and if they are not valid, nothing is written.
 */
public final class RelationOpening {
    private static final int BUFFER_BYTES = 32 * PageReview.PAGE_BYTES;

    private final KeyDirectory keys;
    private final Scheduler files;

    public RelationOpening(KeyDirectory keys, Scheduler files) {
        this.keys = keys;
        this.files = files;
    }

    /** How the file was stored. */
    public enum Form {
        ENCRYPTED,
        /** pg_tde has no key for the relation, and its pages are valid as they are. */
        PLAIN
    }

    /** @param relation to which the file belongs, whatever its name is now */
    public Mono<Form> decrypt(Path file, RelationSegment relation, Destination to) {
        return keys.use(Scope.FULL, loaded -> {
            RelFileLocator locator = relation.locator();
            loaded.opened().databaseClosed(locator.database()).ifPresent(why -> {
                throw why;
            });
            InternalKey key = loaded.opened().keys().relation(locator).orElse(null);
            loaded.opened().damageOf(locator).filter(damage -> key == null).ifPresent(damage -> {
                throw damage;
            });
            return to.write(pages(file, relation, key)).thenReturn(key == null ? Form.PLAIN : Form.ENCRYPTED);
        });
    }

    private Flux<ByteBuf> pages(Path file, RelationSegment relation, @Nullable InternalKey key) {
        return Flux.<ByteBuf, Reading>generate(() -> Reading.of(file, relation, key), Reading::next, Reading::close)
                .subscribeOn(files);
    }

    /** Reads the file for one subscription. */
    private static final class Reading {
        private final Path file;
        private final RelationSegment relation;
        private final boolean hasKey;
        private final InputStream in;
        private final PageReview review;

        private Reading(Path file, RelationSegment relation, @Nullable InternalKey key, InputStream in) {
            this.file = file;
            this.relation = relation;
            this.hasKey = key != null;
            this.in = in;
            this.review = new PageReview(relation, (int) RelationCipher.BLOCKS_PER_SEGMENT, key, Checksums.UNKNOWN);
        }

        static Reading of(Path file, RelationSegment relation, @Nullable InternalKey key) {
            if (!Files.isRegularFile(file)) {
                throw new UsageError(file + " is not a file");
            }
            try {
                return new Reading(file, relation, key, new FileInputStream(file.toFile()));
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }

        Reading next(SynchronousSink<ByteBuf> sink) {
            try {
                byte[] found = in.readNBytes(BUFFER_BYTES);
                if (found.length % PageReview.PAGE_BYTES != 0) {
                    sink.error(new IntegrityFailed(file + " ends within a page"));
                } else if (found.length > 0) {
                    byte[] plain = new byte[found.length];
                    review.take(found, found.length, plain);
                    sink.next(Unpooled.wrappedBuffer(plain));
                } else {
                    end(sink);
                }
            } catch (IOException e) {
                sink.error(new UncheckedIOException(e));
            }
            return this;
        }

        private void end(SynchronousSink<ByteBuf> sink) {
            Findings findings = review.findings();
            if (findings.badPages() == 0) {
                sink.complete();
            } else {
                sink.error(hasKey ? wrongUnderKey(findings) : wrongWithoutKey(findings));
            }
        }

        private TidemarkException wrongUnderKey(Findings findings) {
            if (findings.plainUnderKey() == findings.badPages()) {
                return new IntegrityFailed(
                        file + " has plain pages, blocks " + findings.blocks()
                                + ", though pg_tde has a key for relation " + relation.locator(),
                        "a server without pg_tde in shared_preload_libraries writes such pages");
            }
            return findings.allBad()
                    ? new IntegrityFailed(
                            "none of the " + findings.pages() + " pages of " + file
                                    + " can be decrypted with the key of relation " + relation.locator(),
                            "is it the file of another relation? --path says where it was in its data directory")
                    : badBlocks(findings);
        }

        private TidemarkException wrongWithoutKey(Findings findings) {
            return findings.allBad()
                    ? new KeysFailed(
                            Reason.ABSENT,
                            "pg_tde has no key for relation " + relation.locator() + ", and no page of " + file
                                    + " is a plain one",
                            "are the key files from the same time as this file? --path says where the file was",
                            null)
                    : badBlocks(findings);
        }

        private IntegrityFailed badBlocks(Findings findings) {
            return new IntegrityFailed(file + " has " + findings.badPages() + " bad of " + findings.pages()
                    + " pages: blocks " + findings.blocks());
        }

        void close() {
            review.close();
            try {
                in.close();
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
    }
}
