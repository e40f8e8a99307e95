package io.tidemark.pipeline.cli.keys;

import io.tidemark.pipeline.base.event.HostTime;
import io.tidemark.pipeline.base.event.Plural;
import io.tidemark.pipeline.cli.text.ErrorText;
import io.tidemark.pipeline.keys.tde.PrincipalKeyUse;
import io.tidemark.pipeline.repository.catalog.layout.Node;
import io.tidemark.pipeline.runtime.report.Printable;
import io.tidemark.pipeline.search.keys.AuditedRepository;
import io.tidemark.pipeline.search.keys.AuditedSystem;
import io.tidemark.pipeline.search.keys.AuditedSystem.Backup;
import io.tidemark.pipeline.search.keys.AuditedSystem.Capture;
import io.tidemark.pipeline.search.keys.AuditedSystem.Stretch;
import io.tidemark.pipeline.search.keys.DestroyedKeyEffects;
import io.tidemark.pipeline.search.keys.KeyName;
import io.tidemark.pipeline.search.keys.LoggedChange;
import io.tidemark.pipeline.workflow.keys.KeyNeed;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Writes the report of {@code keys audit} as text. */
public final class KeysAuditText {
    private static final String NEVERTHELESS =
            "but do not destroy one unless you must: servers, standbys, and restores with the origin's own keys ask for it";

    private static final String ERASURE =
            "to make a repository unreadable, destroy every key that `tidemark keys status` lists for it, and its recovery key";
    private static final int SHOWN = 20;

    private final List<AuditedRepository> looks;
    private final @Nullable KeyName name;
    private final List<KeyNeed> needs;

    /** @param name of the key that the user wants to destroy; null for a report on all keys */
    KeysAuditText(List<AuditedRepository> looks, @Nullable KeyName name, List<KeyNeed> needs) {
        this.needs = needs;
        this.looks = looks;
        this.name = name;
    }

    public List<String> lines() {
        List<String> lines = new ArrayList<>(List.of(first()));
        if (hasKeys()) {
            lines.add(NEVERTHELESS);
            lines.add(ERASURE);
        }
        for (AuditedRepository look : looks) {
            int first = lines.size();
            lines.add("");
            lines.add("repository \"" + look.repository().name() + "\"  " + Printable.of(look.location()));
            if (look.failure() != null) {
                lines.add("  " + Printable.of(ErrorText.inOneLine(look.failure())));
            }
            for (AuditedSystem system : look.systems()) {
                lines.add("  system      " + look.production().describe(system.system()));
                if (name == null) {
                    add(lines, system);
                } else {
                    add(lines, DestroyedKeyEffects.of(system, name));
                }
                system.doubts().forEach(doubt -> lines.add("    NOT KNOWN " + Printable.of(doubt)));
            }
            if (look.history() != null) {
                lines.addAll(KeyHistoryText.lines(look.history()));
            }
            lines.subList(first, lines.size()).replaceAll(look.hints()::in);
        }
        if (name != null) {
            lines.add("");
            needs.forEach(need -> lines.add(
                    (need.kind() == KeyNeed.Kind.UNKNOWN ? "NOT KNOWN " : "NEEDED    ") + Printable.of(need.text())));
            lines.add(verdict(name));
        }
        return lines;
    }

    private boolean hasKeys() {
        return looks.stream().flatMap(look -> look.systems().stream()).anyMatch(AuditedSystem::hasKeys);
    }

    private String first() {
        List<AuditedSystem> systems =
                looks.stream().flatMap(look -> look.systems().stream()).toList();
        if (systems.stream().anyMatch(AuditedSystem::needsPrincipalKeys)) {
            return "destroying a principal key does NOT make backups unreadable, except for what is still encrypted by pg_tde;"
                    + " but an ordinary restore fails if it NEEDS the key";
        }
        if (looks.stream().anyMatch(look -> look.failure() != null)
                || systems.stream().anyMatch(system -> !system.doubts().isEmpty())) {
            return "not everything could be read: what depends on pg_tde's principal keys is NOT KNOWN";
        }
        return hasKeys()
                ? "destroying a principal key does NOT make backups unreadable: the repository key alone reads them"
                : "nothing here was encrypted by pg_tde";
    }

