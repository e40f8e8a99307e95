package io.tidemark.pipeline.maintenance.expire;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.pipeline.maintenance.retention.RetentionPolicy;
import io.tidemark.pipeline.repository.catalog.layout.BackupLabel;
import io.tidemark.pipeline.repository.catalog.layout.ClaimName;
import io.tidemark.sinks.AccessRefused;
import io.tidemark.sinks.ForwardingStore;
import io.tidemark.sinks.ObjectName;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import reactor.core.publisher.Mono;

final class ClaimsTest {
    private static final RetentionPolicy NEWEST = Estate.keepLast(1, Duration.ZERO);

    private final Estate estate = new Estate();
    private final Claims claims = new Claims(estate.writer());
    private final BackupLabel full = estate.backup(null);
    private final BackupLabel read = estate.backup(full);
    private final ClaimName one = new ClaimName(Estate.SYSTEM, read, "00000000000a", ClaimName.Part.CLAIM);
    private final ClaimName other = new ClaimName(Estate.SYSTEM, read, "00000000000b", ClaimName.Part.CLAIM);

    private boolean claim(ClaimName name) {
        return claims.claim(estate.repository, name, "db1", Path.of("/srv/pg"));
    }

    private boolean survivesAnExpiry() {
        estate.days(1);
        estate.backup(null);
        estate.days(1);
        estate.expire(NEWEST);
        return estate.missing(read).isEmpty();
    }

    @Test
    void backup_staysWithThePacksOfItsParent_untilTheLastClaimHasEnded() {
        assertThat(claim(one) && claim(other)).isTrue();
        assertThat(survivesAnExpiry()).isTrue();

        claims.release(estate.repository, one);
        assertThat(survivesAnExpiry()).isTrue();
        assertThat(Claims.refusalToGiveUp(estate.repository)).isPresent();

        claims.release(estate.repository, other);
        assertThat(Claims.refusalToGiveUp(estate.repository)).isEmpty();
        assertThat(survivesAnExpiry()).isFalse();
    }

    @Test
    void endOfAClaim_leavesAHold() {
        new Holds(estate.writer()).hold(estate.repository, read);
        claim(one);
        claims.release(estate.repository, one);

        assertThat(survivesAnExpiry()).isTrue();
    }

    @Test
    void releaseOfAHold_leavesAClaim() {
        Holds holds = new Holds(estate.writer());
        holds.hold(estate.repository, read);
        claim(one);
        holds.release(estate.repository, read);

        assertThat(survivesAnExpiry()).isTrue();
    }

    @Test
    void hostThatMayNotDelete_endsItsClaimToo() {
        claim(one);
        claims.release(
                estate.open(new ForwardingStore(estate.store) {
                    @Override
                    public Mono<Void> delete(ObjectName name) {
                        return Mono.error(new AccessRefused("403", null));
                    }
                }),
                one);

        assertThat(Claims.in(estate.repository)).isEmpty();
        assertThat(survivesAnExpiry()).isFalse();
    }

    @Test
    void claim_bringsAnExpiredBackupBack_butNotARemovedOne() {
        estate.backup(null);
        estate.days(1);
        estate.expire(Estate.keepLast(1, Duration.ofHours(1)));
        assertThat(claim(one)).isTrue();
        assertThat(survivesAnExpiry()).isTrue();

        claims.release(estate.repository, one);
        assertThat(survivesAnExpiry()).isFalse();
        assertThat(claim(other)).isFalse();
        assertThat(Claims.in(estate.repository)).isEmpty();
    }
}
