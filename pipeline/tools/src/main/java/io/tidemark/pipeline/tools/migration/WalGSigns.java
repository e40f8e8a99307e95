package io.tidemark.pipeline.tools.migration;

import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/** Recognises what belongs to WAL-G, or to Spilo, which runs it. Source: Spilo's configure_spilo.py and postgres_backup.sh. */
final class WalGSigns {
    private static final Pattern OWN = Pattern.compile("WAL[GE]_.*|WAL_(S3|GS|GCS|SWIFT)_BUCKET|BACKUP_NUM_TO_RETAIN");

    private static final Pattern SHARED =
            Pattern.compile("(AWS|S3|AZURE|GOOGLE|PG)_?[A-Z0-9_]+|(GCS|OS|OSS|YC)_[A-Z0-9_]+"
                    + "|SSH_(PORT|USERNAME|PASSWORD|PRIVATE_KEY_PATH)|TOTAL_BG_UPLOADED_LIMIT|BACKUP_SCHEDULE");

    private static final Pattern DELETE = Pattern.compile("(?>[^#]*?\\bwal-[ge]\\s)[^#]*\\bdelete\\s.*");

    private WalGSigns() {}

    /** Whether the variable shows that WAL-G is in use. */
    static boolean isOwn(ToolSetting variable) {
        return OWN.matcher(variable.original()).matches();
    }

    /** Whether the variable may matter for WAL-G, although other programs may read it too. */
    static boolean mayMatter(ToolSetting variable) {
        return isOwn(variable)
                || SHARED.matcher(variable.name()).matches()
                || Safekeeping.advice(variable).isPresent();
    }

    /** Returns the lines of a script that delete backups. WAL-G has no other rules for retention. */
    static List<ToolSetting> deletions(String text, Path file) {
        List<String> lines = text.lines().toList();
        return IntStream.range(0, lines.size())
                .filter(at -> lines.get(at).contains("delete")
                        && DELETE.matcher(lines.get(at)).matches())
                .mapToObj(at -> new ToolSetting(
                        new SettingPlace(file.toString(), at + 1, SettingPlace.Form.HIDDEN),
                        "",
                        "wal-g delete",
                        lines.get(at)))
                .toList();
    }
}
