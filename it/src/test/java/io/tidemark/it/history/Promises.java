package io.tidemark.it.history;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

/** What {@code tidemark info} calls recoverable at one moment: the windows of one system, and the backups of all. */
record Promises(List<Window> windows, List<Backup> backups) {
    /** The recovery window of one repository. */
    record Window(Instant from, Instant until) {}

    /** @param kept whether it is complete, not damaged, and has not expired */
    record Backup(String repository, String label, boolean kept) {}

    static Promises of(History history) throws IOException {
        return of(history, history.era());
    }

    static Promises of(History history, Era era) throws IOException {
        List<Window> windows = new ArrayList<>();
        List<Backup> backups = new ArrayList<>();
        for (String line :
                history.should(List.of("info", "--json")).output().lines().toList()) {
            JsonObject repository = JsonParser.parseString(line).getAsJsonObject();
            if (!repository.has("systems")) {
                continue;
            }
            for (JsonElement element : repository.getAsJsonArray("systems")) {
                JsonObject system = element.getAsJsonObject();
                if (system.get("system").getAsString().equals(era.system())
                        && system.has("recoverableFrom")
                        && !system.get("recoverableFrom").isJsonNull()) {
                    windows.add(new Window(time(system, "recoverableFrom"), time(system, "recoverableUntil")));
                }
                for (JsonElement one : system.getAsJsonArray("backups")) {
                    JsonObject backup = one.getAsJsonObject();
                    backups.add(new Backup(
                            repository.get("repository").getAsString(),
                            backup.get("label").getAsString(),
                            backup.get("state").getAsString().equals("complete")
                                    && !backup.has("expires")
                                    && !backup.get("damaged").getAsBoolean()));
                }
            }
        }
        return new Promises(windows, backups);
    }

    private static Instant time(JsonObject object, String field) {
        return Instant.parse(object.get(field).getAsString());
    }

    boolean covers(Instant time) {
        return windows.stream().anyMatch(window -> !time.isBefore(window.from()) && !time.isAfter(window.until()));
    }

    /** Returns whether a window begins by this time. WAL in the data directory may lead on from its end. */
    boolean beginsBy(Instant time) {
        return windows.stream().anyMatch(window -> !time.isBefore(window.from()));
    }

    boolean keeps(String label) {
        return backups.stream()
                .anyMatch(backup -> backup.kept() && backup.label().equals(label));
    }

    Set<String> backupsIn(String repository) {
        return labels(repository, true);
    }

    Set<String> expiredIn(String repository) {
        return labels(repository, false);
    }

    private Set<String> labels(String repository, boolean kept) {
        return backups.stream()
                .filter(backup -> backup.repository().equals(repository) && backup.kept() == kept)
                .map(Backup::label)
                .collect(Collectors.toCollection(TreeSet::new));
    }
}
