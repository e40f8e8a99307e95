package io.tidemark.pipeline.check.host;

import io.tidemark.pipeline.base.config.Advice;
import io.tidemark.pipeline.check.probe.Finding;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Checks what concerns the keys in the memory of the running server: whether it may lock them there, and whether a crash or swapping
 * would write them to a disk. Blocks.
 */
final class KeysInMemory {
    private final Path proc;

    /** @param proc {@code /proc} */
    KeysInMemory(Path proc) {
        this.proc = proc;
    }

    /** Returns no findings about what is good, or cannot be read. */
    List<Finding> findings(String probe, long server) {
        List<Finding> findings = new ArrayList<>();
        locked(probe, server).ifPresent(findings::add);
        dumped(probe, server).ifPresent(findings::add);
        swapped(probe).ifPresent(findings::add);
        return findings;
    }

    /** pg_tde locks only its principal keys in memory. Swap on zram never leaves the memory. */
    private Optional<Finding> swapped(String probe) {
        List<String> places;
        try (Stream<String> lines = Files.lines(proc.resolve("swaps"), StandardCharsets.ISO_8859_1)) {
            places = lines.skip(1)
                    .map(line -> line.split("\\s+", 2)[0])
                    .filter(place -> !place.isEmpty() && !place.startsWith("/dev/zram"))
                    .toList();
        } catch (IOException | UncheckedIOException notTold) {
            return Optional.empty();
        }
        return Optional.of(
                places.isEmpty()
                        ? Finding.ok(probe, "this host does not swap to a disk")
                        : Finding.advice(
                                Advice.SWAP,
                                probe,
                                "this host swaps to " + String.join(", ", places)
                                        + ": decrypted rows and internal keys can be written there",
                                "encrypt the swap space if it is not, or set MemorySwapMax=0 in the server's systemd unit"));
    }

    /**
     * pg_tde locks each principal key in memory and fails if it cannot. Its release notes demand a limit of at least two memory
     * pages.
     */
    private Optional<Finding> locked(String probe, long server) {
        String limit = limit(server, "Max locked memory");
        long least = 2 * pageBytes();
        if (!limit.matches("[0-9]{1,18}") || Long.parseLong(limit) >= least) {
            return Optional.empty();
        }
        return Optional.of(Finding.warning(
                probe,
                "the server may lock " + limit + " bytes of memory, but pg_tde needs at least " + least
                        + ": \"could not mlock principal key cache entry\"",
                "LimitMEMLOCK=8M in its systemd unit, --ulimit memlock=8388608 for its container; then restart it"));
    }

    /** Programs that collect core dumps receive this limit and respect it. */
    private Optional<Finding> dumped(String probe, long server) {
        String limit = limit(server, "Max core file size");
        String pattern = first(proc.resolve("sys/kernel/core_pattern"), "").strip();
        boolean thrownAway =
                pattern.isEmpty() || pattern.equals("/dev/null") || pattern.matches("\\|\\S*/(false|true)\\b.*");
        if (limit.isEmpty() || limit.equals("0") || thrownAway) {
            return Optional.empty();
        }
        return Optional.of(Finding.warning(
                probe,
                "if the server crashes, the core dump contains its keys unencrypted: core_pattern is " + pattern,
                "LimitCORE=0 in its systemd unit, --ulimit core=0 for its container; then restart it"));
    }

    /** Returns the soft limit; empty if it cannot be read. */
    private String limit(long server, String name) {
        String line = first(proc.resolve(server + "/limits"), name);
        return line.isEmpty() ? "" : line.substring(name.length()).strip().split("\\s+", 2)[0];
    }

    private long pageBytes() {
        String size = first(proc.resolve("self/smaps"), "KernelPageSize:").replaceAll("[^0-9]", "");
        return size.isEmpty() ? 4096 : Long.parseLong(size) * 1024;
    }

    /** Returns the first line that begins with this text; empty if there is none. */
    private static String first(Path file, String beginning) {
        try (Stream<String> lines = Files.lines(file, StandardCharsets.ISO_8859_1)) {
            return lines.filter(line -> line.startsWith(beginning)).findFirst().orElse("");
        } catch (IOException | UncheckedIOException notTold) {
            return "";
        }
    }
}