    private static void add(List<String> lines, AuditedSystem system) {
        if (!system.hasKeys()) {
            lines.add("    keys      none of pg_tde's");
            return;
        }
        Map<Node, List<Capture>> nodes = system.captures().stream()
                .collect(Collectors.groupingBy(Capture::node, TreeMap::new, Collectors.toList()));
        nodes.forEach((node, captures) -> lines.add("    captures  " + text(node, captures)));
        system.uses().distinct().forEach(key -> lines.add("    key       " + described(key)));
        for (Backup backup : system.backups()) {
            lines.add("    backup    " + backup.label() + "  " + needs(system, backup));
            keysOf(system, backup).forEach(line -> lines.add("      " + line));
        }
        system.wal().forEach(stretch -> lines.add("    WAL       " + text(stretch)));
        system.changes().stream()
                .limit(SHOWN)
                .forEach(change -> lines.add("    change    " + text(change) + ", timeline " + change.timeline()
                        + ", archived " + KeyHistoryText.time(change.archived())));
        if (system.changes().size() > SHOWN) {
            lines.add("    change    " + (system.changes().size() - SHOWN) + " more; --json lists them");
        }
    }

    private static String text(Node node, List<Capture> captures) {
        long damaged =
                captures.stream().filter(capture -> capture.problem() != null).count();
        long without = captures.stream()
                .filter(capture -> capture.problem() == null && !capture.keepsKeys())
                .count();
        return captures.size() + " of node " + node + ", "
                + (damaged == 0 ? "all were read and open" : damaged + " CANNOT BE DECRYPTED")
                + (without == 0 ? ", internal keys kept" : ", " + without + " without all internal keys");
    }

    /** Returns the lines that {@code info} adds to its report on one backup. */
    public static List<String> lines(AuditedSystem ofOneBackup) {
        List<String> lines = new ArrayList<>();
        for (Backup backup : ofOneBackup.backups()) {
            if (backup.captures().isEmpty()) {
                continue;
            }
            lines.add("  pg_tde      " + needs(ofOneBackup, backup));
            keysOf(ofOneBackup, backup).forEach(line -> lines.add("  " + line));
        }
        ofOneBackup.doubts().forEach(doubt -> lines.add("  NOT KNOWN   " + Printable.of(doubt)));
        return lines;
    }

    private static List<String> keysOf(AuditedSystem system, Backup backup) {
        List<String> lines = new ArrayList<>();
        if (!backup.principals().isEmpty()) {
            lines.add("taken under " + names(backup.principals()));
        }
        system.during(backup).forEach(change -> lines.add("meanwhile   " + text(change)));
        if (backup.asFound() > 0) {
            lines.add("encrypted   " + Plural.of(backup.asFound(), "file is", "files are")
                    + " stored still encrypted by pg_tde");
        }
        return lines;
    }

    /** A restore with the origin's own keys asks for them, even if the repository key alone reads the backup. */
    private static String needs(AuditedSystem system, Backup backup) {
        List<PrincipalKeyUse> always = system.needed(backup);
        if (!always.isEmpty()) {
            return "NEEDS " + names(always);
        }
        return backup.principals().isEmpty()
                ? "needs no principal key"
                : "a restore needs " + names(backup.principals()) + ", or --principal-key";
    }

    private static String text(LoggedChange change) {
        return change.lsn() + " " + change.change().what()
                + change.named()
                        .map(key -> " " + name(key))
                        .orElse(" " + Printable.of(change.change().name()));
    }

    private static String text(Stretch stretch) {
        return range(stretch)
                + switch (stretch.reading()) {
                    case PLAIN -> ": needs no principal key";
                    case KEPT_KEYS -> ": still encrypted, needs no principal key";
                    case PRINCIPAL_KEY -> ": still encrypted, NEEDS " + names(stretch.keys());
                    case UNKNOWN -> ": still encrypted, NOT KNOWN which key it needs";
                };
    }

