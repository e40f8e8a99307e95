package io.tidemark.pipeline.maintenance.expire;

import java.time.Duration;
import java.time.Instant;
import java.util.List;

/**
 * Says whether a grace time has passed. This host's clock may have jumped, and a running recovery cannot say that it still
 * reads the backup. Therefore a backup must also have ended after the grace time, by the clock of its server. If that backup
 * ended much later than backups usually follow each other, a second one is required, because the server's clock may have jumped
 * too.
 */
final class GraceClock {
    private static final Duration USUAL = Duration.ofDays(1);

    private final Instant now;
    private final List<Instant> ends;

    /** @param ends when the complete backups ended */
    GraceClock(Instant now, List<Instant> ends) {
        this.now = now;
        this.ends = ends.stream().sorted().toList();
    }

    /** Returns this host's time or the end of the last backup, whichever is earlier. */
    Instant cautious() {
        Instant last = ends.isEmpty() ? Instant.EPOCH : ends.get(ends.size() - 1);
        return last.isBefore(now) ? last : now;
    }

    boolean isOver(Instant until) {
        if (until.isAfter(now)) {
            return false;
        }
        for (int i = 0; i < ends.size(); i++) {
            if (!ends.get(i).isBefore(until)) {
                return i + 1 < ends.size() || isInTurn(i);
            }
        }
        return false;
    }

    private boolean isInTurn(int last) {
        if (last == 0) {
            return false;
        }
        Duration before = last == 1 ? USUAL : Duration.between(ends.get(last - 2), ends.get(last - 1));
        Duration usual = before.compareTo(USUAL) < 0 ? USUAL : before;
        return Duration.between(ends.get(last - 1), ends.get(last)).compareTo(usual.plus(usual)) <= 0;
    }
}