    private static String range(Stretch stretch) {
        return stretch.first() + " to " + stretch.last() + ", " + stretch.segments()
                + (stretch.segments() == 1 ? " segment" : " segments") + ", archived " + HostTime.exact(stretch.from())
                + " to "
                + HostTime.exact(stretch.to());
    }

    private static void add(List<String> lines, DestroyedKeyEffects destruction) {
        destruction.keys().forEach(key -> lines.add("    key       " + described(key)));
        destruction
                .backups()
                .forEach(backup -> lines.add(
                        destruction.loses(backup)
                                ? "    AT RISK   backup " + backup.label()
                                        + ": a part of it, or of its WAL, is still encrypted by pg_tde"
                                : "    NEEDED    by backup " + backup.label()
                                        + ": its rows stay readable, but it could be restored only with"
                                        + " --principal-key and --new-internal-keys"));
        destruction
                .wal()
                .forEach(stretch -> lines.add("    AT RISK   WAL " + range(stretch)
                        + (stretch.keys().size() > 1 ? ", unless another of its keys is still there" : "")
                        + "; `tidemark wal convert` ends this dependency"));
        destruction
                .servers()
                .forEach(server -> lines.add("    IN USE    by node " + server.node() + " for "
                        + String.join(", ", server.files()) + ", as of " + HostTime.exact(server.seen())
                        + ": its server and its standbys ask for it when they start"));
        destruction
                .leftOver()
                .forEach(node -> lines.add("    dropped   " + String.join(", ", node.files()) + ", left over by node "
                        + node.node()
                        + " from a dropped database: no server asks for the key; move such files out of pg_tde/"
                        + " before you upgrade pg_tde, which converts them all"));
        for (DestroyedKeyEffects.Restore restore : destruction.restores()) {
            LoggedChange from = restore.from();
            lines.add("    restore   backup " + restore.backup() + ": "
                    + (from == null
                            ? "to any target"
                            : "to targets from " + from.lsn() + " on timeline " + from.timeline()
                                    + " on, whose replay changes to the key,")
                    + " with --principal-key alone, no longer under the origin's own keys");
        }
        LoggedChange last = destruction.lastChange();
        if (destruction.isKnown() && last != null) {
            lines.add("    standbys  need it until they have replayed " + last.lsn() + " on timeline " + last.timeline()
                    + ", the last change of keys");
        }
    }

    private String verdict(KeyName key) {
        String quoted = "\"" + Printable.of(key.text()) + "\"";
        return switch (KeysAuditCommand.code(looks, key, needs)) {
            case DONE ->
                "nothing here prevents destroying " + quoted
                        + ", once every standby has replayed the last change of keys";
            case REFUSED ->
                "do NOT destroy " + quoted
                        + (needs.isEmpty() || needs.get(0).kind() != KeyNeed.Kind.UNKNOWN
                                ? ": it is needed, see above"
                                : ": it may be needed; " + KeyNeed.Kind.UNKNOWN.remedy());
            case USAGE -> "nothing here names a principal key " + quoted + "; `tidemark keys audit` lists them";
            default -> "do NOT destroy " + quoted + ": not everything could be read, see above";
        };
    }

    private static String names(List<PrincipalKeyUse> keys) {
        return keys.stream().map(KeysAuditText::name).collect(Collectors.joining(", "));
    }

    /** Returns the key in the form that {@code keys audit} accepts. */
    private static String name(PrincipalKeyUse key) {
        return Printable.of(key.provider() + ":" + key.key());
    }

    private static String described(PrincipalKeyUse key) {
        return name(key)
                + (key.type().isEmpty() ? "" : "  " + key.type())
                + (key.id() == null ? "" : ", identifier " + Printable.of(key.id()))
                + (key.check() == null ? "" : ", check value " + key.check());
    }
}
